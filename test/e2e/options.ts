// Options for `test.use`, for specs that need more or less than the defaults in playwright.config.ts.

import type { BrowserContext, Page, test } from '@playwright/test';
import { chromiumArgs, chromiumPath } from '../../scripts/lib/browsers.ts';
import { defaultClusterConfig, replicasOfEach } from '../../src/cluster/config/config.ts';
import { databasesWithConfig } from './learner-database.ts';
import { isReleaseTier } from './tier.ts';

type Options = Parameters<typeof test.use>[0];

/** What a visitor has: the whole browser, the service worker, animations and compression. Use it outside `describe`. */
export const fullBrowser: Options = {
  launchOptions: { executablePath: chromiumPath, args: chromiumArgs },
  serviceWorkers: 'allow',
  contextOptions: {},
  extraHTTPHeaders: {},
};

const nodes = defaultClusterConfig.nodes.map((node) =>
  node.role === 'worker' ? { ...node, runtime: 'hollow' } : node,
);

function hollowCluster(controlPlane = defaultClusterConfig.controlPlane): Options {
  const indexedDB = databasesWithConfig({ ...defaultClusterConfig, nodes, controlPlane });
  const stored = { localStorage: [], indexedDB };
  return { storageState: ({ baseURL }, use) => use({ cookies: [], origins: [{ origin: baseURL!, ...stored }] }) };
}

/** Boots no Linux in the home sandbox, for specs that run no process in a container. */
export const hollowNodes = hollowCluster();

/** Hollow nodes and one replica of each control plane component, for specs that are not about the cluster. */
export const smallCluster = hollowCluster(replicasOfEach(1));

/** Hollow nodes, except in the release tier, which runs a serial spec whole if one of its tests is tagged for it. */
export const linuxInRelease: Options = isReleaseTier ? {} : hollowNodes;

/** Hides the node image, so that nodes are hollow in every sandbox, including those of lessons. */
export async function withoutLinux(target: BrowserContext | Page): Promise<void> {
  await target.route('**/node/manifest.json', (route) => route.fulfill({ status: 404 }));
}

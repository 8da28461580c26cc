// Options for `test.use`, for specs that need more or less than the defaults in playwright.config.ts.

import type { test } from '@playwright/test';
import { chromiumArgs, chromiumPath } from '../../scripts/lib/browsers.ts';
import { defaultClusterConfig } from '../../src/cluster/config/config.ts';
import { configKey } from '../../src/cluster/persistence/stored-config.ts';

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
const localStorage = [{ name: configKey, value: JSON.stringify({ ...defaultClusterConfig, nodes }) }];

/** Boots no Linux, for specs that run no process in a container. */
export const hollowNodes: Options = {
  storageState: ({ baseURL }, use) => use({ cookies: [], origins: [{ origin: baseURL!, localStorage }] }),
};

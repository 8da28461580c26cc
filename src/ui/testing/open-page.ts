// The page over the stand-in cluster, for browser tests.

import { expect } from 'vitest';
import { page } from 'vitest/browser';
import { render } from 'vitest-browser-svelte';
import { currentSandbox } from '../../cluster/storage/sandboxes/list.ts';
import { closePage } from '../../cluster/storage/testing/close-page.ts';
import { addEntry } from '../../cluster/storage/testing/entries.ts';
import App from '../app/App.svelte';
import '../design/base.css';
import type { ClusterConfig } from '../../cluster/config/config.ts';
import { openShell } from '../../shell/index.ts';
import { Workspace } from '../app/workspace.ts';
import type { LessonCatalog } from '../learn/session/catalog.ts';
import type { KubectlModule } from '../state/kubectl.ts';
import { FakeCluster } from './fake-cluster.ts';

export const noLessons: LessonCatalog = {
  list: async () => [],
  read: async () => ({ lessons: [], errors: [] }),
  summary: () => Promise.reject(new Error('no lesson in this test')),
  plan: () => Promise.reject(new Error('no lesson in this test')),
  open: () => Promise.reject(new Error('no lesson in this test')),
};

interface PageOptions {
  /** In ms, between the steps of the stand-in's controllers. */
  delay?: number;
  kubectl?: KubectlModule['runKubectl'];
  config?: ClusterConfig;
}

/** Renders the whole page. */
export async function openPage(options: PageOptions = {}) {
  localStorage.clear();
  closePage();
  addEntry(currentSandbox.id, currentSandbox);
  const cluster = new FakeCluster(options.delay ?? 5, options.config);
  const runKubectl = options.kubectl ?? (async () => 0);
  const kubectlModule: KubectlModule = {
    runKubectl,
    runShell: (line, io) => runKubectl(line.replace(/^kubectl\s+/, ''), io),
    openShell,
    exportManifests: async () => ({ text: '', command: '', needs: [] }),
  };
  const workspace = new Workspace({ kubectl: async () => kubectlModule, plainEditor: true });
  const screen = await render(App, { workspace, lessons: noLessons, restart: async () => {} });
  workspace.adopt(cluster);
  return { screen, workspace, cluster };
}

/** As `openPage`, once the page has read what the cluster holds and follows it. */
export async function openReady(options: PageOptions = {}) {
  const opened = await openPage(options);
  await expect.element(opened.screen.getByText('2 nodes ready', { exact: true })).toBeVisible();
  return opened;
}

/** Opens a menu and clicks one of its items. */
export async function choose(menu: string, item: string): Promise<void> {
  await page.getByRole('button', { name: menu, exact: true }).click();
  await page.getByRole('menu', { name: menu }).getByText(item, { exact: true }).click();
}

/** A Deployment the stand-in's controllers act on. */
export const webDeployment = (replicas: number) => ({
  metadata: { name: 'web', namespace: 'default' },
  spec: {
    replicas,
    selector: { matchLabels: { app: 'web' } },
    template: { metadata: { labels: { app: 'web' } }, spec: { containers: [{ name: 'nginx', image: 'nginx' }] } },
  },
});

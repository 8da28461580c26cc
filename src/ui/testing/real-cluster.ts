// The page over a real cluster in workers, with hollow nodes, for browser tests. Starting one takes seconds, so the
// tests of a file share it.

import { mount, unmount } from 'svelte';
import { expect, vi } from 'vitest';
import { startWorkerCluster } from '../../cluster/browser/worker-cluster.ts';
import { defaultClusterConfig, type NodeConfig } from '../../cluster/config/config.ts';
import { currentSandbox } from '../../cluster/storage/sandboxes/list.ts';
import { closePage } from '../../cluster/storage/testing/close-page.ts';
import { addEntry } from '../../cluster/storage/testing/entries.ts';
import App from '../app/App.svelte';
import '../design/base.css';
import { Workspace } from '../app/workspace.ts';
import { noLessons } from './open-page.ts';

export type RealPage = Awaited<ReturnType<typeof openRealPage>>;

/** The timeout for the hook that calls `openRealPage`. */
export const startTimeoutMs = 240_000;

/** Resolves when pods can be created and scheduled. Call it in `beforeAll`, and `close` in `afterAll`. */
export async function openRealPage({ nodes = 2, etcd = 1 } = {}) {
  localStorage.clear();
  closePage();
  addEntry(currentSandbox.id, currentSandbox);
  const cluster = startWorkerCluster({
    ...defaultClusterConfig,
    name: `test-${crypto.randomUUID()}`,
    nodes: [{ role: 'control-plane' }, ...Array<NodeConfig>(nodes).fill({ role: 'worker', runtime: 'hollow' })],
    controlPlane: { etcd, apiServers: 1, controllerManagers: 1, schedulers: 1 },
  });
  const workspace = new Workspace({ kubectl: () => import('../../shell/index.ts'), plainEditor: true });
  // Not `render`, which unmounts between tests.
  const target = document.body.appendChild(document.createElement('div'));
  target.id = 'app';
  const app = mount(App, { target, props: { workspace, lessons: noLessons, restart: async () => {} } });
  workspace.adopt(cluster);

  /** Runs a shell script that must succeed, and returns its output. */
  async function shell(script: string): Promise<string> {
    const { stdout, stderr, exitCode } = await workspace.commands.script(script);
    expect(exitCode, `${script}\n${stderr}`).toBe(0);
    return stdout;
  }

  await vi.waitFor(
    async () => {
      expect((await cluster.fetch('/api/v1/namespaces/default/serviceaccounts/default')).ok).toBe(true);
      expect(
        (await cluster.fetch('/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/kube-scheduler')).ok,
      ).toBe(true);
      const { items }: { items: { spec: { taints?: unknown[] } }[] } = await (
        await cluster.fetch('/api/v1/nodes')
      ).json();
      expect(items.filter(({ spec }) => !spec.taints?.length)).toHaveLength(nodes);
    },
    { timeout: startTimeoutMs, interval: 250 },
  );
  return {
    cluster,
    workspace,
    shell,
    /** Waits until a component of the paused cluster is held at a gate. */
    pendingStep: () => vi.waitUntil(() => cluster.conductor.state.waiting[0], { timeout: 30_000 }),
    async close() {
      await unmount(app);
      target.remove();
      cluster.halt();
      await cluster.destroy();
    },
  };
}

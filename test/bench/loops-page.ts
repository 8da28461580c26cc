// The page's own cluster in Chromium, with hollow nodes: three durable etcd members, two controller managers, two
// schedulers, the trace and the cluster view.

import { preview } from 'vite';
import { defaultClusterConfig } from '../../src/cluster/config/config.ts';
import type {} from '../../src/ui/app/automation.ts';
import { storeConfig } from '../e2e/learner-database.ts';
import { type BareBrowser, openBareBrowser } from './bare-browser.ts';
import { type Cluster, whenReady } from './loops-cluster.ts';

/** Serves dist/, opens it and resolves when all nodes are ready. */
export async function startInPage(nodes: number, cores?: number): Promise<Cluster & { browser: BareBrowser }> {
  const server = await preview({ logLevel: 'error', preview: { port: 0, host: '127.0.0.1' } });
  const url = server.resolvedUrls?.local[0] as string;
  const browser = await openBareBrowser(cores);
  const workers = Array.from({ length: nodes }, () => ({ role: 'worker', runtime: 'hollow' }));
  const config = { ...defaultClusterConfig, nodes: [{ role: 'control-plane' }, ...workers] };
  await storeConfig(browser, config, url);
  await browser.goto(url);
  await browser.waitFor(() => window.drydock?.cluster?.processes().every(({ state }) => state === 'running') === true);
  const cluster = await whenReady(nodes, {
    call: (method, path, body) =>
      browser.evaluate(
        async ([target, init]) => {
          const response = await window.drydock.fetch(target, init);
          return { code: response.status, text: await response.text() };
        },
        [path, { method, headers: { 'content-type': 'application/json' }, body: body ?? null }] as const,
      ),
    usage() {
      const { cpu, memory } = browser.usage();
      return { cpu: cpu * 1000, memory };
    },
    async stop() {
      await browser.close();
      await server.close();
    },
  });
  return { ...cluster, browser };
}

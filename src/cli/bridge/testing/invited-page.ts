// Test fixture: a local server and an authorized page.

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { WebSocket } from 'ws';
import type { Clock } from '../../../base/env/clock.ts';
import { type KubectlBridgeOptions, openKubectlBridge, type PageEndpoint } from '../site/kubectl-bridge.ts';
import { openSite } from '../site/site.ts';

export interface InvitedPage {
  /** The server as it appears in a cluster plan. */
  server: { url: string; key: string; cluster: string };
  /** The path of the user's kubeconfig, which is written when a page connects. */
  kubeconfig: string;
  /** Connects as this page. */
  connect(): WebSocket;
  close(): Promise<void>;
}

/** WebSockets opened in this thread afterwards act as that page's. */
export async function openInvitedPage(
  clock: Clock,
  options: Pick<KubectlBridgeOptions, 'docker' | 'etcd'>,
): Promise<InvitedPage> {
  const folder = mkdtempSync(join(tmpdir(), 'drydock-page-'));
  writeFileSync(join(folder, 'index.html'), 'page');
  let bridge: PageEndpoint | undefined;
  const site = await openSite({
    directory: folder,
    port: 0,
    routes: [async (request) => bridge?.route(request)],
    upgrade: (...connection) => bridge?.upgrade(...connection),
  });
  const files = { keysFile: join(folder, 'keys.json'), kubeconfig: join(folder, 'config') };
  bridge = await openKubectlBridge({ ...files, context: 'page', site: site.url, clock, print: () => {}, ...options });
  const body = bridge.invitation().split('#bridge=')[1] as string;
  const key = await (await fetch(`${site.url}bridge`, { method: 'POST', body })).text();
  /** Sends the Origin header, as browsers do. */
  class PageSocket extends WebSocket {
    constructor(url: string | URL) {
      super(url, { origin: site.url.slice(0, -1) });
    }
  }
  Object.assign(globalThis, { WebSocket: PageSocket });
  const url = `${site.url.replace('http', 'ws')}bridge/one/sandbox`;
  return {
    server: { url, key, cluster: 'one' },
    kubeconfig: files.kubeconfig,
    connect: () => new PageSocket(`${url}?claim=now`),
    async close() {
      await bridge?.close();
      await site.close();
      rmSync(folder, { recursive: true, force: true });
    },
  };
}

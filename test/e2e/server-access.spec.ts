// A server on the network downloads only for browsers that have opened its link. The only upstream is the
// test's own.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer } from 'node:http';
import { type AddressInfo, connect, createServer as createTcpServer, type Server } from 'node:net';
import { networkInterfaces, tmpdir } from 'node:os';
import { join } from 'node:path';
import { pipeline } from 'node:stream';
import { patiently as expect, kubectl, waitFor } from './drydock.ts';
import { test } from './fixtures.ts';

const address = Object.values(networkInterfaces())
  .flat()
  .find((each) => each?.family === 'IPv4' && !each.internal)?.address;

// A narrow window gets hollow nodes.
test.use({ ignoreHTTPSErrors: true, viewport: { width: 800, height: 900 } });

const configMap = JSON.stringify({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'downloaded' } });

async function listen(server: Server): Promise<string> {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

/** Its connections have this machine's network address as their source, so the server takes them for remote ones. */
const relayTo = (port: number) =>
  createTcpServer((socket) => {
    pipeline(socket, connect({ host: '127.0.0.1', port, localAddress: address }), socket, () => {});
  });

for (const [name, subcommand] of Object.entries({ 'drydock class': ['class'], 'drydock --host': [] }))
  test(`${name} downloads only for those who have opened its link`, async ({ page }) => {
    test.skip(!address, 'this machine has no network address');
    // Without CORS headers, only the server can read the response.
    const upstream = createServer((_, response) => response.end(configMap));
    const host = await listen(upstream);
    const home = mkdtempSync(join(tmpdir(), 'drydock-access-'));
    const site = `--directory=${process.env['E2E_DIST'] ?? 'dist'}`;
    const flags = ['--host=0.0.0.0', '--port=0', '--offline', `--allow=${host}`, site];
    const env = { ...process.env, XDG_STATE_HOME: home, LOCALAPPDATA: home };
    const server = spawn(process.execPath, ['scripts/drydock.mjs', ...subcommand, ...flags], { env });
    let relay: Server | undefined;
    try {
      const [printed] = await once(server.stdout, 'data');
      const { port, hash } = new URL(/https:\S+/.exec(String(printed))?.[0] ?? '');
      relay = relayTo(Number(port));
      const bareUrl = `https://${await listen(relay)}/`;
      const applyFrom = async (url: string) => {
        await page.goto('about:blank');
        await page.goto(url);
        await page.waitForFunction(() => 'drydock' in window);
        await waitFor(page, 'get namespaces', (stdout) => /^default\s+Active/m.test(stdout));
        const { stdout, stderr } = await kubectl(page, `apply -f http://${host}/manifest.json`);
        return stdout + stderr;
      };
      expect(await applyFrom(bareUrl)).toContain('only for browsers that have opened its full link');
      expect(await applyFrom(bareUrl + hash)).toContain('configmap/downloaded created');
      // Nodes pull images and packages in workers.
      const download = async (url: string) => (await fetch(`/fetch?url=${url}`)).text();
      expect(await page.workers()[0]?.evaluate(download, `http://${host}/`)).toBe(configMap);
      // A class link stays in the address until its invitation is answered.
      await page.keyboard.press('Escape');
      await expect(page).toHaveURL(bareUrl);
      expect(await applyFrom(bareUrl)).toContain('configmap/downloaded unchanged');
    } finally {
      server.kill();
      relay?.close();
      upstream.close();
      rmSync(home, { recursive: true, force: true });
    }
  });

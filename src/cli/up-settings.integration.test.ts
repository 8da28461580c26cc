// The stored settings of `drydock up`, on a real engine.

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { skipIf } from '../base/lib/testing/skip.ts';
import type { Node } from '../kubernetes/api/generated/types.ts';
import { noEngine, startTestEngine } from '../nodes/docker/testing/engine.ts';
import { fetchWithCa } from './bridge/outbound/tls-client.ts';
import { finished, testUser } from './bridge/up/testing/up-command.ts';

skipIf(noEngine).describe('drydock up --config', { timeout: 400_000 }, () => {
  test("replaces a node's labels but the user's, and keeps the other settings", async () => {
    const site = mkdtempSync(join(tmpdir(), 'drydock-up-site-'));
    writeFileSync(join(site, 'index.html'), 'page');
    const engine = await startTestEngine();
    const user = testUser(engine.socketPath, site);
    onTestFinished(async () => {
      user.close();
      await engine.stop();
      rmSync(site, { recursive: true });
    }, 60_000);

    async function upWith(labels: object, ...flags: string[]): Promise<string> {
      const file = join(site, 'kind.json');
      writeFileSync(
        file,
        JSON.stringify({ kind: 'Cluster', apiVersion: 'kind.x-k8s.io/v1alpha4', nodes: [{ labels }] }),
      );
      const { code, output } = await finished(user.up(`--config=${file}`, ...flags));
      expect(code, output).toBe(0);
      return output;
    }
    async function patchLabels(labels: object): Promise<string> {
      const { server, token, caBundle } = user.files.readRunning()!.context!;
      const headers = { authorization: `Bearer ${token}`, 'content-type': 'application/merge-patch+json' };
      const init = { method: 'PATCH', headers, body: JSON.stringify({ metadata: { labels } }) };
      const node: Node = await (await fetchWithCa(`${server}/api/v1/nodes/node-1`, init, caBundle)).json();
      return JSON.stringify(
        Object.entries(node.metadata.labels ?? {})
          .filter(([key]) => !key.includes('/'))
          .toSorted(),
      );
    }

    await upWith({ old: 'a', tier: 'a' }, '--allow-host-access=monitoring');
    expect(await patchLabels({ mine: 'a' })).toBe('[["mine","a"],["old","a"],["tier","a"]]');
    expect(await upWith({ tier: 'b' })).toContain('--allow-host-access=monitoring');
    await expect.poll(() => patchLabels({}), { timeout: 60_000 }).toBe('[["mine","a"],["tier","b"]]');
  });
});

import { gunzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { HttpHeaders } from '../../../base/lib/http/message.ts';
import type { ServerRequest } from '../../../base/lib/http/server.ts';
import type { Pod } from '../../../kubernetes/api/generated/types.ts';
import type { AddonContext } from '../../shared/run-controllers.ts';
import { DiscoveryServer } from './discovery-server.ts';

test("a proxy cannot read another pod's configuration, even with the same ServiceAccount", async () => {
  const { signal } = new AbortController();
  const user = {
    username: 'system:serviceaccount:shop:default',
    extra: { 'authentication.kubernetes.io/pod-name': ['a'] },
  };
  const server = new DiscoveryServer({
    host: { signal, clock: { now: () => 0, after: () => () => {} } },
    client: { request: async () => ({ status: { authenticated: true, user } }) },
  } as unknown as AddonContext);
  for (const name of ['a', 'b'])
    server.push({ metadata: { name, namespace: 'shop' } } as Pod, {
      listeners: [],
      routes: [],
      clusters: [],
      security: name,
      telemetry: {},
    });
  const headers = new HttpHeaders({ authorization: 'Bearer token' });
  const poll = (name: string) =>
    server.handle({
      method: 'POST',
      target: '/config',
      headers,
      body: JSON.stringify({ name }),
      signal,
      transport: {},
    } as ServerRequest);

  const { body } = await poll('a.shop');
  expect(JSON.parse(gunzipSync(body as Uint8Array).toString())).toMatchObject({ config: { security: 'a' } });
  await expect(poll('b.shop')).rejects.toMatchObject({ status: 403 });
  expect(server.syncStatus()).toMatchObject([{ proxy: 'a.shop', status: 'STALE' }]);
});

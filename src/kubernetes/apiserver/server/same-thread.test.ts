// Clients in the server's thread skip byte encoding in both directions, and must get the same results as remote ones.

import { expect, test } from 'vitest';
import { LocalNetwork } from '../../../base/env/node/local-network.ts';
import { configMaps, RestClient } from '../../client/index.ts';
import { adminToken, startHarness } from '../testing/harness.ts';

const server = 'http://kube-apiserver:6443';
const path = '/api/v1/namespaces/default/configmaps';
const headers = { authorization: `Bearer ${adminToken}`, 'content-type': 'application/json' };

async function start() {
  const harness = await startHarness();
  const network = new LocalNetwork();
  network.for('server').serve('kube-apiserver:6443', harness.server.handle);
  return { harness, fetch: network.for('client').fetch };
}

test('same-thread watchers share one object or its metadata, and the body is still readable as bytes', async () => {
  const { harness, fetch } = await start();
  const client = new RestClient({ fetch, server, token: adminToken, userAgent: 'test' });
  const { resourceVersion = '' } = (await client.list(configMaps, 'default')).metadata;
  const watch = (metadataOnly: boolean) =>
    client.watch(configMaps, 'default', { resourceVersion, metadataOnly }).next();
  const watching = Promise.all([watch(false), watch(true)]);
  const { body } = await fetch(`${server}${path}?watch=true&resourceVersion=${resourceVersion}`, { headers });
  const reading = body?.getReader().read();
  await harness.simulation.run(10);

  const created = await client.create(configMaps, { metadata: { namespace: 'default', name: 'a' }, data: { a: 'ü' } });
  const [whole, partial] = await watching;
  expect(whole.value).toEqual({ type: 'ADDED', object: created });
  expect(partial.value.object.data).toBeUndefined();
  expect(partial.value.object.metadata).toBe(whole.value.object.metadata);
  expect(JSON.parse(new TextDecoder().decode((await reading)?.value))).toEqual(whole.value);
});

test.each([
  ['a plain body', '{"metadata":{"name":"a"},"data":{"a":"ü"}}'],
  ['a body with a byte order mark', '\ufeff{"metadata":{"name":"a"},"data":{"a":"b"}}'],
  ['a body with a lone surrogate', '{"metadata":{"name":"a"},"data":{"a":"\ud83d"}}'],
  ['a body that is too large only in bytes', `{"metadata":{"name":"a"},"data":{"a":"${'€'.repeat(1_100_000)}"}}`],
  ['a non-JSON body', 'ü, and more than thirty bytes of it'],
  ['an empty body', ''],
])('%s gives the same result as text and as bytes', async (_, body) => {
  const { harness, fetch } = await start();
  const summarize = async (response: Response) => {
    const { data, message } = await response.json();
    return { code: response.status, data, message };
  };
  const asText = await summarize(await fetch(`${server}${path}?dryRun=All`, { method: 'POST', headers, body }));
  expect(asText).toEqual(await summarize(await harness.raw('POST', `${path}?dryRun=All`, { headers, body })));
});

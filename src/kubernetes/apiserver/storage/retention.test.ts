// etcd history retention: an hour, less under heavy writes, and always at least a minute.

import { expect, test } from 'vitest';
import { startHarness } from '../testing/harness.ts';

const path = '/api/v1/namespaces/default/configmaps';
const hour = 3_600_000;

test('revisions stay readable for an hour and are then compacted', async () => {
  const { call, server, simulation } = await startHarness({ history: { age: hour, bytes: 2 ** 30 } });
  const first = (await call('POST', path, { metadata: { name: 'a' }, data: { at: 'first' } })).body;
  const exact = `${path}?resourceVersion=${first.metadata.resourceVersion}&resourceVersionMatch=Exact`;
  await simulation.run(hour / 2);
  await call('PUT', `${path}/a`, { metadata: { name: 'a' }, data: { at: 'later' } });
  await simulation.run(hour / 2 - 60_000);
  expect((await call('GET', exact)).body.items[0].data).toEqual({ at: 'first' });
  await simulation.run(3 * 60_000);
  expect((await call('GET', exact)).code).toBe(410);
  await server.stop();
});

test('heavy writes trigger earlier compaction near the size limit, but the last minute is retained', async () => {
  const limit = 2_500_000;
  const { call, etcd, server, simulation } = await startHarness({ history: { age: hour, bytes: limit } });
  await call('POST', path, { metadata: { name: 'a' } });
  const text = 'x'.repeat(20_000);
  const revisions: string[] = [];
  let peakSize = 0;
  // 20 kB a second: 1.2 MB a minute
  for (let second = 0; second < 240; second++) {
    revisions.push(
      (await call('PUT', `${path}/a`, { metadata: { name: 'a' }, data: { text, second: String(second) } })).body
        .metadata.resourceVersion,
    );
    await simulation.run(1000);
    peakSize = Math.max(peakSize, await etcd.client.sizeInUse());
  }
  const at = (revision: string | undefined) =>
    call('GET', `${path}?resourceVersion=${revision}&resourceVersionMatch=Exact`);
  expect(peakSize).toBeLessThan(limit + 700_000);
  expect((await at(revisions[30])).code).toBe(410);
  expect((await at(revisions.at(-60))).code).toBe(200);
  await server.stop();
});

import { expect, test } from 'vitest';
import { startHarness } from '../testing/harness.ts';

const events = '/api/v1/namespaces/default/events';
const minutes = 60_000;
const event = (name: string) => ({ metadata: { name }, involvedObject: { kind: 'Pod', namespace: 'default', name } });

test('an Event expires an hour after its last write, and other objects do not', async () => {
  const { call, simulation } = await startHarness();
  const names = async () =>
    (await call('GET', events)).body.items.map(({ metadata }: ReturnType<typeof event>) => metadata.name);
  await Promise.all(Array.from({ length: 150 }, (_, i) => call('POST', events, event(`once-${i}`))));
  await call('POST', events, event('again'));
  await call('POST', '/api/v1/namespaces/default/configmaps', { metadata: { name: 'stays' } });
  await simulation.run(30 * minutes);
  await call('PATCH', `${events}/again`, { count: 2 }, { 'content-type': 'application/merge-patch+json' });

  await simulation.run(29 * minutes);
  expect(await names()).toHaveLength(151);
  await simulation.run(3 * minutes);
  expect(await names()).toEqual(['again']);
  await simulation.run(30 * minutes);
  expect(await names()).toEqual([]);
  expect((await call('GET', '/api/v1/namespaces/default/configmaps/stays')).code).toBe(200);
});

test('the oldest Events beyond the maximum are deleted within a minute', { timeout: 30_000 }, async () => {
  const { call, simulation } = await startHarness();
  await call('POST', events, event('oldest'));
  await Promise.all(Array.from({ length: 5000 }, (_, i) => call('POST', events, event(`later-${i}`))));
  await simulation.run(minutes);
  expect((await call('GET', `${events}/oldest`)).code).toBe(404);
  expect((await call('GET', `${events}?limit=1`)).body.metadata.remainingItemCount).toBe(4999);
});

import { expect, test } from 'vitest';
import { type Harness, startHarness } from '../testing/harness.ts';

const base = '/api/v1/namespaces/default/configmaps';
const nameOf = (i: number) => `map-${String(i).padStart(3, '0')}`;

/** Starts a server with `count` ConfigMaps, and returns the UID of the first. */
async function withMaps(count: number): Promise<{ api: Harness; uid: string }> {
  const api = await startHarness();
  const created = await Promise.all(
    Array.from({ length: count }, (_, i) => api.call('POST', base, { metadata: { name: nameOf(i) } })),
  );
  return { api, uid: created[0]?.body.metadata.uid };
}

const left = async (api: Harness): Promise<string[]> =>
  (await api.call('GET', base)).body.items.map(({ metadata }: { metadata: { name: string } }) => metadata.name);

test('deletes all of a large collection and returns it in order', async () => {
  const { api } = await withMaps(300);
  const before = await left(api);
  const { code, body } = await api.call('DELETE', base);
  expect(code).toBe(200);
  expect(body.items.map(({ metadata }: { metadata: { name: string } }) => metadata.name)).toEqual(before);
  expect(await left(api)).toEqual([]);
});

test.each([5, 300])('with %i objects, reports the first failure after deleting the earlier ones', async (count) => {
  const { api, uid } = await withMaps(count);
  const { code, body } = await api.call('DELETE', base, { preconditions: { uid } });
  expect([code, body.reason]).toEqual([409, 'Conflict']);
  expect(await left(api)).toEqual(Array.from({ length: count - 1 }, (_, i) => nameOf(i + 1)));
});

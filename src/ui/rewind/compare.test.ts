import { expect, test } from 'vitest';
import { startHarness } from '../../kubernetes/apiserver/testing/harness.ts';
import { compare } from './compare.ts';

const path = '/api/v1/namespaces/default/configmaps';

test('lists objects created, changed and deleted between two revisions', async () => {
  const { call, raw, server } = await startHarness();
  const moment = async () => {
    const { metadata } = (await call('GET', path)).body;
    return { revision: Number(metadata.resourceVersion), time: 0 };
  };
  for (const name of ['goes', 'stays', 'changes', 'again'])
    await call('POST', path, { metadata: { name }, data: { at: 'first' } });
  const before = await moment();
  for (const name of ['goes', 'again']) await call('DELETE', `${path}/${name}`);
  await call('PUT', `${path}/changes`, { metadata: { name: 'changes' }, data: { at: 'later' } });
  await call('POST', path, { metadata: { name: 'again' }, data: { at: 'first' } });
  const after = await moment();
  await call('DELETE', `${path}/stays`);

  const fetch = (to: string, init?: RequestInit) => raw(init?.method ?? 'GET', to, init);
  const changes = await compare(fetch, before, after);
  const key = (name: string) => ({ kind: 'ConfigMap', namespace: 'default', name });
  expect(changes).toHaveLength(3);
  expect(changes).toEqual(
    expect.arrayContaining([
      { key: key('goes'), how: 'gone', fields: [] },
      { key: key('again'), how: 'made', fields: [] },
      { key: key('changes'), how: 'changed', fields: [{ path: 'data.at', before: 'first', after: 'later' }] },
    ]),
  );
  expect(await compare(fetch, after, after)).toEqual([]);
  await server.stop();
});

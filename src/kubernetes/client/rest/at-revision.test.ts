import { expect, test } from 'vitest';
import { startHarness } from '../../apiserver/testing/harness.ts';
import { fetchAt } from './at-revision.ts';

const path = '/api/v1/namespaces/default/configmaps';

test('serves lists, objects and tables at a past revision, and rejects writes', async () => {
  const { call, raw, server } = await startHarness();
  await call('POST', path, { metadata: { name: 'a' }, data: { at: 'first' } });
  const then = (await call('POST', path, { metadata: { name: 'b' } })).body.metadata.resourceVersion;
  await call('DELETE', `${path}/b`);
  await call('PUT', `${path}/a`, { metadata: { name: 'a' }, data: { at: 'later' } });
  await call('POST', path, { metadata: { name: 'c' } });
  const fetch = fetchAt((to, init) => raw(init?.method ?? 'GET', to, init), { revision: Number(then), time: 0 });
  const json = async (to: string, init?: RequestInit) => (await fetch(to, init)).json();

  expect((await json(path)).items.map((item: { metadata: { name: string } }) => item.metadata.name)).toEqual(
    expect.arrayContaining(['a', 'b']),
  );
  expect(await json(`${path}/a`)).toMatchObject({ kind: 'ConfigMap', apiVersion: 'v1', data: { at: 'first' } });
  expect(await json(`${path}/b`)).toMatchObject({ metadata: { name: 'b' } });
  expect(await json(`${path}/c`)).toMatchObject({ kind: 'Status', code: 404, message: 'configmaps "c" not found' });
  expect(await json('/api/v1/namespaces/default')).toMatchObject({ kind: 'Namespace' });
  const accept = 'application/json;as=Table;v=v1;g=meta.k8s.io';
  expect((await json(`${path}/a`, { headers: { accept } })).rows.length).toBe(1);
  expect(await json('/api/v1')).toMatchObject({ kind: 'APIResourceList' });
  expect(await json(`${path}/a`, { method: 'DELETE' })).toMatchObject({ code: 405 });
  expect((await call('GET', `${path}/a`)).code).toBe(200);
  await server.stop();
});

test('logs end at the given time, and come from the container that was running then', async () => {
  const stamp = (second: number) => `2026-01-01T00:00:${String(second).padStart(2, '0')}.000000000Z`;
  const logs: Record<string, string> = {
    now: `${stamp(30)} again\n${stamp(40)} and on\n`,
    previous: `${stamp(10)} first\n${stamp(20)} unfinished`,
  };
  const fetch = async (to: string) => {
    const query = new URL(to, 'http://cluster').searchParams;
    expect([query.get('timestamps'), query.has('follow')]).toEqual(['true', false]);
    return new Response(logs[query.get('previous') ? 'previous' : 'now']);
  };
  const at = async (second: number, more = '') => {
    const past = fetchAt(fetch, { revision: 1, time: Date.parse(stamp(second)) });
    return (await past(`/api/v1/namespaces/default/pods/a/log?follow=true${more}`)).text();
  };
  expect(await at(35)).toBe('again\n');
  expect(await at(45)).toBe('again\nand on\n');
  expect(await at(45, '&tailLines=1')).toBe('and on\n');
  expect(await at(45, '&tailLines=5')).toBe('again\nand on\n');
  expect(await at(45, '&tailLines=0')).toBe('');
  expect(await at(45, '&sinceSeconds=10')).toBe('and on\n');
  expect(await at(25)).toBe('first\nunfinished');
  expect(await at(15)).toBe('first\n');
  expect(await at(15, '&timestamps=true')).toBe(`${stamp(10)} first\n`);

  const gone = fetchAt(async () => new Response('{}', { status: 404 }), { revision: 1, time: 0 });
  expect(await (await gone('/api/v1/namespaces/default/pods/a/log')).json()).toMatchObject({
    message: expect.stringContaining('deletes logs together with their pod'),
  });
});

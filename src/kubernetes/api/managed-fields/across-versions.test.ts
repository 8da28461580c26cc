// Owners of fields in two versions of one object: v1 has spec.host and spec.port, v2 has spec.address ("host:port");
// both have spec.mode and spec.tags.

import { expect, test } from 'vitest';
import { applyAcrossVersions, compareElsewhere, foreignVersions, type Versions } from './across-versions.ts';
import { applyConfiguration, type ManagedObject, updateManagedFields } from './index.ts';

interface Host extends ManagedObject {
  spec: { host?: string; port?: number; address?: string; mode?: string; tags?: Record<string, string> };
}
const [v1, v2] = ['net.example.com/v1', 'net.example.com/v2'];
const string = { type: 'string' };
const tags = { type: 'object', additionalProperties: string };
const schemaOf = (properties: object) => ({
  type: 'object',
  properties: { spec: { type: 'object', properties: { mode: string, tags, ...properties } } },
});
const schemas: Record<string, object> = {
  [v1]: schemaOf({ host: string, port: { type: 'integer' } }),
  [v2]: schemaOf({ address: string }),
};

function convert(object: Host, to: string): Host {
  if (object.apiVersion === to) return object;
  // An apply may have removed the whole spec.
  const { host, port, address, ...rest } = object.spec ?? {};
  const [h, p] = (address ?? '').split(':');
  const moved =
    to === v2
      ? host === undefined
        ? {}
        : { address: `${host}:${port ?? 0}` }
      : address === undefined
        ? {}
        : { host: h as string, port: Number(p) };
  return { ...object, apiVersion: to, spec: { ...rest, ...moved } };
}
const versions: Versions = (apiVersion) => {
  const schema = schemas[apiVersion];
  return schema && { type: '', schema, convert: async (object) => convert(object as Host, apiVersion) };
};

const at = (second: number) => `2026-11-21T09:00:0${second}Z`;
const write = (apiVersion: string, manager: string, second: number) => ({
  type: '',
  schema: schemas[apiVersion] as object,
  manager,
  time: at(second),
});
const hostObject = (apiVersion: string, spec: Host['spec']): Host => ({
  apiVersion,
  kind: 'Host',
  metadata: { name: 'a' },
  spec,
});
const apply = (config: Host, live: Host | undefined, manager: string, second: number, force = false) =>
  live
    ? applyAcrossVersions(
        config,
        convert(live, config.apiVersion),
        { ...write(config.apiVersion, manager, second), force },
        versions,
      )
    : Promise.resolve(applyConfiguration(config, undefined, { ...write(config.apiVersion, manager, second), force }));
async function update(live: Host, next: Host, manager: string, second: number): Promise<Host> {
  const old = convert(live, next.apiVersion);
  const object = { ...next, metadata: { ...next.metadata, ...old.metadata } };
  const elsewhere = await compareElsewhere(old, object, foreignVersions(old), versions);
  return updateManagedFields(object, old, { ...write(next.apiVersion, manager, second), elsewhere });
}
const owners = (object: Host) =>
  Object.fromEntries(
    (object.metadata.managedFields ?? []).map(({ manager, apiVersion, fieldsV1 }) => [
      `${manager} ${apiVersion?.split('/')[1]}`,
      Object.keys((fieldsV1 as Record<string, object>)['f:spec'] ?? {}).filter((name) => name !== '.'),
    ]),
  );

test('an update takes changed fields from their owners in another version', async () => {
  const live = await apply(hostObject(v1, { host: 'a', port: 80, mode: 'fast' }), undefined, 'one', 1);
  const changed = await update(live, hostObject(v2, { address: 'a:81', mode: 'fast' }), 'two', 2);
  expect(owners(changed)).toEqual({ 'one v1': ['f:host', 'f:mode'], 'two v2': ['f:address'] });
  // Unsetting it in v2 also removes it in v1.
  const unset = await update(changed, hostObject(v2, { mode: 'slow' }), 'two', 3);
  expect(owners(unset)).toEqual({ 'two v2': ['f:mode'] });
});

test("a conflict with an owner in another version uses that version's field path", async () => {
  const live = await apply(hostObject(v1, { host: 'a', port: 80 }), undefined, 'one', 1);
  const other = hostObject(v2, { address: 'b:80', mode: 'fast' });
  await expect(apply(other, live, 'two', 2)).rejects.toThrow(
    'Apply failed with 1 conflict: conflict with "one": .spec.host',
  );
  const forced = await apply(other, live, 'two', 2, true);
  expect(forced.spec).toEqual({ address: 'b:80', mode: 'fast' });
  expect(owners(forced)).toEqual({ 'one v1': ['f:port'], 'two v2': ['f:address', 'f:mode'] });
  // The value is unchanged, so both own it, each in its own version.
  const agreed = await apply(hostObject(v2, { address: 'a:80' }), live, 'two', 2);
  expect(owners(agreed)).toEqual({ 'one v1': ['f:host', 'f:port'], 'two v2': ['f:address'] });
});

test('a manager that switches versions releases the fields that it no longer applies', async () => {
  const live = await apply(
    hostObject(v1, { host: 'a', port: 80, mode: 'fast', tags: { x: '1', y: '2' } }),
    undefined,
    'one',
    1,
  );
  const next = await apply(hostObject(v2, { address: 'a:80', tags: { y: '2' } }), live, 'one', 2);
  expect(next.spec).toEqual({ address: 'a:80', tags: { y: '2' } });
  expect(next.metadata.managedFields).toMatchObject([
    { manager: 'one', operation: 'Apply', apiVersion: v2, time: at(2) },
  ]);
  expect(owners(next)).toEqual({ 'one v2': ['f:address', 'f:tags'] });
});

test('a released field is preserved if it has an owner in another version', async () => {
  const first = await apply(hostObject(v2, { address: 'a:80', mode: 'fast' }), undefined, 'one', 1);
  const second = await apply(hostObject(v1, { host: 'a', port: 80 }), first, 'two', 2);
  const third = await apply(hostObject(v2, { mode: 'fast' }), second, 'one', 3);
  expect(third.spec).toEqual({ address: 'a:80', mode: 'fast' });
  expect(owners(third)).toEqual({ 'one v2': ['f:mode'], 'two v1': ['f:host', 'f:port'] });
});

test('drops owners of a version that is no longer served', async () => {
  const live = await apply(hostObject(v1, { host: 'a', port: 80 }), undefined, 'one', 1);
  const [entry] = live.metadata.managedFields ?? [];
  live.metadata.managedFields = [{ ...entry, manager: 'old', apiVersion: 'net.example.com/v0' }];
  expect(owners(await update(live, hostObject(v1, { host: 'b', port: 80 }), 'two', 2))).toEqual({
    'two v1': ['f:host'],
  });
  expect(owners(await apply(hostObject(v1, { host: 'c' }), live, 'two', 2))).toEqual({ 'two v1': ['f:host'] });
});

test('removing the last label preserves the name, whichever version applied it', async () => {
  const labelled = { ...hostObject(v1, { mode: 'fast' }), metadata: { name: 'a', labels: { x: '1' } } };
  const live = await apply(labelled, undefined, 'one', 1);
  const shared = await update(live, hostObject(v2, { mode: 'fast', address: 'a:1' }), 'two', 2);
  for (const version of [v1, v2]) {
    const { metadata } = await apply(hostObject(version, { mode: 'fast' }), shared, 'one', 3);
    expect([metadata.name, metadata.labels]).toEqual(['a', undefined]);
  }
});

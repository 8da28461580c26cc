import { expect, test } from 'vitest';
import type { KubeObject } from '../object.ts';
import type { ResourceInfo } from '../registry/resource.ts';
import { Admission, type AdmissionAttributes, type AdmissionPlugin } from './admission.ts';

const of = (group: string, resource: string) => ({ groupResource: { group, resource } }) as ResourceInfo;
const request = (resource: ResourceInfo) =>
  ({
    resource,
    object: { kind: 'X', apiVersion: 'v1', metadata: { name: 'x' } },
    context: {},
  }) as unknown as AdmissionAttributes;

test('a plugin runs for the resources it lists, by plural and group, or for all if it lists none', async () => {
  const calls: string[] = [];
  const plugin = (name: string, resources?: string[]): AdmissionPlugin => ({
    name,
    ...(resources && { resources }),
    mutate: () => {
      calls.push(`${name} mutates`);
      return undefined;
    },
    validate: () => void calls.push(`${name} validates`),
  });
  const admission = new Admission([plugin('all'), plugin('jobs', ['jobs.batch']), plugin('pods', ['pods'])]);
  for (const resource of [of('batch', 'jobs'), of('', 'jobs'), of('', 'pods')]) {
    calls.push(`- ${resource.groupResource.resource}`);
    await admission.mutate(request(resource));
    await admission.validate(request(resource));
  }
  expect(calls).toEqual([
    '- jobs',
    'all mutates',
    'jobs mutates',
    'all validates',
    'jobs validates',
    '- jobs',
    'all mutates',
    'all validates',
    '- pods',
    'all mutates',
    'pods mutates',
    'all validates',
    'pods validates',
  ]);
});

test('each plugin sees the mutations of earlier plugins', async () => {
  const rename = (name: string, later = false): AdmissionPlugin => ({
    name,
    mutate({ object }) {
      const it = object as KubeObject;
      const changed = { ...it, metadata: { name: `${it.metadata.name}${name}` } };
      return later ? Promise.resolve(changed) : changed;
    },
  });
  const given = request(of('', 'pods'));
  const { object } = given;
  const mutated = await new Admission([rename('a'), rename('b', true), rename('c')]).mutate(given);
  expect(mutated?.metadata.name).toBe('xabc');
  expect(given.object).toBe(object);
});

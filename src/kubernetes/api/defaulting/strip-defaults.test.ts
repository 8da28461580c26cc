import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { KubeObject } from '../../../tools/kubectl/object.ts';
import { cloneJson } from '../patch/json-patch.ts';
import { findKind } from '../resources.ts';
import { parseYaml } from '../serializer/yaml-text.ts';
import { setDefaults } from './index.ts';
import { stripDefaults } from './strip-defaults.ts';

// biome-ignore lint/suspicious/noExplicitAny: manifests of all kinds
type Any = any;
const directory = 'test/fixtures/corpus/manifests';
const objects = readdirSync(directory).flatMap((file) =>
  parseYaml(readFileSync(join(directory, file), 'utf8')).map(({ value }): [string, KubeObject] => [
    `${file}: ${(value as KubeObject).kind}`,
    value as KubeObject,
  ]),
);
const filledIn = (object: KubeObject): KubeObject => {
  const copy = cloneJson(object);
  setDefaults(findKind(object.apiVersion, object.kind)?.type ?? '', copy);
  return copy;
};
/** Drops empty fields that are equivalent to absent ones. */
const withoutEmpty = (object: KubeObject) =>
  JSON.parse(
    JSON.stringify(object)
      .replaceAll(/"(metadata|resources)":\{\},?/g, '')
      .replaceAll(',}', '}'),
  );

test('preserves every field of a large schema', () => {
  const properties = Object.fromEntries(Array.from({ length: 5000 }, (_, i) => [`field${i}`, { type: 'string' }]));
  const schema = { openAPIV3Schema: { type: 'object', properties: { ...properties, resources: {}, metadata: {} } } };
  const definition = (spec: object) =>
    ({
      apiVersion: 'apiextensions.k8s.io/v1',
      kind: 'CustomResourceDefinition',
      metadata: { name: 'boats.harbour.example' },
      spec: {
        group: 'harbour.example',
        scope: 'Namespaced',
        versions: [{ name: 'v1', served: true, storage: true, schema }],
        ...spec,
      },
    }) as unknown as KubeObject;
  const names = { plural: 'boats', kind: 'Boat' };
  const object = filledIn(definition({ names }));
  stripDefaults(object);
  expect(object).toEqual(definition({ names }));
});

test.each(objects)('%s is the same once its defaults are filled in again', (_name, object) => {
  const whole = filledIn(object);
  const stripped = cloneJson(whole);
  // as a Deployment's template is stored
  for (const container of (stripped.spec?.['template'] as Any)?.spec?.containers ?? []) container.resources ??= {};
  stripDefaults(stripped);
  expect(withoutEmpty(filledIn(stripped))).toEqual(withoutEmpty(whole));
  // No defaulted field remains.
  expect(JSON.stringify(stripped).length).toBeLessThanOrEqual(JSON.stringify(object).length);
});

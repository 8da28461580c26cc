// Seeded request sequences for the differential test of custom resources. Each works in an API group of its own.

import { pick, type Random } from '../../../src/base/env/random.ts';
import { type SchemaType, schemaType } from '../../../src/kubernetes/api/cel/schema-types.ts';
import { FieldPath } from '../../../src/kubernetes/api/field-error.ts';
import type { JSONSchemaProps as Schema } from '../../../src/kubernetes/api/generated/types.ts';
import { patchTypes } from '../../../src/kubernetes/api/patch/index.ts';
import { compileRule } from '../../../src/kubernetes/apiserver/crd/rules.ts';
import { schemaErrors } from '../../../src/kubernetes/apiserver/crd/schema-rules.ts';
import type { Call } from '../apiserver/pair.ts';
import { type Comparison, definitionOf, definitions } from './comparison.ts';
import { randomExpression, randomSelf, selfSchema } from './expressions.ts';
import { anyValue, chance, randomSchema, randomValue, revisedSchema } from './schemas.ts';

type Scenario = (servers: Comparison, random: Random, group: string) => Promise<void>;

const objectOf = (properties: object) => ({ type: 'object', properties }) as Schema;
const withRules = (rules: object[]) => ({ ...selfSchema, 'x-kubernetes-validations': rules });
const dryRun = (group: string, spec: object) => ({
  method: 'POST',
  path: `${definitions}?dryRun=All`,
  body: definitionOf(group, [objectOf({ spec })]),
});
const self = schemaType(selfSchema, false) as SchemaType;
const costOf = (rule: string) => compileRule({ rule }, self).program?.maxCost(self.type) ?? Infinity;

/**
 * Compile errors and estimated costs. Each rule is put on a list long enough to exceed the budget slightly, where the
 * error states the cost to seven digits.
 */
const costs: Scenario = async (servers, random, group) => {
  for (let i = 0; i < 50; i++) {
    const rule = randomExpression(random, 'bool', 3);
    const maxItems = Math.ceil(10_500_000 / (costOf(rule) || 1)) || 1;
    await servers.send(dryRun(group, { type: 'array', maxItems, items: withRules([{ rule }]) }), { rule });
  }
};

/** Values and evaluation errors. Every rule fails, with the value of its expression as the message. */
const values: Scenario = async (servers, random, group) => {
  const types = ['bool', 'bool', 'int', 'double', 'string', 'string', 'strings', 'ints', 'map'];
  const rules = Array.from({ length: 100 }, () => randomExpression(random, pick(random, types), 2))
    .filter((expression) => costOf(`size([${expression}]) == 0`) < 100_000)
    .map((expression, i) => ({
      rule: `size([${expression}]) == 0`,
      messageExpression: `'${i}: <%s>'.format([dyn(${expression})])`,
    }));
  const body = definitionOf(group, [objectOf({ spec: withRules(rules) })]);
  if (!(await servers.send({ method: 'POST', path: definitions, body })).same) return;
  const path = `/apis/${group}/v1/widgets`;
  await servers.waitFor(path);
  const widget = () => ({
    apiVersion: `${group}/v1`,
    kind: 'Widget',
    metadata: { name: 'a' },
    spec: randomSelf(random),
  });
  await Promise.all(Array.from({ length: 6 }, () => servers.send({ method: 'POST', path, body: widget() }, { rules })));
};

const schemas: Scenario = async (servers, random, group) => {
  for (let i = 0; i < 50; i++) {
    const schema = randomSchema(random, 2, 0.1);
    await servers.send(dryRun(group, schema), { schema });
  }
};

function validSchema(generate: () => Schema): Schema {
  for (;;) {
    const schema = generate();
    if (schemaErrors(schema, new FieldPath(), true).length === 0) return schema;
  }
}

/** Mostly to something that exists. */
function randomPointer(random: Random, value: unknown): string {
  if (typeof value !== 'object' || value === null || chance(random, 0.15)) return '';
  const key = pick(
    random,
    Array.isArray(value)
      ? ['0', '1', '-', '-1', '-2']
      : [...Object.keys(value).filter((name) => name.length === 1), 'a'],
  );
  return `/${key}${randomPointer(random, Array.isArray(value) ? value.at(Number(key)) : Reflect.get(value, key))}`;
}

function randomWrite(random: Random, path: string, body: object, currentSpec: unknown): Call {
  const patch = (type: string, sent: object, query = '') => ({
    method: 'PATCH',
    path: path + query,
    body: sent,
    headers: { 'content-type': type },
  });
  const toStatus = path.includes('/status');
  const pointer = () => `/spec${randomPointer(random, currentSpec)}`;
  const op = pick(random, ['add', 'remove', 'replace', 'move', 'copy', 'test']);
  return pick<Call>(random, [
    { method: 'PUT', path, body },
    patch(patchTypes.merge, body),
    patch(patchTypes.merge, { metadata: { labels: { tier: pick(random, ['a', null]) } } }),
    ...(toStatus ? [] : [patch(patchTypes.json, [{ op, path: pointer(), from: pointer(), value: anyValue(random) }])]),
    patch(patchTypes.apply, body, `&force=${toStatus || chance(random, 0.7)}`),
  ]);
}

/** Creates, updates, patches and reads at two versions, before and after a change of the schema. */
const objects: Scenario = async (servers, random, group) => {
  const part = () => objectOf({ a: randomSchema(random, 2), b: randomSchema(random, 1), c: randomSchema(random, 0) });
  const first = validSchema(() => objectOf({ spec: part(), status: objectOf({ a: randomSchema(random, 1) }) }));
  const revised = () => validSchema(() => revisedSchema(random, first));
  const second = revised();
  const hasStatus = chance(random, 0.7);
  const stored = new Map<string, Record<string, unknown>>();
  for (const [revision, versions] of [
    [first, first],
    [second, chance(random, 0.3) ? revised() : second],
  ].entries()) {
    // The column shows when a server has switched to this revision.
    const column = { name: `revision-${revision}`, type: 'string', jsonPath: '.kind' };
    const body = definitionOf(group, versions, {
      additionalPrinterColumns: [column],
      ...(hasStatus && { subresources: { status: {} } }),
    });
    const target =
      revision === 0
        ? { method: 'POST', path: definitions }
        : { method: 'PUT', path: `${definitions}/widgets.${group}` };
    if (!(await servers.send({ ...target, body })).same) return;
    for (const version of ['v1', 'v2']) await servers.waitFor(`/apis/${group}/${version}/widgets`, column.name);
    for (let i = 0; i < 40; i++) {
      const name = pick(random, ['a', 'b', 'c']);
      const isRead = stored.has(name) && chance(random, 0.1);
      const toStatus = stored.has(name) && hasStatus && chance(random, 0.25);
      // Two upstream faults are avoided. The part that an endpoint ignores changes owners in other versions, and erases
      // all owners if it has a wrong type.
      const version = isRead || !hasStatus ? pick(random, ['v1', 'v2']) : name === 'c' ? 'v2' : 'v1';
      const noise = toStatus ? [0, 0.05] : [0.05, hasStatus ? 0 : 0.05];
      const apiVersion = `${group}/${version}`;
      const collection = `/apis/${apiVersion}/widgets`;
      const query = `?fieldManager=${pick(random, ['one', 'two'])}&fieldValidation=${pick(random, ['Warn', 'Warn', 'Strict'])}`;
      const metadata = { name, labels: { app: 'web' }, ...(toStatus && { finalizers: ['example.com/a'] }) };
      const [spec, status] = Object.values(first.properties ?? {}).map((schema, part) =>
        randomValue(random, schema, noise[part] ?? 0),
      );
      const widget = { apiVersion, kind: 'Widget', metadata, spec, ...(chance(random, 0.5) && { status }) };
      const path = `${collection}/${name}${toStatus ? '/status' : ''}${query}`;
      const next = isRead ? { method: 'GET', path } : randomWrite(random, path, widget, stored.get(name)?.['spec']);
      const call = stored.has(name) ? next : { method: 'POST', path: collection + query, body: widget };
      const { same, object } = await servers.send(call, { revision, versions, old: stored.get(name) });
      if (!same) return;
      if (object) stored.set(name, object);
    }
  }
};

export const scenarios = { costs, values, schemas, objects };

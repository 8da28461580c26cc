import { expect, test } from 'vitest';
import { compile, environmentOf } from './index.ts';
import { schemaType } from './schema-types.ts';

const name = { type: 'string', maxLength: 63 };
const labels = { type: 'object', maxProperties: 8, additionalProperties: name };
const names = { type: 'array', maxItems: 5, items: name };
const spec = { type: 'object', properties: { count: { type: 'integer' }, name, names, labels } };
const surge = { 'x-kubernetes-int-or-string': true };

// The costs are those that kube-apiserver 1.34 reports.
test.each<[string, number, object]>([
  ['self == oldSelf', 2, spec],
  ["self.all(k, !k.contains('*'))", 42, labels],
  ["self.split('/')[0].matches('^[a-z]+$')", 105, name],
  ["self.name.split('/')[0].matches('^[a-z]+$')", 56, spec],
  ['self.count > 1', 3, spec],
  ['self.count == 1', 2, spec],
  ["self.all(x, x == 'a')", 27, names],
  ['self.all(x, self.exists_one(y, x == y))', 782, names],
  ["self.all(k, self[k].matches('^a+$'))", 258, labels],
  ['self.exists(k, v, v.startsWith(k))', 50, labels],
  ["'a' in self.labels && 'a' in self.names", 10, spec],
  ["self.filter(x, x != '').map(x, x + x).size() > 0", 170, names],
  ["self.join(', ').contains('ab')", 255, names],
  ["self.isSorted() && sets.equivalent(self, ['a', 'b'])", 168, names],
  ["self.replace('a', 'bcd').contains('e')", 128, name],
  ['self.?name.optMap(x, size(x)).orValue(0) > 1', 21, spec],
  ["quantity(self) == quantity('1')", 29, name],
  ['format.dns1123Label().validate(self).hasValue()', 835, name],
  ["type(self) == int ? self > 2 : self != 'a'", 314578, surge],
  ["'n: ' + string(self.count) != ''", Infinity, spec],
  ["self.?name.orValue('').contains('a')", Infinity, spec],
])('%s costs %d', (rule, cost, schema) => {
  const self = schemaType(schema, false)!.type;
  expect(compile(rule, environmentOf(Object.entries({ self, oldSelf: self }))).maxCost(self)).toBe(cost);
});

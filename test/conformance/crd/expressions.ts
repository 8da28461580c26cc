// Random CEL expressions over one fixed schema, and random values of that schema.

import { pick, type Random } from '../../../src/base/env/random.ts';
import type { JSONSchemaProps } from '../../../src/kubernetes/api/generated/types.ts';

const text = (maxLength: number) => ({ type: 'string', maxLength });
const list = (items: object, maxItems: number, more = {}) => ({ type: 'array', items, maxItems, ...more });
const port = {
  type: 'object',
  required: ['name'],
  properties: { name: text(15), port: { type: 'integer', nullable: true } },
};

/**
 * By name: the schema of a field of `self`, then values for it. Maps have one key at most, since upstream iterates them
 * in random order.
 */
const fields: Record<string, [object, ...unknown[]]> = {
  name: [text(63), 'web', 'a/b/c', ' Héllo ', '12', '1.5', 'true', ''],
  namespace: [{ type: 'string', enum: ['default', 'kube-system'] }, 'default', undefined],
  'max-size': [text(9), '1Gi', '250m', '3'],
  address: [text(45), '10.0.0.1', '::1', 'fe80::1'],
  count: [{ type: 'integer' }, 0, 1, 3, -2],
  ratio: [{ type: 'number' }, 0.75, 2, -1234.25],
  enabled: [{ type: 'boolean' }, true, false],
  surge: [{ 'x-kubernetes-int-or-string': true, maxLength: 8 }, 2, '25%'],
  timeout: [{ type: 'string', format: 'duration' }, '90s', '1h30m', '2d'],
  since: [{ type: 'string', format: 'date-time' }, '2024-02-29T12:30:45Z', '1999-12-31T23:59:59.5Z'],
  data: [{ ...text(40), format: 'byte' }, 'YWJj', 'YQ=='],
  hosts: [list(text(30), 6), [], ['a'], ['b', 'a', 'b']],
  weights: [list({ type: 'integer' }, 9), [], [1, 2, 3], [5, 0]],
  labels: [{ type: 'object', maxProperties: 8, additionalProperties: text(20) }, {}, { a: 'web' }, { 'a/b': '' }],
  main: [port, { name: 'a' }, { name: 'a', port: 80 }, { name: 'b', port: null }],
  ports: [
    list(port, 4, { 'x-kubernetes-list-type': 'map', 'x-kubernetes-list-map-keys': ['name'] }),
    [],
    [{ name: 'a', port: 80 }, { name: 'b' }],
  ],
};

export const selfSchema = {
  type: 'object',
  properties: Object.fromEntries(Object.entries(fields).map(([name, [schema]]) => [name, schema])),
} as JSONSchemaProps;

export const randomSelf = (random: Random) =>
  Object.fromEntries(Object.entries(fields).map(([name, [, ...values]]) => [name, pick(random, values)]));

/**
 * By type: expressions separated by semicolons, in which $type stands for an expression of that type. 1.34 does not
 * accept ext.Lists in new rules.
 */
const grammar: Record<string, string> = {
  bool: `true; self.enabled; has(self.__namespace__); has(self.main.port); has(self.labels.a); !($bool); ($bool && $bool); ($bool || $bool);
    ($int < $int); ($int == $int); ($double >= $int); ($string == $string); ($string <= $string); ($strings != $strings); ($port == $port);
    ($map == $map); ($bytes == $bytes); ($time < $time); ($duration == $duration); ($optional == $optional); ($quantity == quantity('3'));
    ($string in $strings); ($string in $map); ($int in $ints); (type(self.surge) == string); (type($int) == type($string)); (self.surge == $string);
    $string.contains($string); $string.startsWith($string); $string.endsWith($string); $string.matches('^[a-z]+$'); matches($string, 'a.*');
    $strings.all(x, x.contains($string)); $strings.exists(x, x == $string); $ints.exists_one(n, n > $int); $map.all(k, k.matches('^a') || $bool);
    $map.exists(k, v, v == k + $string); $strings.all(i, x, i == $int || x != ''); self.ports.all(p, self.ports.exists_one(q, p.name == q.name));
    $strings.isSorted(); sets.contains($strings, $strings); sets.equivalent($ints, $ints); sets.intersects($strings, $strings); $optional.hasValue();
    isIP($string); isCIDR($string); isURL($string); isQuantity($string); isSemver($string); ip.isCanonical(self.address); $ip.isLoopback(); ($ip == $ip);
    cidr('10.0.0.0/8').containsIP($ip); cidr('10.0.0.0/8').containsCIDR('10.1.0.0/16'); $quantity.isLessThan($quantity); bool(self.name);
    format.dns1123Label().validate($string).hasValue(); (self.surge > $int)`,
  int: `0; 1; 2; self.count; $port.port; ($int + $int); ($int - $int); ($int * $int); ($int / $int); ($int % $int); size($string); $strings.size();
    size($map); size($bytes); $ints[$int]; $ints.sum(); $ints.max(); $string.indexOf($string); $string.indexOf($string, $int);
    $string.lastIndexOf($string); $string.lastIndexOf($string, $int); $strings.indexOf($string); int($double); int(self.name); int(self.surge); int($time);
    $time.getDayOfYear(); $time.getHours('+02:00'); $duration.getMinutes(); $duration.getMilliseconds(); sign($quantity); $ip.family(); ($bool ? $int : $int);
    $port.?port.orValue($int); semver('1.2.3').minor()`,
  double:
    '1.5; 2500000.0; self.ratio; double($int); double(self.name); ($double * $double); ($double - $double); $quantity.asApproximateFloat()',
  string: `''; 'a'; '/'; 'a longer literal, héllo'; self.name; self.namespace; self.address; $port.name; ($string + $string); $strings[$int]; $map[$string];
    $map.a; $string.lowerAscii(); $string.upperAscii(); $string.trim(); $string.substring($int); $string.substring($int, $int); $string.charAt($int);
    $string.replace($string, $string); $string.find('[a-z]+'); $strings.join(); $strings.join($string); $strings.min(); string($int); string($double);
    string($bytes); string($string); string($duration); string($time); string(self.surge); string($ip); strings.quote($string);
    '%s: %d'.format([$string, $int]); '%.3f %x'.format([$double, $string]); ($bool ? $string : $string); $optional.orValue($string); $optional.value();
    url('https://example.com:80/a b').getEscapedPath()`,
  strings: `self.hosts; ['a', 'web']; [$string, $string]; [?$optional]; ($strings + $strings); $string.split($string); $string.split('/', 2);
    $string.findAll('[a-z]'); $strings.filter(x, x != $string); $strings.map(x, x + $string); $map.map(k, k); self.ports.map(p, has(p.port), p.name);
    $map.transformList(k, v, v); ($bool ? $strings : $strings); [$optional].unwrapOpt(); optional.unwrap([$optional])`,
  ints: 'self.weights; [1, 2]; [$int, $int]; $strings.map(x, size(x)); $ints.filter(n, n != $int)',
  map: `self.labels; {'a': 'b'}; {$string: $string}; $map.transformMap(k, v, v + $string); $map.transformMapEntry(k, v, {v: k})`,
  port: 'self.main; self.ports[$int]; self.ports.filter(p, $bool)[0]',
  optional: `self.?name; self.?main.name; $map[?$string]; $strings[?$int]; optional.of($string); optional.ofNonZeroValue($string); $strings.first();
    $optional.or($optional); $optional.optMap(x, x + $string); $optional.optFlatMap(x, $optional)`,
  bytes: `self.data; b'abc'; bytes($string); ($bytes + $bytes)`,
  time: `self.since; timestamp('2020-01-01T00:00:00Z'); timestamp(self.name); ($time + $duration)`,
  duration: `self.timeout; duration('1.5s'); duration(self.name); ($time - $time); ($duration + $duration)`,
  quantity: `quantity(self.max__dash__size); quantity('500m'); $quantity.add($quantity); $quantity.sub($int)`,
  ip: `ip(self.address); cidr('10.1.0.0/16').ip()`,
};

/** Now and then an operand has the wrong type. */
export function randomExpression(random: Random, type: string, depth: number): string {
  const all = (grammar[type] as string).split(/;\s+/);
  const template = pick(random, depth > 0 ? all : all.filter((each) => !each.includes('$')));
  return template.replace(/\$([a-z]+)/g, (_, operand: string) =>
    random.next() < 0.01
      ? pick(random, ['self.enabled', 'self.missing', 'self.weights'])
      : randomExpression(random, operand, depth - pick(random, [1, 1, 2])),
  );
}

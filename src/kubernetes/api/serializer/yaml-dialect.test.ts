import { expect, test } from 'vitest';
import { yamlCases } from '../testing/yaml-cases.ts';
import { parseYaml } from './yaml-text.ts';

test.each([
  ...yamlCases,
  ['v: |\n  a', 'a'],
  ['v: >+\n  a\n  b', 'a b'],
  ['v: |\n  a\n# end', 'a\n'],
  ['v: |\n  a\n  ', 'a\n'],
])('reads %j', (text, value) => expect(parseYaml(text)[0]?.value).toHaveProperty('v', value));

test.each([
  ['a:\n\u00a0\u00a0b: 1\n', 'line 2: found a no-break space'],
  ['a:\n\u00a0 - b\nc: 1\n', 'line 2: found a no-break space'],
  ['a: 1\n---\na:\n- b: 1\n \u00a0c: 2\n', 'line 5: found a no-break space'],
  ['a: "open\nb: "1"\nc: 2\n', 'line 1: '],
  ['a: [1,\n2]\nb: c: d\n', 'line 3: '],
  ['a: [1,\n---\n2]\n', 'line 2: '],
  ['a: *b', "unknown anchor 'b' referenced"],
  ['a: {{ b }}', 'invalid map key'],
  ['<<: 1', 'map merge requires map'],
])('refuses %j', (text, message) => expect(() => parseYaml(text)).toThrow(message));

// The shared YAML parser, and the ways in which its readers expand and print a document.

import { pick, type Random, randomInt } from '../../../src/base/env/random.ts';
import { toYaml } from '../../../src/base/lib/encoding/yaml.ts';
import { parseAllDocuments } from '../../../src/kubernetes/api/serializer/yaml-parser.ts';
import { parseYaml } from '../../../src/kubernetes/api/serializer/yaml-text.ts';
import { mutateText } from '../mutate.ts';
import type { FuzzTarget } from '../target.ts';

const manifest = `%YAML 1.1
---
apiVersion: v1 # a comment
metadata: &meta
  name: "web\\u00e9"
  labels: {app: 'it''s', n: 0x1f, on: [yes, ~, 1.5e3]}
data:
  <<: *meta
  ? key
  : !!binary aGk=
  script: |+
    one
      two
  folded: >-
    three
items:
- a: &n 1
  b: *n
- - plain
    text
...
---
{"json": [true, null]}
`;

/** Time is linear, but a megabyte of dense invalid text exceeds the fuzzer's cap: `run` reads it four times. */
const maxLength = 150_000;

const tokens = [
  ...['&a ', '*a', '*a, ', '*meta', '<<: ', '<<: *meta\n', '? ', ': ', '- ', '[', ']', '{', '}', ',', '#', '|', '>'],
  ...['---\n', '...\n', '%TAG ', '!', '!!set ', '!!omap ', '!!binary ', '!!int ', '!!merge ', 'a: 1\n', '- *n\n', '\r'],
];

/** Levels of aliases, in sequences or merge keys, whose expansion is on either side of the limits. */
function aliasLevels(random: Random): string {
  const text = pick(random, ['x', 'x ', 'x\\n']).repeat(pick(random, [1, 100, 9000]));
  const lines = [`a0: &a0 ${pick(random, [`{k: "${text}"}`, `{? "${text}": 1}`])}`];
  const isMerged = random.next() < 0.3;
  const levels = 1 + randomInt(random, 5);
  for (let level = 1; level <= levels; level++) {
    const list = `[${`*a${level - 1}, `.repeat(pick(random, [1, 3, 10, 50]))}]`;
    lines.push(`a${level}: &a${level} ${isMerged ? `{<<: ${list}}` : list}`);
  }
  return `${lines.join('\n')}\n---\n`.repeat(pick(random, [1, 1, 20]));
}

export default {
  generate: (random) => {
    const valid = random.next() < 0.8 ? manifest : aliasLevels(random);
    return mutateText(random, valid, tokens).slice(0, maxLength);
  },
  run(text) {
    for (const { value } of parseYaml(text)) toYaml(value);
    for (const document of parseAllDocuments(text)) JSON.stringify(document.toJS({ maxAliasCount: -1 }));
  },
} satisfies FuzzTarget<string>;

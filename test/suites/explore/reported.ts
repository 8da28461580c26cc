// Twelve controllers, each modelled on a public bug report, with their corrected forms. A model wrote them without
// seeing the search. Each case.json names the report, and has the arguments of `drydock explore`.

import { readdirSync, readFileSync } from 'node:fs';
import { parseArgs } from 'node:util';
import type { Change, ProgramScenario } from '../../../src/experiments/explore/scenario.ts';
import { parseYaml } from '../../../src/kubernetes/api/serializer/yaml-text.ts';
import type { KubernetesObject } from '../../../src/kubernetes/client/index.ts';

const folder = new URL('reported/', import.meta.url);
const list = { type: 'string', multiple: true } as const;
const options = { filename: { ...list, short: 'f' }, delete: list, invariant: list };

export const reportedNames = readdirSync(folder);

export function reportedScenario(name: string, form: 'buggy' | 'corrected'): ProgramScenario {
  const read = (file: string) => readFileSync(new URL(`${name}/${file}`, folder), 'utf8');
  const { values, tokens } = parseArgs({ args: JSON.parse(read('case.json')).args, options, tokens: true });
  const changes = tokens.flatMap((token): Change[] => {
    if (token.kind !== 'option' || token.name === 'invariant') return [];
    if (token.name === 'delete') return [{ delete: token.value }];
    const apply = parseYaml(read(token.value)).map(({ value }) => value as KubernetesObject);
    return [{ apply, source: token.value }];
  });
  return { source: read(`${form}.ts`), changes, invariants: values.invariant };
}

// Seeds one mistake into a manifest. It works on lines of text, and knows neither the schema nor the editor's checks,
// so some mistakes leave a valid manifest.

import { isScalar, LineCounter, type Pair, parseAllDocuments, visit } from 'yaml';
import { pick, type Random, randomInt } from '../../../src/base/env/random.ts';

/** A field that is the first on its line. */
interface Site {
  /** Keys joined by dots. */
  path: string;
  line: number;
  parentLine: number;
  prefix: string;
  key: string;
  /** Empty unless it is a scalar on the same line. */
  value: string;
}

export interface Mistake {
  text: string;
  /** Where the mark belongs. For a deletion, that is the first line of the parent. */
  line: number;
  description: string;
}

function sitesOf(text: string): Site[] {
  const lineCounter = new LineCounter();
  const lines = text.split('\n');
  const lineOf = (node: unknown) => lineCounter.linePos((node as { range: [number] }).range[0]).line;
  const sites = new Map<number, Site>();
  for (const document of parseAllDocuments(text, { lineCounter }))
    visit(document, {
      Pair(_, pair, ancestors) {
        const line = lineOf(pair.key);
        const [, prefix = '', key, value = ''] =
          /^([ -]*)([\w./-]+): *(.*?)\s*( #.*)?$/.exec(lines[line - 1] ?? '') ?? [];
        if (!key || sites.has(line) || /^[[{|>&]/.test(value)) return;
        const path = [...ancestors, pair].flatMap((each) => ('key' in each ? String(each.key) : [])).join('.');
        const parentLine = lineOf((ancestors.at(-2) as Pair).key ?? ancestors.at(-1));
        sites.set(line, { path, line, parentLine, prefix, key, value: isScalar(pair.value) ? value : '' });
      },
    });
  return [...sites.values()];
}

/** Drops, doubles, swaps or capitalizes a letter. */
function typo(word: string, random: Random): string {
  const { index } = pick(random, [...word.matchAll(/[a-z]/g)]);
  const [a = '', b = ''] = word.slice(index);
  const variants = [b, a + a + b, a.toUpperCase() + b, ...(/\w/.test(b) && a !== b ? [b + a] : [])];
  return word.slice(0, index) + pick(random, variants) + word.slice(index + 2);
}

/** Returns the new line, '' to delete it, or false if the kind does not apply to the site. */
type Mutation = (site: Site, random: Random) => string | false;

const valueTypo =
  (paths: RegExp): Mutation =>
  ({ path, prefix, key, value }, random) =>
    paths.test(path) && /[a-z]/.test(value) && `${prefix}${key}: ${typo(value, random)}`;

export const mutations: Record<string, Mutation> = {
  key: ({ prefix, key, value }, random) => /[a-z]/.test(key) && `${prefix}${typo(key, random)}: ${value}`,
  value: valueTypo(/^(?!.*(name$|labels\.|selector\.))/i),
  name: valueTypo(/^metadata\.name$|(containers|ports|volumes)\.name$/),
  label: valueTypo(/(labels|selector)\./i),
  reference: valueTypo(/[a-z]Name$|(Refs?|Mounts|configMap|service|subjects)\.name$|\.namespace$|[pP]ort$/),
  type: ({ prefix, key, value }, random) =>
    value !== '' &&
    `${prefix}${key}: ${/^(\d+|true|false)$/.test(value) ? `"${value}"` : pick(random, ['1', 'true', `[${value}]`])}`,
  indentation({ prefix, key, value }, random) {
    const shift = 1 + randomInt(random, 2);
    return `${prefix.startsWith('  ') && random.next() < 0.5 ? prefix.slice(shift) : ' '.repeat(shift) + prefix}${key}: ${value}`;
  },
  deletion: ({ prefix, value }) => value !== '' && !prefix.includes('-') && '',
};

export function seedMistake(text: string, mutate: Mutation, random: Random): Mistake | undefined {
  const candidates = sitesOf(text).flatMap((site) => {
    const changed = mutate(site, random);
    return changed === false ? [] : { ...site, changed };
  });
  if (candidates.length === 0) return undefined;
  const { path, line, parentLine, changed } = pick(random, candidates);
  const lines = text.split('\n');
  const [original] = lines.splice(line - 1, 1, ...(changed ? [changed] : []));
  return {
    text: lines.join('\n'),
    line: changed ? line : parentLine,
    description: `${path}: '${original}' to '${changed}'`,
  };
}

// Judges our `config` by the real one. A project gives the same result, or we print a message that names the cause.

import { parseYamlValue } from '../../../src/kubernetes/api/serializer/yaml-parser.ts';
import type { Result } from '../../../src/tools/helm/testing/terminal.ts';
import type { GeneratedProject } from './generator/project.ts';
import { type Difference, knownAs, knownRefusal } from './known-differences.ts';
import type { Results } from './run-both.ts';

export interface Verdict {
  /** `warned` and `listed` differ, with a warning or as known-differences.ts says. */
  outcome: 'same' | 'warned' | 'listed' | 'both refuse' | 'only real refuses' | 'only ours refuses';
  /** What breaks the rule. */
  violations: string[];
}

const show = (value: unknown) => JSON.stringify(value, (_, each) => (typeof each === 'bigint' ? `${each}` : each));

/** The real program omits the indentation indicator of a block scalar whose first line is empty. */
const withIndicators = (yaml: string) => yaml.replace(/(?<=[:-] \|)(?=[-+]?\n\n)/g, '2');
const parse = (yaml: string) => parseYamlValue(yaml, { intAsBigInt: true });
const isCollection = (value: unknown): value is object => typeof value === 'object' && value !== null;

/** Both programs omit an empty table. Comparing it as one keeps each difference to a single name. */
function childOf(parent: object, key: string): unknown {
  const child = Object.getOwnPropertyDescriptor(parent, key)?.value;
  return child === undefined && ['environment', 'labels', 'args', 'depends_on'].includes(key) ? {} : child;
}

function isSameScalar(ours: unknown, real: unknown): boolean {
  // To Go, 1e999 is a string that needs no quotes.
  if (real === Infinity) return Number(ours) === real;
  // Nor does a hexadecimal number beyond 64 bits.
  if (typeof real === 'bigint' && real >= 2n ** 64n && /^0x/.test(`${ours}`)) return BigInt(`${ours}`) === real;
  // A whole float may be printed as an integer.
  if (typeof real === 'number' && typeof ours === 'bigint') return Number(ours) === real;
  return ours === real;
}

function* differences(
  ours: unknown,
  real: unknown,
  path: string[] = [],
  ourSiblings: string[] = [],
): Generator<Difference> {
  if (isCollection(ours) && isCollection(real) && childOf(ours, 'length') === childOf(real, 'length')) {
    for (const key of new Set([...Object.keys(ours), ...Object.keys(real)])) {
      yield* differences(childOf(ours, key), childOf(real, key), [...path, key], Object.keys(ours));
    }
    return;
  }
  if (!isSameScalar(ours, real)) yield { path, ours, real, ourSiblings };
}

/** An item has another index after a merge than in its file. */
const withoutIndexes = (text: string) => text.replace(/\.\d+(?=[. :]|$)/gm, '');

/** Whether a warning says that this very key, or one that contains it, is treated differently here. */
function isWarnedAbout({ path }: Difference, warnings: string[]): boolean {
  const keys = path.map((_, index) => withoutIndexes(path.slice(0, index + 1).join('.')));
  const announcements = warnings.filter((line) => line.includes('Docker Compose'));
  return announcements.some((line) => keys.some((key) => withoutIndexes(line).includes(`: ${key} `)));
}

function compareOutput(project: GeneratedProject, results: Results): Verdict {
  const warnings = results.ours.stderr.split('\n');
  const all = [...differences(parse(results.ours.stdout), parse(withIndicators(results.real.stdout)))];
  const silent = all.filter((difference) => !isWarnedAbout(difference, warnings));
  const unlisted = silent.filter((difference) => !knownAs({ ...difference, warnings, project }));
  const violations = unlisted.map(({ path, ours, real }) => `${path.join('.')}: ${show(ours)}, real ${show(real)}`);
  if (all.length === 0) return { outcome: 'same', violations };
  return { outcome: silent.length === 0 ? 'warned' : 'listed', violations };
}

const errorOf = ({ stderr }: Result) => stderr.replace(/^WARN.*\n/gm, '');

function compareErrors({ slip }: GeneratedProject, { ours, real }: Results): string[] {
  const error = errorOf(ours);
  const isSyntaxError = /go-yaml load error|unexpected character "`"/.test(real.stderr);
  if (slip?.cause && isSyntaxError) {
    const place = new RegExp(`${slip.file}:(${slip.line}: |.*\\(line ${slip.line} has )`);
    const namesSlip = (line: string) => slip.cause?.test(line) && place.test(line);
    return ours.stderr.split('\n').some(namesSlip) ? [] : [`${slip.name} in line ${slip.line} is not named: ${error}`];
  }
  return /^\S+:\d+: |^invalid project name|^no such service|is already in use/.test(error)
    ? []
    : [`the error has no line: ${error}`];
}

export function judge(project: GeneratedProject, results: Results): Verdict {
  const { ours, real } = results;
  if (ours.code === 0 && real.code === 0) return compareOutput(project, results);
  if (ours.code !== 0 && real.code !== 0) {
    return { outcome: 'both refuse', violations: compareErrors(project, results) };
  }
  if (real.code === 0) {
    const violations = knownRefusal(errorOf(ours), project) ? [] : [`only we refuse it: ${errorOf(ours)}`];
    return { outcome: 'only ours refuses', violations };
  }
  return { outcome: 'only real refuses', violations: [`only the real one refuses it: ${real.stderr}`] };
}

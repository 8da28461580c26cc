// The library's `explore`: checks its options, reads the files, and searches on the caller's thread.

import { fileURLToPath } from 'node:url';
import type { ExploreOptions, ExploreReport } from '../../../../types/cluster.d.ts';
import { realNow } from '../../../base/env/scaled-clock.ts';
import { type Fields, object, oneOf, show, whole } from '../../../cluster/config/fields.ts';
import { readProgram } from '../../../experiments/explore/input.ts';
import { localHost } from '../../../experiments/explore/local-host.ts';
import type { Change, Delete } from '../../../experiments/explore/scenario.ts';
import { faultLimit, search } from '../../../experiments/explore/search.ts';
import { jsonReport } from '../../../experiments/explore/text/json-report.ts';
import { apiIo } from '../../../experiments/whatif/input/api-io.ts';
import type { KubernetesObject } from '../../../kubernetes/client/index.ts';
import { localFiles } from '../files/local-files.ts';
import { readManifests } from '../headless/manifests.ts';
import { checkKnown, isManifest, isString, list } from './options.ts';

const known: (keyof ExploreOptions)[] = [
  'program',
  'source',
  'changes',
  'namespace',
  'invariants',
  'exclude',
  'controllers',
  'faults',
  'budget',
  'replay',
  'signal',
];
const cascades = ['background', 'foreground', 'orphan'] as const;

const files = localFiles(Number.POSITIVE_INFINITY);
const io = { ...apiIo({ fetch: () => Promise.reject(new Error('reading files needs no cluster')) }), files };

function checkTexts(fields: Fields, keys: readonly string[], prefix: string, errors: string[]): void {
  for (const key of keys) {
    const value = fields[key];
    if (value !== undefined && !(isString(value) && value !== ''))
      errors.push(`${prefix}${key}: Invalid value: ${show(value)}: must be a string that is not empty`);
  }
}

function checkChange(value: unknown, path: string, errors: string[]): void {
  const isApply = typeof value === 'object' && value !== null && 'apply' in value;
  const change = object(value, path, isApply ? ['apply'] : ['delete', 'cascade', 'namespace'], errors);
  if (isApply) {
    list([change['apply']].flat(), `${path}.apply`, 'paths or objects', isManifest, errors);
    return;
  }
  if (change['delete'] === undefined) errors.push(`${path}: Required value: apply or delete`);
  checkTexts(change, ['delete', 'namespace'], `${path}.`, errors);
  if (change['cascade'] !== undefined) oneOf(change['cascade'], `${path}.cascade`, cascades, errors);
}

/** Throws an error that names each invalid option. */
function checkOptions(options: unknown): void {
  const errors: string[] = [];
  const given = object(options, 'options', undefined, errors);
  const { program, source, changes, faults, budget, signal } = given;
  checkKnown(given, known, errors);
  if ((program === undefined) === (source === undefined)) errors.push('give either program (a path) or source');
  checkTexts(given, ['source', 'namespace', 'replay', ...(program instanceof URL ? [] : ['program'])], '', errors);
  for (const [i, change] of list(changes, 'changes', 'changes', () => true, errors).entries())
    checkChange(change, `changes[${i}]`, errors);
  for (const key of ['invariants', 'exclude', 'controllers'])
    if (given[key] !== undefined) list(given[key], key, 'strings', isString, errors);
  if (faults !== undefined) whole(faults, 'faults', 1, faultLimit, errors);
  if (budget !== undefined && !(typeof budget === 'number' && budget > 0 && Number.isFinite(budget)))
    errors.push(`budget: Invalid value: ${show(budget)}: must be a positive number of milliseconds`);
  if (signal !== undefined && !(signal instanceof AbortSignal)) errors.push('signal: must be an AbortSignal');
  if (errors.length > 0) throw new Error(errors.join('\n'));
}

async function readChange(change: ExploreOptions['changes'][number], index: number): Promise<Change> {
  if (!('apply' in change)) return change satisfies Delete;
  const label = `changes[${index}]`;
  const objects = await readManifests(io, [change.apply].flat(), () => label);
  if (objects.length === 0) throw new Error(`${label} has no objects`);
  const sources = new Set(objects.map(({ source }) => source));
  return { apply: objects.map((each) => each.object as KubernetesObject), source: [...sources].join(', ') };
}

const pathOf = (program: string | URL) =>
  program instanceof URL || program.startsWith('file:') ? fileURLToPath(program) : program;

export async function explore(options: ExploreOptions): Promise<ExploreReport> {
  checkOptions(options);
  const { program, namespace, invariants, exclude, controllers, faults, budget, replay, signal } = options;
  signal?.throwIfAborted();
  const scenario = {
    source: options.source ?? (await readProgram(io, pathOf(program!))),
    changes: await Promise.all(options.changes.map(readChange)),
    namespace,
    invariants: invariants && [...invariants],
    exclude: exclude && [...exclude],
    controllers: controllers && [...controllers],
  };
  const limits = { maxFaults: faults, budgetMs: budget, token: replay };
  return jsonReport(await search(scenario, localHost.openPool().simulators, limits, { now: realNow, signal }));
}

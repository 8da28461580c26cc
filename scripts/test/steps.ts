// The test steps, and the tier that each belongs to.

import { availableParallelism } from 'node:os';

export type Tier = 'quick' | 'full';

export interface Step {
  name: string;
  tiers: Tier[];
  /** A script, or the name of an npm package's executable, and its arguments. */
  command: string[];
  /** Steps that must finish first, if they are part of the run. */
  after?: string[];
  env?: Record<string, string>;
  needsBrowser?: boolean;
  /** Its tests run in virtual time with fixed seeds, so a failure is never rerun. */
  deterministic?: boolean;
}

const vitest = (project: string) => ['vitest', 'run', '--project', project];
const imageBuild = 'scripts/build-node-image.mjs';

/** In order of priority: two steps run at a time, and the longest chain must start first. */
export const steps: Step[] = [
  { name: 'unit', tiers: ['quick'], command: vitest('unit') },
  { name: 'lint', tiers: ['quick'], command: ['biome', 'ci', '--error-on-warnings', '.'] },
  { name: 'types', tiers: ['quick'], command: ['tsc', '--noEmit', '-p', '.'] },
  { name: 'node-image', tiers: ['quick'], command: [imageBuild, '--ready'] },
  { name: 'image', tiers: ['full'], command: [imageBuild], after: ['node-image'] },
  {
    name: 'build',
    tiers: ['quick', 'full'],
    command: ['vite', 'build', '--logLevel=warn'],
    after: ['node-image', 'image'],
  },
  { name: 'size', tiers: ['quick'], command: ['size-limit'], after: ['build'] },
  {
    name: 'smoke',
    tiers: ['quick'],
    command: ['playwright', 'test', '--grep=@smoke'],
    env: { E2E_DIST: 'dist' },
    after: ['build'],
    needsBrowser: true,
  },
  { name: 'svelte', tiers: ['quick'], command: ['svelte-check', '--tsgo', '--threshold', 'warning'] },
  { name: 'layers', tiers: ['quick'], command: ['depcruise', '--config', '.dependency-cruiser.cjs', 'src', 'workers'] },
  { name: 'knip', tiers: ['quick'], command: ['knip'] },
  { name: 'e2e', tiers: ['full'], command: ['playwright', 'test'], after: ['build', 'smoke'], needsBrowser: true },
  { name: 'browser', tiers: ['full'], command: vitest('browser'), needsBrowser: true },
  { name: 'integration', tiers: ['full'], command: vitest('integration'), after: ['image'] },
  { name: 'lessons', tiers: ['full'], command: [...vitest('simulation'), 'lessons/'], deterministic: true },
  { name: 'conformance', tiers: ['full'], command: vitest('conformance'), after: ['image'] },
  // Last, and on every core: it has many short files, and virtual time is unaffected by load.
  {
    name: 'simulation',
    tiers: ['full'],
    command: [...vitest('simulation'), 'test/simulation/'],
    env: { DRYDOCK_TEST_WORKERS: String(availableParallelism()) },
    deterministic: true,
  },
];

/** Released names of steps that have since been renamed or split. */
const aliases = new Map([
  ['floors', ['layers']],
  ['simulation', ['lessons', 'simulation']],
]);

/** The named steps of any tier, or all steps of `tier` if none is named. */
export function selectSteps(tier: Tier, names: string[]): Step[] {
  const wanted = names.flatMap((name) => aliases.get(name) ?? name);
  const known = steps.map((step) => step.name);
  const unknown = wanted.filter((name) => !known.includes(name));
  if (unknown.length > 0) throw new Error(`unknown step: ${unknown.join(', ')} (known: ${known.join(', ')})`);
  return steps.filter((step) => (wanted.length > 0 ? wanted.includes(step.name) : step.tiers.includes(tier)));
}

/** Runs up to `concurrency` steps at a time, each after its predecessors. */
export async function schedule(selected: Step[], concurrency: number, run: (step: Step) => Promise<void>) {
  const unfinished = new Map(selected.map((step) => [step.name, step]));
  const running = new Map<string, Promise<void>>();
  while (unfinished.size > 0) {
    for (const [name, step] of unfinished) {
      if (running.size === concurrency || running.has(name) || step.after?.some((other) => unfinished.has(other)))
        continue;
      running.set(
        name,
        run(step).then(() => {
          running.delete(name);
          unfinished.delete(name);
        }),
      );
    }
    await Promise.race(running.values());
  }
}

import { describe, expect, it } from 'vitest';
import { createSimulator } from './experiment/create-simulator.ts';
import { countExperiments } from './experiment/plan.ts';
import type { Simulator } from './experiment/simulator.ts';
import { type Disruption, defaultOptions, failsFromStart, type Outcome, type Progress } from './report.ts';
import { runWhatIf } from './run.ts';
import type { NotModelled, Scenario } from './scenario.ts';
import { deployment, node, scenarioOf, service } from './testing/scenarios.ts';

const serviceKey = 'Service/default/web';
const workloadKey = 'Deployment/default/web';
/** The nodes differ, so that every row gets all seeds. */
const nodes = [node('node-1'), node('node-2', { labels: { disk: 'ssd' } })];
const scenario = scenarioOf([deployment('web'), service('web')], { nodes });

const outcome = (fields: Partial<Outcome> = {}): Outcome => ({
  verdict: 'unaffected',
  working: { before: 1, fewest: 1 },
  reducedSeconds: 0,
  downSeconds: 0,
  deadTrafficSeconds: 0,
  staysDown: false,
  causes: [],
  ...fields,
});
const down = (downSeconds: number) => outcome({ verdict: 'down', downSeconds });

type Script = (seed: number, type: Disruption['type'] | undefined) => Record<string, Outcome> | undefined;

/** Columns that the script omits are unaffected. */
function scripted(script: Script = () => undefined): Simulator {
  return {
    ...createSimulator(),
    experiment: async ({ seed }, [first]) => ({
      [serviceKey]: outcome(),
      [workloadKey]: outcome(),
      ...script(seed, first?.type),
    }),
  };
}

const run = (script: Script, input: Scenario = scenario) =>
  runWhatIf(input, defaultOptions, { simulators: [scripted(script)] });

describe('a cell', () => {
  const bySeed = [outcome(), down(3), down(9)];
  const script: Script = (seed, type) => (type === 'deletePod' ? { [serviceKey]: bySeed[seed - 1]! } : undefined);

  it('has the worst seed, and an unaffected column has none', async () => {
    const { rows } = await run(script);
    expect(rows[0]?.cells).toEqual({ [serviceKey]: { ...down(9), seed: 3, seedsWithVerdict: 2 } });
  });

  it("also has the outcome of a cluster's current placement", async () => {
    const { rows } = await run(script, { ...scenario, source: 'cluster' });
    expect(rows[0]?.cells[serviceKey]?.currentPlacement).toEqual(outcome());
  });
});

describe('the result', () => {
  const unmodelled = (blocksVerdict: boolean): NotModelled[] => [
    { object: { kind: 'Service', name: 'db' }, reason: { type: 'noSelector' }, blocksVerdict },
  ];

  it.each([
    ['fails', serviceKey, 'down', unmodelled(true)],
    ['fails', workloadKey, 'stuck', []],
    ['survives', workloadKey, 'down', []],
    ['survives', serviceKey, 'reduced', unmodelled(false)],
    ['inconclusive', serviceKey, 'reduced', unmodelled(true)],
  ] as const)('is "%s" if %s is %s', async (result, column, verdict, notModelled) => {
    const script: Script = (_, type) => (type === 'rollout' ? { [column]: outcome({ verdict }) } : undefined);
    expect((await run(script, { ...scenario, notModelled: [...notModelled] })).result).toBe(result);
  });

  it('fails for what is wrong from the start, which has the first row', async () => {
    const report = await run((_, type) => (type ? undefined : { [serviceKey]: down(0) }));
    expect(report.result).toBe('fails');
    expect(report.rows[0]?.disruptions).toEqual([]);
    expect([serviceKey, workloadKey].map((column) => failsFromStart(report, column))).toEqual([true, false]);
  });
});

describe('a run', () => {
  it('reports its progress, and keeps each simulator with one seed if it can', async () => {
    const seeds = [new Set<number>(), new Set<number>(), new Set<number>()];
    const simulators = seeds.map((seen) => scripted((seed) => void seen.add(seed)));
    const total = countExperiments(scenario, defaultOptions);
    const progress: Progress[] = [];
    await runWhatIf(scenario, defaultOptions, { simulators }, { onProgress: (each) => progress.push(each) });
    expect(progress).toEqual(Array.from({ length: total + 1 }, (_, done) => ({ done, total })));
    expect(seeds.map((seen) => [...seen].filter((seed) => seed > 1))).toEqual([[], [2], [3]]);
  });

  it('is cancelled without waiting for an experiment, and starts no other', async () => {
    const controller = new AbortController();
    const releases: (() => void)[] = [];
    const simulator: Simulator = {
      ...scripted(),
      experiment() {
        queueMicrotask(() => controller.abort(new Error('cancelled')));
        return new Promise((resolve) => releases.push(() => resolve({})));
      },
    };
    const running = runWhatIf(scenario, defaultOptions, { simulators: [simulator] }, { signal: controller.signal });
    await expect(running).rejects.toThrow('cancelled');
    releases[0]!();
    await new Promise((resolve) => setImmediate(resolve));
    expect(releases).toHaveLength(1);
  });

  it("fails with an experiment's error", async () => {
    const broken = () => {
      throw new Error('out of memory');
    };
    await expect(run(broken)).rejects.toThrow('out of memory');
  });
});

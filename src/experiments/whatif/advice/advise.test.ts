// The search, with a simulator whose outcomes are scripted.

import { describe, expect, it } from 'vitest';
import type { KubeObject } from '../../../tools/kubectl/object.ts';
import { createSimulator } from '../experiment/create-simulator.ts';
import { nameOf, objectKey, ofKind, podCountOf } from '../input/workloads.ts';
import { type Disruption, defaultOptions, type Outcome, type Progress } from '../report.ts';
import { runWithAdvice } from '../run.ts';
import { keyOf, type Scenario } from '../scenario.ts';
import { deployment, object, scenarioOf } from '../testing/scenarios.ts';
import { adviceFor, adviceWords, changeWords } from '../text/advice-text.ts';
import { badCells } from '../text/bad-cells.ts';
import { renderFailure, renderReport } from '../text/render-report.ts';

const unaffected: Outcome = {
  verdict: 'unaffected',
  working: { before: 1, fewest: 1 },
  reducedSeconds: 0,
  downSeconds: 0,
  deadTrafficSeconds: 0,
  staysDown: false,
  causes: [],
};

/** Whether the workload gets stuck for lack of replicas. */
type Script = (workload: KubeObject, type: Disruption['type']) => boolean;

const needsTwo: Script = (workload, type) => type === 'deletePod' && podCountOf(workload, 0) < 2;

function run(objects: KubeObject[], script: Script, controls?: Parameters<typeof runWithAdvice>[3]) {
  let loaded: Scenario;
  function outcomeOf(workload: KubeObject, disruptions: readonly Disruption[]): Outcome {
    const own = disruptions.filter((each) => !('workload' in each) || keyOf(each.workload) === objectKey(workload));
    if (!own.some(({ type }) => script(workload, type))) return unaffected;
    return { ...unaffected, verdict: 'stuck', causes: [{ type: 'tooFewReplicas', object: nameOf(workload) }] };
  }
  const simulator = createSimulator();
  simulator.load = async (scenario) => {
    loaded = scenario;
  };
  simulator.experiment = async (_, disruptions) =>
    Object.fromEntries(
      ofKind(loaded.objects, 'Deployment').map((each) => [objectKey(each), outcomeOf(each, disruptions)]),
    );
  return runWithAdvice(scenarioOf(objects), defaultOptions, { simulators: [simulator] }, controls);
}

const deployments = (...names: string[]) => names.map((name) => deployment(name));
const editedNames = async (...args: Parameters<typeof run>) =>
  (await run(...args)).advice?.edits.map(({ changes }) => changes.map((each) => 'object' in each && each.object.name));

describe('advice', () => {
  it('is not sought for a run that passes', async () => {
    expect(await run(deployments('a'), () => false)).not.toHaveProperty('advice');
  });

  it('takes as many simulations for three independent workloads as for one', async () => {
    const one = await run(deployments('a'), needsTwo);
    const three = await run(deployments('a', 'b', 'c'), needsTwo);
    expect(three.advice?.edits).toHaveLength(3);
    expect(three.advice?.simulations).toBe(one.advice?.simulations);
  });

  const harmsB: Script = (workload, type) =>
    needsTwo(workload, type) || (workload.metadata.name === 'b' && type === 'rollout' && podCountOf(workload, 0) > 1);

  it('leaves out an edit that makes another cell worse', async () => {
    expect(await editedNames(deployments('a', 'b', 'c'), harmsB)).toEqual([['a'], ['c']]);
  });

  it('finds that edit among workloads that affect each other, and offers the others together', async () => {
    const objects = [object('v1', 'ResourceQuota', 'team'), ...deployments('a', 'b')];
    expect(await editedNames(objects, harmsB)).toEqual([['a']]);
    expect(await editedNames(objects, needsTwo)).toEqual([['a', 'b']]);
  });

  it('leaves out an edit that does not help, and says so', async () => {
    const report = await run(deployments('a'), (_, type) => type === 'deletePod');
    expect(report.advice).toMatchObject({ edits: [], simulations: 2, isBudgetSpent: false });
    expect(renderReport(report)).toContain('[1] No edit was found');
  });

  it('is shown once in the terminal, and for each cell in the page', async () => {
    const report = await run(
      deployments('a'),
      (workload, type) => type !== 'rollout' && needsTwo(workload, 'deletePod'),
    );
    const text = renderReport(report);
    expect(text.match(/replicas: 2/g)).toHaveLength(1);
    expect(text).toMatch(/Tested: \[1-\d+] stuck becomes unaffected/);

    const [bad] = badCells(report);
    const advice = adviceFor(report, bad!, bad!.cell)!;
    expect(advice).toMatchObject({ type: 'edit', changes: report.advice?.edits[0]?.changes });
    expect(adviceWords(advice, bad!.cell).summary).toMatch(/^Tested: stuck becomes unaffected/);
  });

  it('is tested after the table and the verdict are shown, and the verdict still comes last', async () => {
    let shown = '';
    const report = await run(deployments('a'), needsTwo, {
      onFailure: (failing) => (shown = renderFailure(failing)),
      onProgress: ({ isTestingEdits = false }) => expect(shown !== '').toBe(isTestingEdits),
    });
    const verdict = 'Fails: Deployment a gets stuck.\n';
    expect(shown.endsWith(`${verdict}\n`)).toBe(true);
    expect(shown.replace(`${verdict}\n`, '') + renderReport(report, { followsFailure: true })).toBe(
      renderReport(report),
    );
  });

  it('quotes a string that kubectl would read as a boolean', () => {
    const patch = { spec: { selector: { canary: 'no' } } };
    expect(changeWords({ type: 'patch', object: nameOf(deployment('a')), patch }).yaml).toContain('canary: "no"');
  });

  it('is not mentioned for a stored report that has none', async () => {
    const { advice: _, ...stored } = await run(deployments('a'), needsTwo);
    const [bad] = badCells(stored);
    expect(adviceFor(stored, bad!, bad!.cell)).toBeUndefined();
    expect(renderReport(stored)).not.toContain('What would help');
  });

  it('leaves out an edit that cannot be simulated', async () => {
    const refusesB: Script = (workload, type) => {
      if (workload.metadata.name === 'b' && podCountOf(workload, 0) > 1) throw new Error('denied');
      return needsTwo(workload, type);
    };
    expect(await editedNames(deployments('a', 'b'), refusesB)).toEqual([['a']]);
  });

  it('stays within its budget, which the progress shows', async () => {
    const rows = ['deletePod', 'drainNode', 'upgradeNodes', 'loseNode', 'rollout', 'badRollout'];
    const eachNeedsMore: Script = (workload, type) => podCountOf(workload, 0) < rows.indexOf(type) + 2;
    const progress: Progress[] = [];
    const { advice } = await run(deployments('a'), eachNeedsMore, { onProgress: (each) => progress.push(each) });
    expect(advice).toMatchObject({ edits: [{}], budget: 150, isBudgetSpent: true });
    expect(progress.at(-1)).toEqual({ done: advice?.simulations, total: 150, isTestingEdits: true });
    expect(advice?.simulations).toBeLessThanOrEqual(150);
  });

  it('can be cancelled', async () => {
    const controller = new AbortController();
    const onProgress = ({ isTestingEdits }: Progress) => isTestingEdits && controller.abort(new Error('cancelled'));
    await expect(run(deployments('a'), needsTwo, { signal: controller.signal, onProgress })).rejects.toThrow(
      'cancelled',
    );
  });
});

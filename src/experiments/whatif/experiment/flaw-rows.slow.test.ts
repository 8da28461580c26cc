// The rows that only an application with a certain flaw gets, each beside its sound twins.

import { describe, expect, it } from 'vitest';
import { candidatesFor } from '../advice/candidates.ts';
import { editedScenario, editedTrials } from '../advice/edited-scenario.ts';
import type { Disruption } from '../report.ts';
import type { Scenario } from '../scenario.ts';
import { exceptOwnPods, rule, webhookConfiguration } from '../testing/admission.ts';
import { scenarioOfFile } from '../testing/files.ts';
import { defaultDeny, networkPolicy } from '../testing/network.ts';
import { rowOfType, versioned } from '../testing/rows.ts';
import { deployment, object, service } from '../testing/scenarios.ts';
import { commandLineOf } from './command-line.ts';
import { createSimulator } from './create-simulator.ts';

/** The outcome of a column, and then with the first edit for its first cause. */
async function beforeAndAfter(scenario: Scenario, disruptions: Disruption[], column: string) {
  const simulator = createSimulator();
  await simulator.load(scenario);
  const before = (await simulator.experiment({ seed: 1 }, disruptions))[column]!;
  const edited = editedScenario(scenario, candidatesFor(before.causes[0]!, scenario)[0]!);
  expect(rowOfType(edited, disruptions[0]!.type)).toBeUndefined();
  const retested = editedTrials(edited, { rows: [{ disruptions, cells: {} }], seeds: 1 });
  expect(retested.map((trial) => trial.disruptions)).toContainEqual(disruptions);
  await simulator.load(edited);
  return { before, after: (await simulator.experiment({ seed: 1 }, disruptions))[column]! };
}

describe('a new version', () => {
  const version = { 'app.kubernetes.io/version': '1.0' };

  it.each([
    ['the version', versioned(version), true],
    ['the chart', versioned({ 'helm.sh/chart': 'shop-1.0.0' }), true],
    ["the image's tag", versioned({ build: '3f9a1c' }), true],
    ['a tag that stays', versioned({ track: 'stable' }, {}, 'shop:stable'), false],
    ['another label', versioned({ tier: 'front' }), false],
    ["a label of the workload's selector", versioned(version, { selector: { matchLabels: version } }), false],
    ['no version, which only the pods have', [versioned(version)[0]!, service('web')], false],
  ])('if the Service selects %s', async (_, objects, hasRow) => {
    expect(rowOfType(await scenarioOfFile(objects), 'release') !== undefined).toBe(hasRow);
  });

  it('takes the Service down, unless the label is removed from its selector', async () => {
    const scenario = await scenarioOfFile(versioned(version));
    const row = rowOfType(scenario, 'release')!;
    expect(commandLineOf(row[0]!, scenario)).toMatch(/^kubectl patch service\/web .*; kubectl patch deployment\/web /);
    const { before, after } = await beforeAndAfter(scenario, row, 'Service/default/web');
    const cause = { type: 'selectsVersion', field: 'spec.selector', value: version };
    expect(before).toMatchObject({ verdict: 'down', staysDown: false, causes: [cause] });
    expect(after.verdict).toBe('unaffected');
  });

  it('comes back if a NetworkPolicy and a budget select the label too', async () => {
    const selector = { matchLabels: { app: 'web', ...version } };
    const scenario = await scenarioOfFile([
      ...versioned(version),
      defaultDeny('Ingress'),
      networkPolicy('allow', { podSelector: selector, ingress: [{}] }),
      object('policy/v1', 'PodDisruptionBudget', 'web', { spec: { selector, maxUnavailable: 1 } }),
    ]);
    const row = rowOfType(scenario, 'release')!;
    expect(commandLineOf(row[0]!, scenario)).toContain('kubectl patch poddisruptionbudget/web');
    const simulator = createSimulator();
    await simulator.load(scenario);
    const outcome = (await simulator.experiment({ seed: 1 }, row))['Service/default/web']!;
    expect(outcome).toMatchObject({ verdict: 'down', staysDown: false });
    expect(outcome.causes[0]).toMatchObject({ type: 'selectsVersion' });
  });
});

describe('the loss of all pods', () => {
  // Such a pod still answers for a moment after a forced deletion.
  const container = { lifecycle: { preStop: { sleep: { seconds: 10 } } } };
  const hooked = (webhook: object = {}, replicas = 3) =>
    scenarioOfFile([deployment('hook', { replicas, container }), service('hook'), webhookConfiguration(webhook)]);
  const only = (expression: string) => ({ matchConditions: [{ name: 'only', expression }] });

  it.each([
    ['matches its own pods', {}, true],
    ['has a condition that they meet', only("request.namespace != 'kube-system'"), true],
    ['has a condition that exempts them', only("object.metadata.labels.app != 'hook'"), false],
    ['has a selector that exempts them', exceptOwnPods, false],
    ['fails open', { failurePolicy: 'Ignore' }, false],
    ['matches only updates', { rules: [rule('pods', 'UPDATE')] }, false],
  ])('if the webhook %s', async (_, webhook, hasRow) => {
    expect(rowOfType(await hooked(webhook), 'loseAllPods') !== undefined).toBe(hasRow);
  });

  it('is no row of its own with one replica', async () => {
    expect(rowOfType(await hooked({}, 1), 'loseAllPods')).toBeUndefined();
  });

  it('is for good, unless the webhook exempts them', async () => {
    const scenario = await hooked();
    const row = rowOfType(scenario, 'loseAllPods')!;
    expect(commandLineOf(row[0]!, scenario)).toContain('kubectl delete pods -l app=hook --force --grace-period=0');
    const { before, after } = await beforeAndAfter(scenario, row, 'Deployment/default/hook');
    expect(before).toMatchObject({ verdict: 'stuck', causes: [{ type: 'webhookBlocksItself' }] });
    expect(after).toMatchObject({ verdict: 'down', staysDown: false });
  });
});

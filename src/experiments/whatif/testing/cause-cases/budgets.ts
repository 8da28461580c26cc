// Cases whose weakness is a PodDisruptionBudget that is missing, too loose or too strict.

import type { KubeObject } from '../../../../tools/kubectl/object.ts';
import { barePod, budget, deployment } from '../scenarios.ts';
import { type CauseCase, cpu, drain, named, on, web } from './case.ts';

function drained(title: string, budgets: KubeObject[], column: string, causes: CauseCase['causes']): CauseCase {
  const objects = web({ replicas: 2 });
  return { title, objects: [...objects, ...budgets], options: on(1, 1), disruptions: drain, column, causes };
}

/** Two bare pods, of which one is drained. */
function barePodsUnder(limit: object, needsController: boolean): CauseCase {
  const pods = [barePod('web'), { ...barePod('web'), metadata: { ...barePod('web').metadata, name: 'other' } }];
  return {
    title: `bare pods under a budget with ${JSON.stringify(limit)}`,
    objects: [...pods, budget('web', limit)],
    options: { placement: { web: ['node-1'], other: ['node-2'] } },
    disruptions: drain,
    column: 'Pod/web',
    causes: [{ type: 'budgetOnBarePod', needsController }],
    hasNoEdit: true,
  };
}

export const budgetCases: CauseCase[] = [
  barePodsUnder({ maxUnavailable: 1 }, true),
  barePodsUnder({ minAvailable: 2 }, false),
  drained('no budget', [], 'Service/web', [{ type: 'noBudget' }, { type: 'notSpread' }]),
  drained(
    'a budget that selects nothing',
    [budget('web', { minAvailable: 1, selector: { matchLabels: { app: 'wbe' } } })],
    'Service/web',
    [{ type: 'budgetSelectsNothing', object: named('PodDisruptionBudget') }, { type: 'notSpread' }],
  ),
  drained('a budget that allows too much', [budget('web', { maxUnavailable: '51%' })], 'Service/web', [
    { type: 'budgetTooLoose', field: 'spec.maxUnavailable', value: '51%' },
    { type: 'notSpread' },
  ]),
  drained('a budget that allows nothing', [budget('web', { minAvailable: 2 })], 'Deployment/web', [
    { type: 'budgetBlocks', field: 'spec.minAvailable', value: 2 },
  ]),
  drained(
    'two budgets',
    [budget('web', { minAvailable: 1 }), budget('zone', { minAvailable: 1, selector: {} })],
    'Deployment/web',
    [{ type: 'overlappingBudgets', others: ['zone'] }],
  ),
  {
    title: 'a budget that waits for a pod that fits nowhere',
    objects: [
      ...web({ replicas: 2, container: cpu('2') }),
      deployment('api', { container: cpu('3') }),
      budget('web', { maxUnavailable: 1 }),
    ],
    options: { nodes: 2, placement: { web: ['node-1', 'node-1'], api: ['node-2'] } },
    disruptions: drain,
    column: 'Deployment/web',
    causes: [{ type: 'budgetAwaitsPods' }, { type: 'unschedulable', rule: 'requests' }],
  },
];

import { describe, expect, it } from 'vitest';
import type { KubeObject } from '../../../tools/kubectl/object.ts';
import { budget, deployment, object, scenarioOf, service, spreadOverNodes } from '../testing/scenarios.ts';
import { setFields } from './edit.ts';
import { groupsOf, isLocal } from './independence.ts';

const withApi = (...objects: KubeObject[]) => scenarioOf([deployment('api'), service('api'), ...objects]);
const cpu = (cores: string) => ({ container: { resources: { requests: { cpu: cores } } } });

describe('groups', () => {
  it('are a workload with its Services', () => {
    expect(groupsOf(withApi(deployment('web', { ...cpu('1'), pod: spreadOverNodes('web') })))).toEqual([
      new Set(['Service/default/api', 'Deployment/default/api']),
      new Set(['Deployment/default/web']),
    ]);
  });

  it.each([
    ['a budget', [deployment('web'), budget('all', { selector: {} })]],
    ['a spread constraint', [deployment('web', { pod: spreadOverNodes('api') })]],
    ['a quota', [deployment('web'), object('v1', 'ResourceQuota', 'team')]],
    ['a node that could fill up', [deployment('web', cpu('3'))]],
    ['limits that imply such requests', [deployment('web', { container: { resources: { limits: { cpu: '3' } } } })]],
  ])('are joined by %s', (_, objects) => {
    expect(groupsOf(withApi(...objects))).toHaveLength(1);
  });

  it('can be joined by an edit', () => {
    const scenario = withApi(deployment('web', cpu('1')));
    const scaled = (replicas: number) => setFields(scenario.objects[2]!, { 'spec.replicas': replicas });
    expect([2, 3].map((replicas) => isLocal(scenario, scaled(replicas)))).toEqual([true, false]);
  });
});

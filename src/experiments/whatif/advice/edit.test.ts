import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { budget, deployment, scenarioOf, service } from '../testing/scenarios.ts';
import { changeWords } from '../text/advice-text.ts';
import { applyEdit, create, findObject, setFields, simplifyEdit } from './edit.ts';

const containers = [
  { name: 'app', image: 'nginx' },
  { name: 'proxy', image: 'envoy' },
];
const scenario = scenarioOf([
  deployment('web', { pod: { containers, nodeSelector: { disk: 'ssd' } } }),
  service('web'),
]);
const web = scenario.objects[0]!;
const name = { kind: 'Deployment', namespace: 'default', name: 'web' };

describe('an edit', () => {
  const edit = setFields(web, {
    'spec.template.spec.containers[1].image': 'envoy:2',
    'spec.template.spec.nodeSelector': undefined,
  });
  const patch = {
    spec: { template: { spec: { containers: [{ name: 'proxy', image: 'envoy:2' }], nodeSelector: null } } },
  };

  it('has only what changes, and names a container', () => {
    expect(edit).toEqual([{ type: 'patch', object: name, patch }]);
    expect(setFields(web, { 'spec.replicas': 1 })).toEqual([]);
  });

  it('is applied to a copy', () => {
    const before = structuredClone(scenario);
    const edited = findObject(applyEdit(scenario, edit), name);
    expect(edited?.spec?.['template']).toEqual({
      metadata: expect.anything(),
      spec: { containers: [containers[0], { name: 'proxy', image: 'envoy:2' }] },
    });
    expect(scenario).toEqual(before);
  });

  it('is shown as the YAML of its patch', () => {
    const { instruction, yaml = '' } = changeWords(edit[0]!);
    expect(instruction).toBe('In Deployment web, set:');
    expect(yaml).toContain('nodeSelector: null # remove this field');
    expect(parse(yaml)).toEqual(patch);
  });

  it('is simplified to one change for each object', () => {
    const added = budget('web', { minAvailable: 1 });
    const steps = [
      ...edit,
      ...create(added),
      ...setFields(web, { 'spec.replicas': 2 }),
      ...setFields(added, { 'spec.minAvailable': 2 }),
    ];
    expect(simplifyEdit(scenario, steps)).toMatchObject([
      { type: 'patch', patch: { spec: { ...patch.spec, replicas: 2 } } },
      { type: 'create', manifest: { spec: { minAvailable: 2 } } },
    ]);
  });
});

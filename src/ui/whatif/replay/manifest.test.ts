import { expect, test } from 'vitest';
import { deploymentNamed, serviceNamed } from '../../../experiments/whatif/testing/reports.ts';
import { deployment, service } from '../../../experiments/whatif/testing/scenarios.ts';
import { down } from '../testing/runs.ts';
import { locateField, manifestText } from './manifest.ts';

const objects = [service('web'), deployment('api'), deployment('web', { replicas: 1 })];
const entries = objects.map((object) => ({ key: '', value: JSON.stringify({ ...object, status: {} }) }));
const text = manifestText({ cell: down, object: serviceNamed('web'), state: { now: 0, entries } });

function lineOf(name: string, field: string): string | undefined {
  const place = locateField(text, { object: deploymentNamed(name), field });
  return place && text.split('\n')[place.line - 1];
}

test("it has the deciding object and then the cell's own, without their status", () => {
  expect(text.match(/^(kind|status):.*/gm)).toEqual(['kind: Deployment', 'kind: Service']);
  expect(lineOf('api', 'spec.replicas')).toBeUndefined();
});

test('a deciding field is there even if it has its default value', () => {
  expect(lineOf('web', 'spec.replicas')).toBe('  replicas: 1');
});

test('a field that is not set leads to where it belongs', () => {
  expect(lineOf('web', 'spec.template.spec.tolerations')).toBe('    spec:');
});

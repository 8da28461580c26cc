import { expect, test } from 'vitest';
import { nameOf } from '../input/workloads.ts';
import { deployment, object } from '../testing/scenarios.ts';
import { fieldText } from '../text/field-text.ts';
import { markDefault } from './defaults.ts';

const web = deployment('web');
const quota = object('v1', 'ResourceQuota', 'team', { spec: { hard: { 'requests.cpu': '1' } } });

test.each([
  ['files', web, 'spec.minReadySeconds', 'not set (default: 1)'],
  ['files', web, 'spec.template.spec.containers[0].image', '1'],
  ['files', quota, 'spec.hard.requests.cpu', '1'],
  ['cluster', web, 'spec.minReadySeconds', '1'],
] as const)('a value from %s, %#', (source, manifest, field, shown) => {
  const cause = markDefault(
    { type: 'unknown', object: nameOf(manifest), field, value: 1 },
    { source, objects: [manifest] },
  );
  expect(fieldText(cause).split(`${field}: `)[1]).toBe(shown);
});

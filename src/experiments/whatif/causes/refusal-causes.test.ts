import { expect, test } from 'vitest';
import type { RefusedRequest } from '../simulation/refusals.ts';
import { object, scenarioOf } from '../testing/scenarios.ts';
import { policyCause } from './refusal-causes.ts';
import { causeText } from './types/index.ts';

const validations = [{ expression: 'true' }, { expression: 'false', message: 'pods need a limit' }];
const policy = object('admissionregistration.k8s.io/v1', 'ValidatingAdmissionPolicy', 'limits', {
  spec: { validations },
});

test.each([
  [0, 'This rule denied the request to create a Pod.'],
  [1, 'This rule denied the request to create a Pod: "pods need a limit"'],
])('a denial by validation %i has its message, if there is one', (index, text) => {
  const by = { kind: policy.kind, name: 'limits', field: `spec.validations[${index}].expression` };
  const refusal = { by, operation: 'CREATE', kind: 'Pod', subresource: '' } as RefusedRequest;
  expect(causeText(policyCause(refusal, { ...scenarioOf([]), objects: [policy] }))).toBe(text);
});

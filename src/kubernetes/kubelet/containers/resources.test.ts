import { expect, test } from 'vitest';
import type { Pod } from '../../api/generated/types.ts';
import { memoryLimitOf } from './resources.ts';

const limited = (memory: string, more = {}) => ({ resources: { limits: { memory } }, ...more });

test.each([
  [{ containers: [limited('10'), limited('20')] }, 30],
  [{ containers: [limited('10'), {}] }, Infinity],
  [{ containers: [limited('10')], initContainers: [limited('50')] }, 50],
  [{ containers: [limited('10')], initContainers: [limited('5', { restartPolicy: 'Always' })] }, 15],
  [{ containers: [limited('10')], initContainers: [limited('5', { restartPolicy: 'Always' }), limited('50')] }, 55],
  [{ containers: [{}], ...limited('70') }, 70],
])('the memory limit of a pod with %j is %d', (spec, bytes) => {
  expect(memoryLimitOf({ spec } as Pod)).toBe(bytes);
});

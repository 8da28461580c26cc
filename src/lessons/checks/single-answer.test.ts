import { expect, test } from 'vitest';
import { isSingleAnswer } from './single-answer.ts';

test.each([
  ['404 Not Found', '404', true],
  ['404 (not found)', '404', true],
  ['HTTP 405 Method Not Allowed', '405', true],
  ['503: no healthy upstream', '503', true],
  ['not 404', '404', false],
  ['it does not return 404', '404', false],
  ["403, it doesn't give 404", '404', false],
  ['403 not 404', '404', false],
  ['404 Not Found or 403 Forbidden', '404', false],
  ['503 Not Ready', 'Ready', false],
  ['the pod does not tolerate the taint', 'taint', true],
  ['it has no toleration for the taint', 'taint', true],
  ['the kubelet does not do that', 'kubelet', false],
  ["I don't think it is the kubelet", 'kubelet', false],
  ["it can't be the kubelet", 'kubelet', false],
])('%j as a single answer that contains %s: %s', async (answer, right, expected) => {
  expect(await isSingleAnswer(answer, async (text) => text.includes(right))).toBe(expected);
});

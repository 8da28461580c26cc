import { expect, test } from 'vitest';
import { splitAtField } from './field-lines.ts';

const text =
  'spec:\n  http:\n    - name: a\n      retries:\n        attempts: 1\n    - name: b\n  ports:\n    "80": x\n';

test.each([
  ['spec.http[0]', '    - name: a\n      retries:\n        attempts: 1\n'],
  ['spec.http[0].retries', '      retries:\n        attempts: 1\n'],
  ['spec.ports[80]', '    "80": x\n'],
  ['spec.http[2]', ''],
])('finds the lines of %s', (path, lines) => {
  const parts = splitAtField(text, path);
  expect(parts[1]).toBe(lines);
  expect(parts.join('')).toBe(text);
});

import { expect, test } from 'vitest';
import { parserFailures } from './cursor.ts';

test("kubectl's parser confirms syntax errors in documents too long for completion", () => {
  const valid = `a: ${'x'.repeat(100_000)}\n`;
  const failsAt = parserFailures(`${valid}---\n${valid}b: [\n`);
  expect([failsAt(0), failsAt(valid.length + 10)]).toEqual([false, true]);
});

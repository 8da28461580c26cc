import { expect, test } from 'vitest';
import { isForEditor } from './local-files.ts';

const drag = (types: string[], within: string) =>
  ({ dataTransfer: { types }, target: { closest: (selector: string) => (selector === within ? {} : null) } }) as never;

test('the editor accepts files, except those dropped on another drop target', () => {
  expect(isForEditor(drag(['Files'], 'main'))).toBe(true);
  expect(isForEditor(drag(['Files'], '[data-drops]'))).toBe(false);
  expect(isForEditor(drag(['text/plain'], 'main'))).toBe(false);
});

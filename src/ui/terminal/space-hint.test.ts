import { expect, test, vi } from 'vitest';
import { FileTree } from '../../base/files/file-tree.ts';
import { attempt } from '../../base/lib/errors.ts';
import { withSpaceHint } from './space-hint.ts';

test('a command whose writes do not fit gets one hint with the limit and the usage', async () => {
  const [tree, hint] = [new FileTree({ capacity: 10 }), vi.fn()];
  const write = (name: string) => attempt(() => tree.writeFile(name, '123456'));
  for (const names of [['/a'], ['/b', '/c']]) await withSpaceHint(tree, { hint }, async () => names.map(write));
  expect(hint.mock.calls).toEqual([[expect.stringMatching(/at most 10 B .* use 6 B/)]]);
});

import { expect, test } from 'vitest';
import type { SandboxContent } from '../../cluster/persistence/sandbox-file.ts';
import { warningsOf } from './contents.ts';

const warnings = (parts: Partial<SandboxContent>) => warningsOf({ now: 0, store: '', kept: {}, ...parts }, 'file');

test.each<[string, Partial<SandboxContent>]>([
  ['a file', { kept: { 'drydock/file/.bashrc': '"ls"' } }],
  ['unsaved text', { kept: { 'drydock/unsaved/.bashrc': '{"text":"ls"}' } }],
  ['a stashed lesson file', { kept: { 'drydock/lesson-files-away': '{"pods/.bashrc":"ls"}' } }],
  ['a link target', { entries: [{ path: '/home/you/a', type: 'symlink', target: '.bashrc', mode: 0o777, mtime: 0 }] }],
])('warns about a .bashrc that arrives as %s', (_, parts) => {
  expect(warnings(parts)).toEqual([expect.stringContaining('It has a .bashrc')]);
});

test('other files cause no warning', () => {
  expect(warnings({ kept: { 'drydock/file/a.bashrc': '""', 'drydock/lesson-files-away': 'null' } })).toEqual([]);
});

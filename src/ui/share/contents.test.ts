import { expect, test } from 'vitest';
import type { SandboxContent } from '../../cluster/persistence/sandbox-file.ts';
import { loginFiles, warningsOf } from './contents.ts';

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

test('a config.json counts as a login only while it has credentials', () => {
  const file = (path: string, auths: object) => {
    const content = new TextEncoder().encode(JSON.stringify({ auths }, null, '\t'));
    return { path: `/home/you/${path}`, type: 'file' as const, mode: 0o600, mtime: 0, content };
  };
  const auths = { 'localhost:5000': { auth: btoa('alice:s3cret') } };
  const files = [file('.docker/config.json', auths), file('ci/config.json', auths), file('old/config.json', {})];
  expect(loginFiles(files)).toEqual(['.docker/config.json', 'ci/config.json']);
});

import {
  chmodSync,
  existsSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { parse } from 'yaml';
import { expectPrivateFile, needsPosix } from '../../../base/lib/testing/posix.ts';
import { addContext, userKubeconfig, withContext } from './user-kubeconfig.ts';

const folder = mkdtempSync(join(tmpdir(), 'drydock-kubeconfig-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));
const context = { name: 'drydock', server: 'https://127.0.0.1:1', caBundle: 'CA', token: 'secret' };

const theirs = `apiVersion: v1
kind: Config
# the cluster at work
current-context: work
clusters:
  - name: work
    cluster: { server: https://work.example } # do not touch
contexts:
  - name: work
    context: { cluster: work, user: me }
users: []
`;

it('preserves existing entries, comments and the current context', () => {
  const text = withContext(theirs, context);
  const { clusters, contexts, users, 'current-context': current } = parse(text);
  expect(current).toBe('work');
  expect([clusters.length, contexts.length, users.length]).toEqual([2, 2, 1]);
  expect(clusters[1]).toEqual({
    name: 'drydock',
    cluster: { server: 'https://127.0.0.1:1', 'certificate-authority-data': 'Q0E=' },
  });
  for (const comment of ['# the cluster at work', '# do not touch']) expect(text).toContain(comment);
});

it('replaces its own context, and makes it current if none is', () => {
  const once = withContext('', context);
  const twice = withContext(once, { ...context, server: 'https://127.0.0.1:2' });
  expect(parse(twice)).toMatchObject({
    'current-context': 'drydock',
    clusters: [{ cluster: { server: 'https://127.0.0.1:2' } }],
  });
  expect(withContext('clusters: null\nusers:\n', context)).toContain('token: secret');
});

it('keeps the namespace and other fields that the user set, except those that conflict with the new credentials', () => {
  const edited = `clusters:
  - name: drydock
    cluster: { server: old, disable-compression: true, insecure-skip-tls-verify: true }
users:
  - name: drydock
    user: { token: old, as: jane, tokenFile: old }
contexts:
  - name: drydock
    context:
      cluster: drydock
      user: developer
      namespace: shop # exercise 3
`;
  const text = withContext(edited, context);
  const { clusters, users, contexts } = parse(text);
  expect([clusters[0].cluster, users[0].user, contexts[0].context]).toEqual([
    { server: context.server, 'certificate-authority-data': 'Q0E=', 'disable-compression': true },
    { token: 'secret', as: 'jane' },
    { cluster: 'drydock', user: 'developer', namespace: 'shop' },
  ]);
  expect(text).toContain('# exercise 3');
  expect(withContext(text, context)).toBe(text);
});

needsPosix('symlinks').test('is private, follows symlinks and respects the lock of kubectl', () => {
  const file = join(folder, 'new', 'config');
  addContext(file, context);
  expectPrivateFile(file);
  const link = join(folder, 'link');
  writeFileSync(join(folder, 'real'), theirs);
  chmodSync(join(folder, 'real'), 0o640);
  symlinkSync(join(folder, 'real'), link);
  addContext(link, context);
  expect(readFileSync(join(folder, 'real'), 'utf8')).toContain('name: drydock');
  expect(statSync(join(folder, 'real')).mode & 0o777).toBe(0o640);
  writeFileSync(`${file}.lock`, '');
  expect(() => addContext(file, context)).toThrow('EEXIST');
});

it('leaves the current context to the other files that kubectl reads', () => {
  const [first, second] = [join(folder, 'first'), join(folder, 'second')];
  writeFileSync(first, 'kind: Config\n');
  writeFileSync(second, theirs);
  addContext(first, context, { KUBECONFIG: [first, second].join(delimiter) });
  const { contexts, 'current-context': current } = parse(readFileSync(first, 'utf8'));
  expect([contexts.length, current]).toEqual([1, undefined]);
});

it.each(['a: [', '- 1', 'kind: Pod', 'just words'])('leaves %j alone', (text) => {
  const file = join(folder, 'other');
  writeFileSync(file, text);
  expect(() => addContext(file, context)).toThrow();
  expect(readFileSync(file, 'utf8')).toBe(text);
  expect(existsSync(`${file}.lock`)).toBe(false);
});

it('is located as kubectl does', () => {
  const existing = join(folder, 'there');
  writeFileSync(existing, theirs);
  const listed = (...files: string[]) => ({ KUBECONFIG: files.join(delimiter) });
  expect(userKubeconfig(listed('', '/a/b', existing, '/c'))).toBe(existing);
  expect(userKubeconfig(listed('', '/a/b', '/c'))).toBe('/c');
  expect(userKubeconfig({})).toMatch(/\.kube.config$/);
});

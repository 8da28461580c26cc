import { expect, test } from 'vitest';
import type { SandboxContent } from '../../cluster/storage/sandbox-file/sandbox-file.ts';
import { loginFiles, omissionsOf } from './contents.ts';

const sitting = { 'drydock/exam-sitting': '{"began":1,"tasks":["a"],"flagged":[]}' };
const results = { 'drydock/exam-results': '{}' };

test.each<[string, Partial<SandboxContent>, RegExp[]]>([
  ['a paper', { owner: 'exam/ckad/a', kept: { ...sitting, ...results } }, []],
  ['a paper, from a release that saved no owner', { kept: sitting }, [/^Exam results/, /cannot be marked/]],
  ['a paper that is not set up', { owner: 'exam/ckad/a', kept: results }, [/new cluster/]],
  ['a lesson', { owner: 'etcd-backup@1', kept: results }, [/new cluster/]],
])('says what is missing from the file of %s', (_, parts, expected) => {
  const omissions = omissionsOf({ now: 0, store: '', kept: {}, ...parts }, 'file');
  expect(omissions.filter((each) => /exam/i.test(each))).toEqual(expected.map((each) => expect.stringMatching(each)));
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

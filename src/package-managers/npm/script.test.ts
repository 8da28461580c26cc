// The image's npm script in this computer's shell: what a failure leaves of the project's files.

import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { skipIf } from '../../base/lib/testing/skip.ts';
import { controlOf, lib } from '../testing/npm-shortcut.ts';

const source = new URL('../../../images/containers/node/files/usr/bin/npm', import.meta.url);
/** It exits where it would load the real npm. */
const script = readFileSync(source, 'utf8')
  .replace(/\$\{0##\*\/\}/g, 'npm')
  .replace(/^_client=.*/m, '_client=client')
  .replaceAll('/usr/local', '..')
  .replace(/^\[ -d \$_npm \].*/m, 'exit 99');
const projectFiles = ['node_modules', 'package-lock.json', 'package.json'];
const edit = 'node_modules/lib/edit';

skipIf(process.platform !== 'linux' && 'needs Linux').describe('the npm script', () => {
  let work: string;
  const inProject = (path = '') => join(work, 'app', path);
  const read = (path: string) => readFileSync(inProject(path), 'utf8');
  const sh = (script: string) =>
    spawnSync('sh', ['-c', script], {
      cwd: inProject(),
      env: { PATH: process.env.PATH, HOME: work },
      encoding: 'utf8',
    });

  /** Runs the script once for its report, and again with the response. `faults` is shell code that runs first. */
  async function npm(command: string, faults = '') {
    const runWith = (client: string) => sh(`client() { ${client}; }\n${faults}\nset -- ${command}\n${script}`);
    runWith('cat > ../report; false');
    const body = readFileSync(join(work, 'report'), 'utf8');
    const response = await controlOf(lib).respond('/npm/resolve', { body });
    writeFileSync(join(work, 'response'), new Uint8Array(await response.arrayBuffer()));
    return runWith(`cat > /dev/null; cp ../response $_archive; printf ${response.headers.get('outcome')}:`);
  }

  beforeEach(async () => {
    work = mkdtempSync(join(tmpdir(), 'drydock-npm-'));
    mkdirSync(inProject());
    writeFileSync(inProject('package.json'), '{}');
    expect(await npm('install lib@1')).toMatchObject({ status: 0 });
    writeFileSync(inProject(edit), 'mine');
  });
  afterEach(() => rmSync(work, { recursive: true }));

  test('an interrupted update is undone', async () => {
    const before = read('package.json');
    const result = await npm('install lib@2', 'tar() { command tar "$@"; [ $1 != -xomf ] || kill -INT $$; }');
    expect(result.status).toBe(1);
    expect([read(edit), read('package.json')]).toEqual(['mine', before]);
    expect(readdirSync(inProject()).sort()).toEqual(projectFiles);
  });

  test('a backup that cannot be restored is kept', async () => {
    const result = await npm('install lib@2', 'tar() { case $1 in -xomf | -xf) return 1 ;; esac; command tar "$@"; }');
    expect(result).toMatchObject({ status: 1, stderr: expect.stringContaining('.npm-backup.tar') });
    expect(sh(`tar -xOf .npm-backup.tar ${edit}`).stdout).toBe('mine');
  });

  test('npm ci leaves no archive if it is interrupted while it deletes', async () => {
    const result = await npm('ci', 'rm() { command rm "$@"; [ "$2" != node_modules/lib ] || kill -INT $$; }');
    expect(result.status).toBe(1);
    expect(readdirSync(inProject()).sort()).toEqual(projectFiles);
  });
});

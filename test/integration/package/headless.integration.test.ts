// The headless package, installed in an empty project.

import { execFile } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { marked } from 'marked';
import { beforeAll, expect, test, vi } from 'vitest';
import { packHeadless } from '../../../scripts/lib/headless-package.mjs';
import { bin, npmInstall, root } from '../../../scripts/lib/run.mjs';
import { needsPosix } from '../../../src/base/lib/testing/posix.ts';
import { version } from '../../../src/base/lib/version.ts';
import { writeFiles } from '../../../src/cli/course/testing/workspace.ts';
import { exampleFiles, exampleToken } from '../../../src/experiments/explore/testing/manual-example.ts';
import { manifestText } from '../../../src/experiments/whatif/testing/files.ts';
import { deployment, service } from '../../../src/experiments/whatif/testing/scenarios.ts';
import { programsOf } from '../../course/assignments/programs.ts';

const timeout = 240_000;
vi.setConfig({ testTimeout: timeout });

let project = '';
let tarball = '';
const installed = (...path: string[]) => join(project, 'node_modules', 'drydock', ...path);

beforeAll(async () => {
  project = mkdtempSync(join(tmpdir(), 'drydock-project-'));
  tarball = await packHeadless(project);
  // The project's own dist/ must not pass for Drydock's page.
  writeFiles(project, { 'package.json': '{"type": "module"}', 'dist/index.html': '' });
  await npmInstall(project, '--offline', '--prefix', project, tarball);
  for (const name of ['vitest', '@kubernetes', '@types'])
    symlinkSync(join(root, 'node_modules', name), join(project, 'node_modules', name), 'junction');
  return () => rmSync(project, { recursive: true });
}, timeout);

/** Resolves once the program has ended by itself. */
function run(program: string, ...args: string[]) {
  return new Promise<{ code: number | null; stdout: string; stderr: string }>((resolve) => {
    const child = execFile(program, args, { cwd: project, timeout }, (_, stdout, stderr) =>
      resolve({ code: child.exitCode, stdout, stderr }),
    );
  });
}
const node = (...args: string[]) => run(process.execPath, ...args);
const drydock = (...args: string[]) => node(installed('cli', 'drydock.mjs'), ...args);

const tsc = (...args: string[]) => node(bin('tsc'), '--strict', '--noEmit', '--module', 'nodenext', ...args);

/** The code blocks of a page of the manual that are in one language. */
const codeBlocks = (page: string, language: string): string[] =>
  marked
    .lexer(readFileSync(join(root, 'docs', page), 'utf8'))
    .flatMap((token) => (token.type === 'code' && token.lang === language ? [token.text] : []));

test('it is under 5 MB, has its notices, and needs neither other packages nor corresponding source', () => {
  expect(basename(tarball)).toBe(`drydock-headless-${version}.tgz`);
  expect(statSync(tarball).size).toBeLessThan(5e6);
  expect(JSON.parse(readFileSync(installed('package.json'), 'utf8'))).not.toHaveProperty('dependencies');
  expect(readdirSync(installed())).toEqual(expect.arrayContaining(['LICENSE', 'NOTICE']));
  const notices = readFileSync(installed('cli', 'THIRD-PARTY-NOTICES.txt'), 'utf8');
  expect(notices).toContain('Fabrice Bellard');
  expect(notices).not.toMatch(/^Licence: .*GPL/m);
});

test.each([[[]], [['up']], [['doctor']], [['class']], [['check', '.']], [['export', 'site']]])(
  'drydock %j names the package that has the page',
  async (args) => {
    const { code, stderr } = await drydock(...args);
    expect(stderr).toContain(`needs the page, which the headless package leaves out. Install drydock-${version}.tgz`);
    expect(code).toBe(1);
  },
);

test('serve runs a command, here after starting an add-on', async () => {
  const script = "console.log(fs.readFileSync(process.env.KUBECONFIG, 'utf8')); process.exit(3)";
  const result = await drydock('serve', '--addons=gateway-api', '--', process.execPath, '--eval', script);
  expect(result).toMatchObject({ code: 3, stdout: expect.stringMatching(/^apiVersion: v1\n.*server: https:/s) });
});

test('whatif finds that one replica goes down', async () => {
  writeFiles(project, { 'app.yaml': manifestText([deployment('web'), service('web')]) });
  const { code, stdout, stderr } = await drydock('whatif', '-f', 'app.yaml', '--seeds=1', '--nodes=2', '-o', 'json');
  expect({ code, stderr }).toEqual({ code: 1, stderr: '' });
  expect(JSON.parse(stdout)).toMatchObject({ services: [{ name: 'web' }] });
});

test("explore finds the manual's failure, as a command and in the library", async () => {
  const program = `
import { explore } from 'drydock/cluster';
const report = await explore({ program: 'backup.ts', changes: [{ apply: 'config.yaml' }], faults: 1 });
console.log(report.failure?.token);`;
  writeFiles(project, { ...exampleFiles, 'search.ts': program });
  const command = await drydock('explore', 'backup.ts', '-f', 'config.yaml', '--faults=1', '--threads=1');
  expect(command).toMatchObject({ code: 1, stdout: expect.stringContaining(`--replay=${exampleToken}`) });
  expect(await tsc('--target', 'es2022', 'search.ts')).toMatchObject({ code: 0, stdout: '' });
  expect(await node('search.ts')).toEqual({ code: 0, stdout: `${exampleToken}\n`, stderr: '' });
});

needsPosix('symlinks').test("the manual's Gradescope autograder grades a submission", async () => {
  const autograder = join(project, 'autograder');
  const source = join(autograder, 'source');
  const [setup = '', runAutograder = ''] = codeBlocks('teaching/assignments.md', 'bash').map((script) =>
    script.replace('cd /autograder', `cd '${autograder}'`),
  );
  writeFiles(autograder, { 'submission/replicaset.ts': programsOf('replicaset', 'correct')[0]!.source });
  const nodeLink = join(project, 'node-release', 'bin', 'node');
  for (const folder of [source, join(autograder, 'results'), dirname(nodeLink)]) mkdirSync(folder, { recursive: true });
  symlinkSync(process.execPath, nodeLink);
  await run('tar', '-czf', join(source, 'node-v26-linux-x64.tar.gz'), 'node-release');
  symlinkSync(tarball, join(source, basename(tarball)));

  expect(await run('bash', '-c', setup)).toEqual({ code: 0, stdout: `${version}\n`, stderr: '' });
  const firstStageOnly = runAutograder.replace('--points', '--stage=reconcile --points');
  expect(await run('bash', '-c', firstStageOnly)).toMatchObject({ code: 0 });
  expect(JSON.parse(readFileSync(join(autograder, 'results', 'results.json'), 'utf8'))).toMatchObject({ score: 10 });
});

test("the manual's reference to the types of window.drydock compiles", async () => {
  const example = codeBlocks('reference/console.md', 'ts').find((code) => code.startsWith('/// <reference'));
  writeFiles(project, { 'page.ts': `${example}\nexport type { Cluster } from 'drydock';` });
  expect(await tsc('page.ts')).toMatchObject({ code: 0, stdout: '' });
});

const consumer = `
import { type ServedCluster, startCluster } from 'drydock/cluster';

const served: ServedCluster = await startCluster({ nodes: 1, addons: ['gateway-api'] });
const virtual = await startCluster({ time: 'virtual' });
// An open watch and a pending timer must not keep the process alive.
await served.fetch('/api/v1/pods?watch=true');
served.clock.after(3_600_000, () => {});
for (const cluster of [served, virtual]) {
  await cluster.kubectl('create deployment web --image=nginx');
  await cluster.settled();
  console.log((await cluster.kubectl('get deployment web -o jsonpath={.status.readyReplicas}')).stdout);
  await cluster.stop();
}
// @ts-expect-error: virtual time has no socket
export const url = () => virtual.url;
`;

test('a program that imports the library compiles, and exits by itself after stop()', async () => {
  writeFiles(project, { 'consumer.ts': consumer });
  expect(await tsc('--target', 'es2022', 'consumer.ts')).toMatchObject({ code: 0, stdout: '' });
  expect(await tsc('--lib', 'es2022', '--types', 'node', 'consumer.ts')).toMatchObject({ code: 0, stdout: '' });
  expect(await node('consumer.ts')).toEqual({ code: 0, stdout: '1\n1\n', stderr: '' });
});

test('CommonJS can require the library', async () => {
  const result = await node('--input-type=commonjs', '--print', "typeof require('drydock/cluster').startCluster");
  expect(result).toEqual({ code: 0, stdout: 'function\n', stderr: '' });
});

test("the manual's tests of a controller compile and pass", async () => {
  const fileName = /^\/\/ (?<name>\S+)/;
  const blocks = codeBlocks('learning/testing-controllers.md', 'ts');
  const files = Object.fromEntries(blocks.map((code) => [`manual/${fileName.exec(code)?.groups?.['name']}`, code]));
  writeFiles(project, files);
  const compiled = await tsc(
    '--allowImportingTsExtensions',
    '--skipLibCheck',
    '--types',
    'node',
    ...Object.keys(files),
  );
  expect(compiled).toMatchObject({ code: 0, stdout: '' });

  const { code, stdout, stderr } = await node(bin('vitest'), 'run', '--no-color', '--maxWorkers=1');
  expect(stdout, stderr).toMatch(/Tests +3 passed \(3\)/);
  expect(code, stdout + stderr).toBe(0);
});

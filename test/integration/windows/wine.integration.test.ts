// What a user does on Windows, from a fresh clone and an empty cache, and from the package. Later tests use what
// earlier ones built.

import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { AppsV1Api, KubeConfig, loadYaml, type V1Deployment } from '@kubernetes/client-node';
import { afterEach, beforeAll, describe, expect, test } from 'vitest';
import { sha256 } from '../../../scripts/build-node-image/context.mjs';
import { cloneWithChanges } from '../../../scripts/test/git.ts';
import { releaseOnly, skipIf } from '../../../src/base/lib/testing/skip.ts';
import { exampleCourse } from '../../../src/cli/course/example.ts';
import { courseOfPage } from '../../../src/cli/course/page-files.ts';
import { writeFiles } from '../../../src/cli/course/testing/workspace.ts';
import { programsOf } from '../../course/assignments/programs.ts';
import { packBuilt } from '../../support/pack.mjs';
import { hostPath, missingPrerequisite, Windows } from './wine.ts';

const timeout = 40 * 60_000;
const nodeManifest = 'dist/node/manifest.json';
const missing =
  releaseOnly ?? (existsSync(nodeManifest) ? missingPrerequisite() : 'the page is not built: npm run build');
let windows: Windows;

const read = (...path: string[]) => readFileSync(join(windows.home, ...path), 'utf8');

/** Runs a command that serves the page, and checks that it serves the same Linux node as this machine built. */
async function expectPage(folder: string, command: string[], ready: RegExp): Promise<void> {
  const output = await windows.start(folder, [...command, '--port=0', '--offline'], ready, timeout - 60_000);
  const get = (path = '') => fetch(new URL(path, /Drydock is at (\S+)/.exec(output)?.[1]));
  const script = await get(/<script type="module"[^>]* src="(.+?)"/.exec(await (await get()).text())?.[1]);
  expect(script.headers.get('content-type')).toContain('javascript');

  await expect.poll(async () => (await get('node/manifest.json')).status, { timeout: 300_000 }).toBe(200);
  const { version, preloaded, files } = await (await get('node/manifest.json')).json();
  expect(JSON.parse(readFileSync(nodeManifest, 'utf8'))).toMatchObject({ version, preloaded });
  expect(sha256(await (await get(`node/${files.state.name}`)).bytes())).toBe(files.state.sha256);
}

/** Runs a cluster, kills it, and checks that the next one has its objects. */
async function expectCluster(folder: string, command: string[]): Promise<void> {
  const start = async () => {
    const flags = ['--secure-port=0', '--hollow-nodes=1', '--data-dir=état 1', '--kubeconfig-out=clé 1'];
    const output = await windows.start(folder, [...command, ...flags], /get nodes/, 600_000);
    expect(output).toContain('kubectl --kubeconfig="clé 1" get nodes');
    const config = new KubeConfig();
    config.loadFromString(read(folder, 'clé 1'));
    return config.makeApiClient(AppsV1Api);
  };
  const target = { namespace: 'default', name: 'campus-web' };
  const first = await start();
  const body = loadYaml<V1Deployment>(exampleCourse('any')['campus-web/files/campus-web.yaml'] as string);
  const { metadata } = await first.createNamespacedDeployment({ ...target, body });
  await expect
    .poll(() => first.readNamespacedDeployment(target), { timeout: 300_000 })
    .toMatchObject({ status: { readyReplicas: 1 } });
  windows.stopPrograms();
  expect((await (await start()).readNamespacedDeployment(target)).metadata?.uid).toBe(metadata?.uid);
}

function testCommands(folder: string, drydock: string[]): void {
  const run = (args: string[], exitCode?: number) => windows.run(folder, [...drydock, ...args], exitCode);

  test('init and export publish a course, and update it', async () => {
    await run(['init', 'cours d’été']);
    for (const title of ['Première', 'Deuxième']) {
      const course = read(folder, 'cours d’été', 'course.yaml').replace(/^title: .*/m, `title: ${title}`);
      writeFiles(join(windows.home, folder), { 'cours d’été/course.yaml': course });
      await run(['export', 'site d’été', '--course=cours d’été', '--offline']);
      const html = read(folder, 'site d’été', 'index.html');
      expect(html).toContain(`<title>${title}</title>`);
      expect(read(folder, 'site d’été', courseOfPage(html)?.path as string)).toContain('Scaling the campus website');
    }
    expect(JSON.parse(read(folder, 'site d’été', 'node', 'manifest.json'))).toHaveProperty('files.state');
  });

  test('check runs a lesson’s shell commands and containers on Linux nodes', async () => {
    writeFiles(join(windows.home, folder, 'leçon 1'), {
      'lesson.md':
        '---\ntitle: T\nsummary: S\nminutes: 1\n---\n## Step\n- [ ] `done` Do it.\n  - check: http://web/ ~ nginx\n',
      'solution/steps.txt': 'sh kubectl run $(echo wed | sed s/d/b/) --image=nginx --port=80 --expose\r\nwait done\r\n',
    });
    expect(await run(['check', '--offline', 'leçon 1'])).toContain('passed (Linux nodes)');
  });

  test('grade fails the starter and passes a solution', async () => {
    await run(['starter', 'replicaset', 'devoirs notés']);
    writeFiles(join(windows.home, folder), {
      'devoirs notés/zoé.ts': programsOf('replicaset', 'correct')[0]?.source as string,
    });
    const table = await run(
      ['grade', '--assignment=replicaset', '--stage=reconcile', '--first-seed=1', 'devoirs notés'],
      2,
    );
    expect(table).toMatch(/^0\/1 .*replicaset\.ts/m);
    expect(table).toMatch(/^1\/1 .*zoé\.ts/m);
  });
}

skipIf(missing).describe('Windows’ Node.js under Wine', { timeout }, () => {
  beforeAll(() => {
    windows = new Windows();
    return () => windows.remove();
  }, timeout);
  afterEach(() => windows.stopPrograms());

  describe('a clone', () => {
    test('npm start installs, builds the page and images, and serves them', async () => {
      cloneWithChanges(join(windows.home, 'drydock'));
      await expectPage(
        'drydock',
        [...windows.npm, 'start', '--'],
        /^(?=.*Drydock is at)(?=.*image: ready)|build failed/s,
      );
      // The other images take too long. The first one shows that Debian's packages give the same bytes as here.
      const index = 'dist/images/index.json';
      const built = () => JSON.parse(read('drydock', index)).manifests;
      const { length } = built();
      await expect.poll(() => built().length, { timeout: 900_000, interval: 1000 }).toBeGreaterThan(length);
      expect(JSON.parse(readFileSync(index, 'utf8')).manifests).toEqual(expect.arrayContaining(built()));
    });
    test('the image build replaces a file that is open for a while', async () => {
      const script = `import { openSync } from 'node:fs';
        import { Worker } from 'node:worker_threads';
        import { writeAtomically } from './scripts/build-node-image/context.mjs';
        const close = "setTimeout(require('fs').closeSync, 2000, require('worker_threads').workerData)";
        new Worker(close, { eval: true, workerData: openSync('served.json') });
        writeAtomically('served.json', 'new');`;
      writeFiles(windows.home, { 'drydock/served.json': 'old', 'drydock/replace.mjs': script });
      await windows.run('drydock', ['node', 'replace.mjs']);
      expect(read('drydock', 'served.json')).toBe('new');
    });
    test('npm run serve stores its cluster', () => expectCluster('drydock', [...windows.npm, 'run', 'serve', '--']));
    testCommands('drydock', ['node', 'scripts\\drydock.mjs']);
  });

  describe('the package', () => {
    // Wine's cmd.exe cannot run the drydock.cmd that npm writes.
    const drydock = ['node', 'node_modules\\drydock\\cli\\drydock.mjs'];
    test('installs, and serves the page', async () => {
      const tarball = await packBuilt(join(windows.home, 'packing'));
      writeFiles(windows.home, { 'installed/package.json': '{}' });
      await windows.run('installed', [...windows.npm, 'install', '--offline', hostPath(tarball)]);
      await expectPage('installed', drydock, /Drydock is at/);
    });
    test('serve stores its cluster', () => expectCluster('installed', [...drydock, 'serve']));
    testCommands('installed', drydock);
  });
});

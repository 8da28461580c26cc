// What `drydock serve --nodes` creates, keeps and removes on its engine, however it ends.

import { existsSync } from 'node:fs';
import { afterAll, afterEach, beforeAll, beforeEach, expect, test } from 'vitest';
import { skipIf } from '../../../src/base/lib/testing/skip.ts';
import { startTestEngine, type TestEngine } from '../../../src/nodes/docker/testing/engine.ts';
import { missing } from './kubectl.ts';
import { busybox, containerNames, ServeProcess } from './serve-process.ts';

const claim = {
  apiVersion: 'v1',
  kind: 'PersistentVolumeClaim',
  metadata: { name: 'data' },
  spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } },
};
const db = {
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name: 'db' },
  spec: {
    nodeSelector: { 'kubernetes.io/hostname': 'node-1' },
    terminationGracePeriodSeconds: 0,
    volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }],
    containers: [
      busybox('echo started >>/data/log; exec sleep 3600', {
        volumeMounts: [{ name: 'data', mountPath: '/data' }],
        ports: [{ containerPort: 80, hostPort: 8080 }],
      }),
    ],
  },
};

skipIf(missing).describe('the lifecycle of serve --nodes', { timeout: 300_000 }, () => {
  let engine: TestEngine;
  let server: ServeProcess;

  beforeAll(async () => {
    engine = await startTestEngine();
  }, 240_000);
  afterAll(() => engine?.stop(), 120_000);
  beforeEach(() => {
    server = new ServeProcess();
    server.env['DOCKER_HOST'] = `unix://${engine.socketPath}`;
  });
  afterEach(() => server.dispose());

  /** Everything on the engine that it did not start with. */
  async function resources(): Promise<string[]> {
    const { docker } = engine;
    const networks = await docker.json<{ Name: string }[]>('GET', '/networks');
    const { Volumes } = await docker.json<{ Volumes: { Name: string }[] | null }>('GET', '/volumes');
    const images = await docker.json<{ Id: string; RepoTags: string[] | null }[]>('GET', '/images/json');
    const all = [
      ...(await containerNames(engine)).map((name) => `container ${name}`),
      ...networks.map(({ Name }) => `network ${Name}`),
      ...(Volumes ?? []).map(({ Name }) => `volume ${Name}`),
      ...images.map(({ Id, RepoTags }) => `image ${RepoTags?.[0] ?? Id}`),
    ];
    return all.filter((each) => !/^(network (bridge|host|none)|image busybox:latest)$/.test(each));
  }

  async function runDb(): Promise<void> {
    await server.apply(claim, db);
    await server.eventually(['exec', 'db', '--', 'cat', '/data/log'], /^started\n$/);
  }

  test('a dry run prints the plan and creates nothing', async () => {
    const { status, stdout } = server.drydock('serve', '--nodes=2', '--dry-run', `--data-dir=${server.dataDir}`);
    expect(stdout).toMatch(/^Engine: Docker .*^node-1: .*"10\.244\.1\.0\/24".*^node-2: .*"10\.244\.2\.0\/24"/ms);
    expect(status).toBe(0);
    expect(await resources()).toEqual([]);
    expect(existsSync(server.dataDir)).toBe(false);
  });

  test('a second cluster is refused, and the first removes everything when it ends', async () => {
    await server.start('--nodes=2');
    await runDb();
    const second = server.drydock('serve', '--nodes=1', '--secure-port=0', `--data-dir=${server.dataDir}`);
    expect(second.stderr).toMatch(/^drydock: another "drydock up" or "drydock serve" is using the engine/);
    expect(second.status).toBe(1);
    expect(existsSync(server.dataDir)).toBe(false);
    expect(await server.kubectl(['exec', 'db', '--', 'cat', '/data/log'])).toBe('started\n');
    expect(await resources()).toContainEqual(expect.stringMatching(/^volume drydock-ephemeral-volume-/));
    expect(await server.end('SIGINT')).toBe(0);
    expect(await resources()).toEqual([]);
    expect(existsSync(server.kubeconfig)).toBe(false);
  });

  test.each(['image', 'network', 'container'])('Ctrl-C after the first %s is created leaves nothing', async (kind) => {
    server.start('--nodes=3').catch(() => {});
    const hasKind = async () => (await resources()).some((each) => each.startsWith(kind));
    await expect.poll(hasKind, { timeout: 100_000, interval: 5 }).toBe(true);
    expect(await server.end('SIGINT')).toBe(0);
    expect(await resources()).toEqual([]);
  });

  test('a start removes what a crash has left, also of nodes that it does not have', async () => {
    await server.start('--nodes=2');
    await runDb();
    await server.end('SIGKILL');
    await server.start('--nodes=1');
    expect(server.stdout).toContain('What an earlier run left of node-1, node-2 is removed first.');
    expect((await resources()).filter((each) => /node-2|_db_|ephemeral-volume|-port-/.test(each))).toEqual([]);
    expect(await server.end('SIGHUP')).toBe(0);
    expect(await resources()).toEqual([]);
  });

  test('the default classes exist when it is ready, and it restarts without a deleted one', async () => {
    const dataDir = `--data-dir=${server.dataDir}`;
    const getClasses = ['get', 'storageclass/standard', 'ingressclass/nginx', '--ignore-not-found', '-o', 'name'];
    await server.start('--nodes=1', dataDir);
    expect(await server.kubectl(getClasses)).toMatch(/standard\n.*nginx\n$/);
    await server.kubectl(['delete', 'storageclass', 'standard']);
    await server.end('SIGTERM');

    await server.start('--nodes=1', dataDir);
    expect(await server.kubectl(getClasses)).not.toContain('standard');
    await server.end('SIGTERM');
    expect(server.drydock('down', dataDir, '--volumes').status).toBe(0);
  });

  test('a start that fails leaves nothing', async () => {
    const { status, stderr } = server.drydock(
      'serve',
      '--nodes=2',
      '--secure-port=0',
      `--kubeconfig-out=${server.home}`,
    );
    expect(stderr).toContain('EISDIR');
    expect(status).toBe(1);
    expect(await resources()).toEqual([]);
  });

  test('with --data-dir, pods and data persist until drydock down', async () => {
    const dataDir = `--data-dir=${server.dataDir}`;
    const readLog = ['exec', 'db', '--', 'cat', '/data/log'];
    await server.start('--nodes=2', dataDir);
    await runDb();
    expect(server.drydock('down', dataDir).stderr).toContain('is in use by another process');
    expect(await server.end('SIGTERM')).toBe(0);
    expect(server.stdout).toContain(`drydock down ${dataDir}`);
    expect(server.drydock('serve', '--nodes=2', '--secure-port=0').stderr).toContain('another Drydock cluster');

    await server.start('--nodes=1', dataDir);
    await server.eventually(readLog, /^started\n$/);
    expect(await server.kubectl(['get', 'nodes', '-o', 'name'])).toBe('node/node-1\n');
    expect((await resources()).filter((each) => each.includes('node-2'))).toEqual([]);
    await server.end('SIGTERM');

    expect(server.drydock('down', dataDir).status).toBe(0);
    expect((await resources()).filter((each) => !each.startsWith('volume'))).toEqual([]);
    await server.start('--nodes=1', dataDir);
    await server.eventually(readLog, /^started\nstarted\n$/);
    await server.end('SIGTERM');

    expect(server.drydock('down', dataDir, '--volumes').status).toBe(0);
    expect(await resources()).toEqual([]);
  });
});

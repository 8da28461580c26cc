// `drydock up` and `drydock down` on a real engine, without a browser or kubectl. test/conformance/docker/up-lifecycle.test.ts
// covers restarts, and test/e2e/docker-up.spec.ts the page.

import { once } from 'node:events';
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach, expect, onTestFinished, test } from 'vitest';
import { expectPrivateFile } from '../base/lib/testing/posix.ts';
import { skipIf } from '../base/lib/testing/skip.ts';
import { clusterLabel, kindLabel } from '../nodes/docker/client/labels.ts';
import { noEngine, startTestEngine, type TestEngine } from '../nodes/docker/testing/engine.ts';
import { clusterLabelOf } from './bridge/up/state.ts';
import { contentsOf, finished, siteWithoutPage, type TestUser, testUser } from './bridge/up/testing/up-command.ts';

const patiently = { timeout: 90_000, interval: 200 };

skipIf(noEngine).describe('drydock up and down', { timeout: 240_000 }, () => {
  let site: string;
  let engine: TestEngine;
  let emptyEngine: string[];
  let user: TestUser;

  beforeAll(async () => {
    site = siteWithoutPage();
    engine = await startTestEngine();
    emptyEngine = await contentsOf(engine.docker);
  }, 120_000);
  afterAll(async () => {
    await engine?.stop();
    rmSync(site, { recursive: true, force: true });
  }, 60_000);
  beforeEach(() => {
    user = testUser(engine.socketPath, site);
  });
  afterEach(() => user.close());

  const added = async () => (await contentsOf(engine.docker)).filter((name) => !emptyEngine.includes(name));

  async function expectNothingLeft(): Promise<void> {
    expect(await added()).toEqual([]);
    expect(existsSync(user.files.directory) ? readdirSync(user.files.directory) : []).toEqual([]);
  }

  async function expectRefusal(message: string, ...flags: string[]): Promise<void> {
    expect(await finished(user.up(...flags))).toEqual({ code: 1, output: expect.stringContaining(message) });
  }

  /** Resolves with the output. */
  async function startNodes(...flags: string[]): Promise<string> {
    const { code, output } = await finished(user.up('--port=0', '--nodes=1', ...flags));
    expect({ code, output }).toEqual({ code: 0, output: expect.stringContaining('1 node is Ready') });
    // The self-test is removed after that.
    await expect.poll(async () => (await added()).join(), patiently).not.toMatch(/self-test|pvc-|service-port/);
    return output;
  }

  /** Leaves a node and a data volume on the engine. Returns the cluster's ID. */
  async function crashedCluster(...flags: string[]): Promise<string> {
    await startNodes(...flags);
    process.kill(user.files.readRunning()?.pid as number, 'SIGKILL');
    const id = user.files.readCluster()?.id as string;
    const Labels = { [kindLabel]: 'data', [clusterLabel]: clusterLabelOf(id) };
    await engine.docker.json('POST', '/volumes/create', { body: { Name: 'data', Labels } });
    return id;
  }

  test('a dry run lists what would be created', async () => {
    const { output } = await finished(user.up('--dry-run', '--nodes=3'));
    expect(output).toContain('create node-3: a container, a volume and a network (10.244.3.0/24)');
    await expectNothingLeft();
  });

  test('a stopped engine, a port in use and an overlapping subnet are refused', async () => {
    const missing = join(site, 'docker.sock');
    await expectRefusal(missing, `--docker=${missing}`);

    const listener = createServer().listen(0, '127.0.0.1');
    onTestFinished(() => void listener.close());
    await once(listener, 'listening');
    const { port } = listener.address() as AddressInfo;
    await expectRefusal(`port ${port} is in use`, `--port=${port}`);
    await expectRefusal(`port ${port} of --publish=${port}:80 is in use`, `--publish=${port}:80`);

    const body = { Name: 'shop', IPAM: { Config: [{ Subnet: '10.244.2.0/24' }] } };
    await engine.docker.json('POST', '/networks/create', { body });
    await expectRefusal('the Docker network "shop" (10.244.2.0/24) overlaps');
    await engine.docker.json('DELETE', '/networks/shop');
    await expectNothingLeft();
  });

  test('a full disk is reported', async () => {
    mkdirSync(user.files.directory, { recursive: true });
    symlinkSync('/dev/full', `${user.files.keys}.new`);
    await expectRefusal('is full: free some space', '--port=0');
    await expectNothingLeft();
  });

  test('Ctrl-C during the first start leaves nothing', async () => {
    const original = '# mine\napiVersion: v1\nkind: Config\nclusters: []\nusers: []\ncontexts: []\n';
    writeFileSync(user.userKubeconfig, original);
    const up = user.up('--port=0', '--update-kubeconfig');
    await expect.poll(() => user.files.readRunning()?.context, { ...patiently, interval: 10 }).toBeDefined();
    expect(await up.interrupt()).toBe(130);
    expect(readFileSync(user.userKubeconfig, 'utf8')).toBe(original);
    await expectNothingLeft();
  });

  test('a second up prints the link, and restarts the control plane only for other settings', async () => {
    user.env.DOCKER_HOST = `unix://${join(site, 'other.sock')}`;
    const first = await startNodes(`--docker=${engine.socketPath}`);
    expect(first).toContain(`export KUBECONFIG='${user.files.kubeconfig}'`);
    expectPrivateFile(user.files.kubeconfig);
    const { pid, link = '' } = user.files.readRunning()!;
    const usedPort = user.files.readRunning()?.context?.server.split(':').at(-1);
    await expectRefusal(`port ${usedPort} is in use`, `--port=${usedPort}`);
    const again = await startNodes();
    expect(again).toContain(`already running, in process ${pid}`);
    expect(again).toContain(link);

    expect(await startNodes('--update-kubeconfig')).toContain('Restarting the control plane');
    expect(readFileSync(user.userKubeconfig, 'utf8')).toContain('drydock-up');
    expect(await startNodes()).toContain('already running');
    await startNodes('--update-kubeconfig=false');
    expect(readFileSync(user.userKubeconfig, 'utf8')).not.toContain('drydock-up');
    await user.down('--volumes');
    await expectNothingLeft();
  });

  test('--foreground runs until down stops it', async () => {
    const up = user.up('--port=0', '--nodes=1', '--foreground');
    await expect.poll(up.output, patiently).toContain('1 node is Ready');
    expect(await startNodes()).toContain('already running');
    await expectRefusal('the cluster runs in the foreground', '--nodes=2');
    expect((await user.down('--volumes')).code).toBe(0);
    expect(await finished(up)).toEqual({ code: 0, output: expect.stringContaining('Stopped by drydock down') });
    await expectNothingLeft();
  });

  test("down keeps the data, and touches no other user's cluster", async () => {
    await crashedCluster('--update-kubeconfig');
    const before = await added();
    const other = testUser(engine.socketPath, site);
    onTestFinished(other.close);
    expect((await finished(other.up())).output).toContain('belongs to another Drydock cluster');
    expect(await other.down('--volumes')).toEqual({ code: 0, output: 'Nothing to remove.\n' });
    // The engine may still have been creating a container for the killed process.
    expect(await added()).toEqual(expect.arrayContaining(before));

    expect((await user.down()).output).toContain('and 1 data volume for the next drydock up');
    expect(await added()).toEqual(['volume data']);
    expect(readFileSync(user.userKubeconfig, 'utf8')).not.toContain('drydock');
    expect(await user.down()).toEqual({ code: 0, output: expect.stringContaining('Nothing to remove') });
    await user.down('--volumes');
    await expectNothingLeft();
  });

  test('without the state file, up and down find the cluster by its labels', async () => {
    const id = await crashedCluster();
    rmSync(user.files.directory, { recursive: true });
    expect(await startNodes()).toContain(`?cluster=docker-${id}`);
    await user.down('--volumes');
    await expectNothingLeft();
  });

  test('the state file of a newer release is left alone', async () => {
    mkdirSync(user.files.directory, { recursive: true });
    writeFileSync(user.files.cluster, '{"format":3}');
    await expectRefusal('from a newer release');
    expect((await user.down('--volumes')).code).toBe(1);
    expect(readFileSync(user.files.cluster, 'utf8')).toBe('{"format":3}');
  });
});

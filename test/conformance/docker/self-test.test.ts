// The self-test of `drydock up`, and `drydock doctor`, on a real engine. The tests build on each other.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { text } from 'node:stream/consumers';
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest';
import { skipIf } from '../../../src/base/lib/testing/skip.ts';
import { contentsOf, finished, type TestUser, testUser } from '../../../src/cli/bridge/up/testing/up-command.ts';
import { clusterLabel, labelsOf } from '../../../src/nodes/docker/client/labels.ts';
import { startTestEngine, type TestEngine } from '../../../src/nodes/docker/testing/engine.ts';
import { startEngineProxy } from '../../../src/nodes/docker/testing/engine-proxy.ts';
import { KubectlClient, missing, patiently } from './kubectl.ts';

const brokenWebhook = {
  apiVersion: 'admissionregistration.k8s.io/v1',
  kind: 'ValidatingWebhookConfiguration',
  metadata: { name: 'broken' },
  webhooks: [
    {
      name: 'broken.example.com',
      admissionReviewVersions: ['v1'],
      sideEffects: 'None',
      clientConfig: { service: { namespace: 'default', name: 'missing' } },
      rules: [{ apiGroups: [''], apiVersions: ['v1'], operations: ['CREATE'], resources: ['pods'] }],
    },
  ],
};

skipIf(missing).describe('the self-test', { timeout: 400_000 }, () => {
  let site: string;
  let engine: TestEngine;
  let user: TestUser;
  const { ok, apply, eventually } = new (class extends KubectlClient {
    protected kubectlEnv = () => ({ ...user.env, KUBECONFIG: user.files.kubeconfig });
  })();

  beforeAll(async () => {
    site = mkdtempSync(join(tmpdir(), 'drydock-site-'));
    writeFileSync(join(site, 'index.html'), 'page');
    symlinkSync(resolve('public/images'), join(site, 'images'));
    engine = await startTestEngine();
    user = testUser(engine.socketPath, site);
  }, 120_000);
  afterAll(async () => {
    user?.close();
    await engine?.stop();
    rmSync(site, { recursive: true, force: true });
  }, 120_000);

  /** `prefix` is a command that runs it. */
  function startDoctor(flags: string[] = [], prefix: string[] = []) {
    const [program = '', ...args] = [...prefix, process.execPath, resolve('scripts/drydock.mjs'), 'doctor', ...flags];
    const child = spawn(program, args, { env: user.env, stdio: ['ignore', 'pipe', 'inherit'] });
    const ended = Promise.all([text(child.stdout), once(child, 'close')]).then(([output, [code]]) => ({
      output,
      code,
    }));
    return { child, ended };
  }
  const contents = () => contentsOf(engine.docker);
  const untilEngineHas = (name: RegExp) =>
    vi.waitFor(async () => expect((await contents()).join('\n')).toMatch(name), { ...patiently, interval: 20 });
  const untilNoTestIsLeft = async () => {
    await eventually('get namespaces,pv,pods,services -A -o name', /^(?!.*(self-test|persistentvolume))/s);
    await expect.poll(async () => (await contents()).join(), patiently).not.toMatch(/self-test|pvc-|service-port/);
  };
  function killUp() {
    process.kill(user.files.readRunning()?.pid as number, 'SIGKILL');
  }

  test('doctor says why there is no engine, without the home directory', async () => {
    const { output, code } = await startDoctor([`--docker=${join(user.env.HOME, 'docker.sock')}`]).ended;
    expect(output).toMatch(/^Drydock: \d.*\nNode.js: v/);
    expect(output).toContain('Docker engine: failed: cannot reach the Docker engine at unix:///HOME/docker.sock');
    expect(code).toBe(1);
  });

  test('doctor passes on a temporary cluster, and removes what a killed one has left', async () => {
    const before = await contents();
    const killed = startDoctor();
    await untilEngineHas(/container k8s_POD_self-test/);
    killed.child.kill('SIGKILL');
    await killed.ended;

    const { output, code } = await startDoctor([], ['nsenter', ...engine.enter.filter((flag) => flag !== '--mount')])
      .ended;
    expect(output).toContain(
      'Pod: passed\nVolume: passed\nService: passed\nDNS lookup: passed\nPublished port: passed',
    );
    expect(code).toBe(0);
    expect(await contents()).toEqual(before);
  });

  test("doctor tests the engine that was named for a stopped cluster, and reports a Mac's moved ports", async () => {
    const proxy = await startEngineProxy(engine.socketPath, async ({ body }) =>
      body.includes('"HostPort":"1023"') ? { status: 500, message: 'bind: permission denied' } : undefined,
    );
    onTestFinished(proxy.stop);
    const { socketPath } = proxy;
    user.files.writeCluster({ id: user.files.newClusterId(), socketPath, isEngineNamed: true, port: 4173 });
    onTestFinished(() => rmSync(user.files.directory, { recursive: true }));
    const { output, code } = await startDoctor().ended;
    expect(output).toContain(`Socket: ${socketPath}`);
    expect(output).toMatch(/Ports below 1024: warning.*\n {2}localhost:20080 instead of port 80/);
    expect(code).toBe(0);
  });

  test("up warns about a port in the engine's own network namespace, and cleans up", async () => {
    const { output, code } = await finished(user.up('--port=0'));
    expect(output).toContain('Self-test passed: Pod, Volume, Service, DNS lookup.');
    expect(output).toMatch(/Published port: warning, .* does not respond at 127.0.0.1 on this computer/);
    expect(code).toBe(0);
    await untilNoTestIsLeft();
  });

  test('doctor tests the running cluster, whatever its cordons, taints and classes', async () => {
    await ok('cordon node-1 node-2');
    await ok('taint nodes --all course=1:NoSchedule');
    await ok('delete storageclass standard');
    const leftover = { ...labelsOf('doctor-1', 'node'), [clusterLabel]: 'doctor' };
    await engine.docker.json('POST', '/volumes/create', { body: { Name: 'drydock-doctor-1', Labels: leftover } });
    const { output, code } = await startDoctor().ended;
    expect(output).toContain('Cluster: the running one, with 2 nodes\nPod: passed\nVolume: unverified');
    expect(code).toBe(2);
    expect((await contents()).join(), 'what a killed run has left').not.toContain('doctor');
    await untilNoTestIsLeft();
  });

  test('doctor leaves a stopped cluster alone', async () => {
    const killed = startDoctor();
    await untilEngineHas(/container k8s_self-test/);
    killed.child.kill('SIGKILL');
    await apply(brokenWebhook);
    killUp();
    const ids = async () => (await engine.docker.json<{ Id: string }[]>('GET', '/containers/json')).map(({ Id }) => Id);
    const nodes = async () => (await contents()).filter((name) => /drydock-node-\d$/.test(name));
    const [idsBefore, nodesBefore] = [await ids(), await nodes()];
    const { output, code } = await startDoctor().ended;
    expect({ output, code }).toEqual({ output: expect.stringContaining('a temporary one\nPod: passed'), code: 0 });
    expect(await ids()).toEqual(expect.arrayContaining(idsBefore));
    expect(await nodes()).toEqual(nodesBefore);
    expect((await contents()).join()).not.toContain('doctor');
  });

  test('up resumes despite a broken webhook, and removes what a killed test has left', async () => {
    const { output, code } = await finished(user.up());
    expect(output).toMatch(/Pod: unverified, .*\n.*admission webhooks/);
    expect(code).toBe(0);
    await untilNoTestIsLeft();
  });
});

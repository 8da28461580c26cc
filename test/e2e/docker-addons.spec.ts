// Hosted containers in a cluster from `drydock up`, whose programs run in its process.

import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { finished, type TestUser, testUser } from '../../src/cli/bridge/up/testing/up-command.ts';
import { findKubectl } from '../../src/kubernetes/api/testing/real-kubectl.ts';
import { noEngine, startTestEngine, type TestEngine } from '../../src/nodes/docker/testing/engine.ts';
import { patiently } from './drydock.ts';
import { test } from './fixtures.ts';

test.describe.configure({ mode: 'serial', timeout: 400_000 });
const found = findKubectl();
test.skip(noEngine !== undefined, noEngine);
test.skip(found.missing !== undefined, found.missing);
const expect = patiently.configure({ timeout: 180_000 });

let engine: TestEngine;
let user: TestUser;

/** Resolves with the output, also if the command fails. */
function run(file: string, args: string[]): Promise<string> {
  const env = { ...user.env, KUBECONFIG: user.files.kubeconfig };
  return promisify(execFile)(file, args, { env, timeout: 60_000 }).then(
    ({ stdout }) => stdout,
    ({ stderr }) => stderr,
  );
}

const kubectl = (line: string) => run(found.path ?? '', line.split(' '));
const fromLoopback = () =>
  run('nsenter', [...engine.enter, 'busybox', 'wget', '-Y', 'off', '-qO-', 'http://127.0.0.1/']);
const fromPod = () => kubectl('exec client -- timeout 10 wget -qO- hello');

test.beforeAll(async () => {
  test.setTimeout(400_000);
  engine = await startTestEngine();
  user = testUser(engine.socketPath, process.env['E2E_DIST'] ?? 'dist');
  expect((await finished(user.up('--port=0'))).output).toContain('2 nodes are Ready');
});
test.afterAll(async () => {
  test.setTimeout(400_000);
  user?.close();
  await engine?.stop();
});

test('a sample is reachable by its Service name, and through an Ingress on the loopback', async () => {
  await kubectl('create deployment hello --image=ghcr.io/knative/helloworld-go');
  await kubectl('expose deployment hello --port=80 --target-port=8080');
  // An Ingress that is created before the default class gets none.
  await expect.poll(() => kubectl('get ingressclass -o name')).toContain('/nginx');
  await kubectl('create ingress hello --rule=/*=hello:80');
  await kubectl('run client --image=busybox --image-pull-policy=IfNotPresent -- sleep 9999');
  await expect.poll(fromPod).toBe('Hello World!\n');
  await expect.poll(fromLoopback).toBe('Hello World!\n');
});

test("pods resolve the engine's names", async () => {
  // The engine's DNS server knows each node's container on that node's network.
  const node = await kubectl('get pods -n kube-system -l k8s-app=kube-dns -o jsonpath={.items[0].spec.nodeName}');
  await expect.poll(() => kubectl(`exec client -- nslookup -type=a drydock-${node}.`)).toMatch(/Address: 10\.244\./);
});

test('after a crash, the programs serve again in the same containers', async () => {
  const containers = () => kubectl('get pods -A -o jsonpath={..containerID}');
  const before = await containers();
  process.kill(user.files.readRunning()!.pid, 'SIGKILL');
  expect((await finished(user.up())).code).toBe(0);
  await expect.poll(fromPod).toBe('Hello World!\n');
  await expect.poll(fromLoopback).toBe('Hello World!\n');
  expect(await containers()).toBe(before);
});

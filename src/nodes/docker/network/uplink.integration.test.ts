// Traffic between pods and the engine's computer or its LAN. It crosses the engine's firewall rules, which differ
// between versions, and the engine does not know the pods' addresses.

import { type ChildProcess, execFile, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { ScaledClock } from '../../../base/env/scaled-clock.ts';
import { skipIf } from '../../../base/lib/testing/skip.ts';
import { exampleContainer, exampleSandbox } from '../../../kubernetes/cri/testing/conformance-examples.ts';
import { createDockerNode, type DockerNode } from '../index.ts';
import { noEngine, startTestEngine, type TestEngine } from '../testing/engine.ts';

const [computerIp, neighbourIp] = ['192.0.2.1', '192.0.2.2'];
const network = { nodeIp: '172.18.0.3', podCidr: '10.244.1.0/24', clusterCidr: '10.244.0.0/16', routes: [] };
const greeter = (name: string) => `nc -ll -p 80 -e echo ${name}`;
/** Prints the server's greeting, or nothing. */
const greeting = (ip: string, port: number) => `sleep 1 | timeout 3 nc ${ip} ${port} 2>/dev/null || true`;

async function runIn(pid: unknown, script: string): Promise<string> {
  return (await promisify(execFile)('nsenter', [`--net=/proc/${pid}/ns/net`, 'busybox', 'sh', '-c', script])).stdout;
}

skipIf(noEngine).describe("a Docker node's uplink", { timeout: 120_000 }, () => {
  let engine: TestEngine;
  let node: DockerNode;
  /** Another computer on the LAN, which has no route to the pods. */
  let neighbour: ChildProcess;
  let pod: { containerId: string; ip: string };
  const onComputer = (script: string) => runIn(engine.enter[1], script);

  beforeAll(async () => {
    engine = await startTestEngine();
    const script = `echo ready; exec busybox ${greeter('neighbour')}`;
    const started = spawn('unshare', ['--net', 'sh', '-c', script]);
    neighbour = started;
    await once(started.stdout, 'data');
    const peer = ['peer', 'name', 'lan', 'netns', String(neighbour.pid)];
    execFileSync('ip', ['link', 'add', 'lan', 'netns', String(engine.enter[1]), 'type', 'veth', ...peer]);
    await onComputer(`ip address add ${computerIp}/24 dev lan; ip link set lan up`);
    await runIn(neighbour.pid, `ip address add ${neighbourIp}/24 dev lan; ip link set lan up`);

    const options = { socketPath: engine.socketPath, nodeName: 'node-1', settings: { publish: {} } };
    node = createDockerNode(new ScaledClock(), { ...options, onFrames: () => {} });
    await node.os.configureNetwork({ ...network, nodeName: 'node-1' });
    const portMappings = [{ protocol: 'TCP' as const, containerPort: 80, hostPort: 8080 }];
    const sandbox = await node.runtime.runPodSandbox(exampleSandbox(1, { portMappings }));
    const container = exampleContainer('busybox', ['sh', '-c', greeter('pod')]);
    const containerId = await node.runtime.createContainer(sandbox, container);
    await node.runtime.startContainer(containerId);
    pod = { containerId, ip: (await node.runtime.listPodSandboxes())[0]?.ip ?? '' };
  }, 120_000);
  afterAll(async () => {
    neighbour?.kill();
    await node?.clear();
    await engine?.stop();
  }, 60_000);

  test('a pod reaches the LAN, masqueraded', async () => {
    const { stdout } = await node.runtime.execSync(pod.containerId, ['sh', '-c', greeting(neighbourIp, 80)], 30);
    expect(new TextDecoder().decode(stdout)).toBe('neighbour\n');
  });

  test('the computer reaches a pod at its IP address', async () => {
    await expect.poll(() => onComputer(greeting(pod.ip, 80)), { timeout: 20_000 }).toBe('pod\n');
  });

  test("a hostPort and a Service's port are published on the loopback only", async () => {
    const ofService = { protocol: 'TCP' as const, ip: pod.ip, port: 80 };
    const hostPort = { ...ofService, port: 8080, containerPort: 80 };
    expect(await node.control.publishPorts([hostPort, ofService])).toEqual([
      { ...hostPort, localPort: 8080 },
      { ...ofService, localPort: 80 },
    ]);
    for (const port of [8080, 80]) {
      await expect.poll(() => onComputer(greeting('127.0.0.1', port)), { timeout: 20_000 }).toBe('pod\n');
      expect(await runIn(neighbour.pid, greeting(computerIp, port))).toBe('');
    }
  });

  test('a port that another program or container has is reported', async () => {
    const { docker } = engine;
    const HostConfig = { PortBindings: { '80/tcp': [{ HostPort: '81' }] } };
    const body = { Image: 'busybox', Cmd: ['sleep', '1000'], ExposedPorts: { '80/tcp': {} }, HostConfig };
    const { Id } = await docker.json<{ Id: string }>('POST', '/containers/create', { body });
    await docker.json('POST', `/containers/${Id}/start`);
    const program = spawn('nsenter', [...engine.enter, 'busybox', 'nc', '-ll', '-p', '82', '-e', 'echo', 'program']);
    try {
      await expect.poll(() => onComputer(greeting('127.0.0.1', 82)), { timeout: 20_000 }).toBe('program\n');
      const results = await node.control.publishPorts([81, 82].map((port) => ({ protocol: 'TCP', ip: pod.ip, port })));
      expect(results?.map(({ error }) => error)).toEqual([
        expect.stringContaining('127.0.0.1:81 is already in use by the container '),
        '127.0.0.1:82 is already in use',
      ]);
    } finally {
      program.kill();
      await docker.json('DELETE', `/containers/${Id}`, { query: { force: true } });
    }
  });
});

// Docker host behaviour beyond the conformance suite: container ownership and kubelet restarts.

import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { ScaledClock } from '../../base/env/scaled-clock.ts';
import { skipIf } from '../../base/lib/testing/skip.ts';
import type { ContainerRuntime } from '../../kubernetes/cri/runtime.ts';
import { exampleContainer, exampleSandbox } from '../../kubernetes/cri/testing/conformance-examples.ts';
import { DockerClient } from './client/client.ts';
import { createDockerNode } from './index.ts';
import { noEngine, startTestEngine, type TestEngine } from './testing/engine.ts';

const network = { nodeIp: '10.244.1.2', podCidr: '10.244.1.0/24', clusterCidr: '10.244.0.0/16', routes: [] };

async function textOf(runtime: ContainerRuntime, id: string): Promise<string> {
  let text = '';
  for await (const { content } of runtime.logs(id, {})) text += new TextDecoder().decode(content);
  return text;
}

test('reports why a socket is unreachable', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'drydock-socket-'));
  try {
    const version = (path: string) => new DockerClient(join(directory, path)).json('GET', '/version');
    await expect(version('none.sock')).rejects.toMatchObject({
      reason: 'Unavailable',
      message: expect.stringMatching(/^cannot reach the Docker engine at unix:.*none\.sock: there is no such socket/),
    });
    writeFileSync(join(directory, 'file'), '');
    await expect(version('file')).rejects.toMatchObject({ reason: 'Unavailable' });
  } finally {
    rmSync(directory, { recursive: true });
  }
});

skipIf(noEngine).describe('a Docker host', { timeout: 120_000 }, () => {
  let host: TestEngine;
  const node = (nodeName: string) => createDockerNode(new ScaledClock(), { socketPath: host.socketPath, nodeName });

  beforeAll(async () => {
    host = await startTestEngine();
  }, 120_000);
  afterAll(() => host?.stop(), 60_000);

  test('containers that the node does not own are neither listed nor modified, even by ID', async () => {
    const { docker } = host;
    const body = { Image: 'busybox:latest', Cmd: ['sleep', '1000'], Labels: { 'dev.drydock.node': 'another' } };
    const { Id } = await docker.json<{ Id: string }>('POST', '/containers/create', { query: { name: 'mine' }, body });
    await docker.json('POST', `/containers/${Id}/start`);
    await docker.json('POST', '/volumes/create', { body: { Name: 'my-data' } });
    await docker.json('POST', '/networks/create', { body: { Name: 'my-network' } });

    const { runtime, os, clear } = node('node-1');
    await os.configureNetwork({ ...network, nodeName: 'node-1' });
    expect(await runtime.listContainers()).toEqual([]);
    expect(await runtime.listPodSandboxes()).toEqual([]);
    for (const id of [Id, 'mine', Id.slice(0, 12)]) {
      await runtime.stopContainer(id, 0);
      await runtime.removeContainer(id);
      await runtime.stopPodSandbox(id);
      await runtime.removePodSandbox(id);
      await expect(runtime.execSync(id, ['true'], 5)).rejects.toMatchObject({ reason: 'NotFound' });
      await expect(runtime.updateContainerResources(id, {})).rejects.toMatchObject({ reason: 'NotFound' });
      await expect(runtime.attach(id, { stdin: false, tty: false })).rejects.toMatchObject({ reason: 'NotFound' });
    }
    await clear();

    const names = async (path: string, key: string) =>
      JSON.stringify(await docker.json('GET', path, { query: { all: true } })).includes(key);
    expect(await docker.json('GET', `/containers/${Id}/json`)).toMatchObject({ State: { Running: true } });
    expect(await names('/volumes', 'my-data')).toBe(true);
    expect(await names('/networks', 'my-network')).toBe(true);
    expect(await names('/containers/json', 'drydock-node-1')).toBe(false);
    expect(await names('/volumes', 'drydock-node-1')).toBe(false);
    expect(await names('/networks', 'drydock-node-1')).toBe(false);
    await docker.json('DELETE', `/containers/${Id}`, { query: { force: true } });
  });

  test('does not take over a foreign volume with the same name', async () => {
    await host.docker.json('POST', '/volumes/create', { body: { Name: 'drydock-taken' } });
    const { os } = node('taken');
    await os.configureNetwork({ ...network, nodeName: 'taken', nodeIp: '10.244.3.2', podCidr: '10.244.3.0/24' });
    const created = os.volumePath('uid', 'data');
    await expect(created).rejects.toThrow('the engine has a volume "drydock-taken" that is not this node\'s');
    await node('taken').clear();
  });

  test("a second kubelet adopts the first one's pods, but is rejected while the first runs", async () => {
    const first = node('node-2');
    const config = { ...network, nodeName: 'node-2', nodeIp: '10.244.2.2', podCidr: '10.244.2.0/24' };
    await first.os.configureNetwork(config);
    const pod = await first.runtime.runPodSandbox(exampleSandbox(1));
    const id = await first.runtime.createContainer(
      pod,
      exampleContainer('busybox', ['sh', '-c', 'echo hello; sleep 1000']),
    );
    await first.runtime.startContainer(id);

    const second = node('node-2');
    await expect(second.os.configureNetwork(config)).rejects.toThrow(
      'another Drydock is using this engine as node node-2',
    );
    first.close();
    // the engine ends the first one's agent a moment later
    await expect.poll(() => second.os.configureNetwork(config).then(() => 'taken over', String)).toBe('taken over');
    const [before] = await first.runtime.listPodSandboxes();
    expect(await second.runtime.listPodSandboxes()).toEqual([before]);
    expect(before).toMatchObject({ id: pod, state: 'ready', ip: expect.stringMatching(/^10\.244\.2\./) });
    expect(await second.runtime.containerStatus(id)).toMatchObject({ state: 'running', podSandboxId: pod });
    expect(await textOf(second.runtime, id)).toBe('hello\n');
    expect(await second.runtime.execSync(id, ['true'], 10)).toMatchObject({ exitCode: 0 });
    await second.clear();
  });

  test("reports a pod's sockets, resolver and command lines, also after a container has stopped", async () => {
    const { runtime, os, clear } = node('node-9');
    await os.configureNetwork({ ...network, nodeName: 'node-9', nodeIp: '10.244.9.2', podCidr: '10.244.9.0/24' });
    const sandbox = exampleSandbox(9);
    const pod = await runtime.runPodSandbox(sandbox);
    const command = ['httpd', '-f', '-p', '127.0.0.1:8080'];
    const id = await runtime.createContainer(pod, exampleContainer('busybox', command));
    await runtime.startContainer(id);

    const sockets = [{ protocol: 'TCP', address: '127.0.0.1', port: 8080 }];
    await expect.poll(async () => (await runtime.inspectPod(pod)).listeners).toEqual(sockets);
    expect(await runtime.inspectPod(pod)).toMatchObject({
      nameservers: sandbox.dns.servers,
      containers: [{ argv: command, uid: 0, workingDirectory: '/' }],
    });

    await runtime.stopContainer(id, 1);
    const stopped = await runtime.inspectPod(pod);
    expect(stopped).toMatchObject({ listeners: undefined, listenersAtStop: sockets, containers: [{ argv: command }] });
    expect(await runtime.inspectPod('missing')).toMatchObject({ containers: [] });
    await clear();
  });

  test("Service rules are in the node's network namespace, and not in the host's", async () => {
    const { os, clear } = node('node-7');
    await os.configureNetwork({ ...network, nodeName: 'node-7', nodeIp: '10.244.7.2', podCidr: '10.244.7.0/24' });
    await os.applyNftables('add table ip kube-proxy\n');
    const tables = (pid: unknown) =>
      execFileSync('nsenter', [`--net=/proc/${pid}/ns/net`, 'nft', 'list', 'tables', 'ip'], { encoding: 'utf8' });
    const { State } = await host.docker.json<{ State: { Pid: number } }>('GET', '/containers/drydock-node-7/json');
    expect(tables(State.Pid)).toContain('kube-proxy');
    expect(tables(host.enter[1])).not.toContain('kube-proxy');
    await clear();
  });

  test("pods that outlive the node's container are stopped, because they have lost their network", async () => {
    const { runtime, os, clear } = node('node-9');
    await os.configureNetwork({ ...network, nodeName: 'node-9', nodeIp: '10.244.9.2', podCidr: '10.244.9.0/24' });
    await runtime.runPodSandbox(exampleSandbox(1));
    await host.docker.json('POST', '/containers/drydock-node-9/kill');
    await expect.poll(() => runtime.listPodSandboxes(), { timeout: 60_000 }).toMatchObject([{ state: 'notready' }]);
    await clear();
  });

  test('containers share a cgroup, so that their CPU shares do not compete with other containers', async () => {
    const { runtime, os, clear } = node('node-10');
    await os.configureNetwork({ ...network, nodeName: 'node-10', nodeIp: '10.244.10.2', podCidr: '10.244.10.0/24' });
    const pod = await runtime.runPodSandbox(exampleSandbox(1));
    const id = await runtime.createContainer(pod, exampleContainer('busybox', ['sleep', '1000']));
    await runtime.startContainer(id);
    const { pid } = await runtime.containerStatus(id);
    expect(readFileSync(`/proc/${pid}/cgroup`, 'utf8')).toContain(`/drydock.slice/${id}`);
    await clear();
  });

  test('pods get their address, routes and sysctls on a host without nft, ip and nsenter', async () => {
    const services = { dns: () => {}, apiServer: { address: '172.18.0.1', port: 6443, take: () => {} } };
    const options = { socketPath: host.socketPath, nodeName: 'node-8', services };
    const { runtime, os, clear } = createDockerNode(new ScaledClock(), options);
    await os.configureNetwork({ ...network, nodeName: 'node-8', nodeIp: '10.244.8.2', podCidr: '10.244.8.0/24' });
    expect((await os.run(['sh', '-c', 'nft -v || ip -V || nsenter -V'])).exitCode).not.toBe(0);
    const lowestPort = 'cat /proc/sys/net/ipv4/ip_unprivileged_port_start';
    const variants: Record<string, string>[] = [{}, { 'net.ipv4.ip_unprivileged_port_start': '1' }];
    for (const [index, sysctls] of variants.entries()) {
      const pod = await runtime.runPodSandbox({ ...exampleSandbox(index), sysctls });
      const id = await runtime.createContainer(pod, exampleContainer('busybox', ['sleep', '1000']));
      await runtime.startContainer(id);
      const { stdout } = await runtime.execSync(id, ['sh', '-c', `${lowestPort}; ip route; ping -c 1 172.18.0.1`], 30);
      expect(new TextDecoder().decode(stdout)).toMatch(
        new RegExp(`^${index}\ndefault via 10.244.8.2 .* 1 packets received`, 's'),
      );
    }
    const unknown = runtime.runPodSandbox({ ...exampleSandbox(2), sysctls: { 'net.ipv4.none': '1' } });
    await expect(unknown).rejects.toThrow('net/ipv4/none: No such file or directory');
    expect(new TextDecoder().decode((await os.run(['sh', '-c', lowestPort])).stdout)).toBe('1024\n');
    await clear();
  });

  test("a persistent cluster's resources are protected, and an ephemeral cluster's are adopted", async () => {
    const config = { ...network, nodeName: 'node-4', nodeIp: '10.244.4.2', podCidr: '10.244.4.0/24' };
    const of = (cluster?: string) =>
      createDockerNode(new ScaledClock(), {
        socketPath: host.socketPath,
        nodeName: 'node-4',
        ...(cluster ? { cluster } : {}),
      });
    const left = of();
    await left.os.configureNetwork(config);
    left.close();
    const retained = of('one');
    await retained.claim();
    await expect.poll(() => retained.os.configureNetwork(config).then(() => 'taken over', String)).toBe('taken over');
    retained.close();
    for (const other of [of(), of('two')]) {
      await expect(other.claim()).rejects.toThrow(
        'is in use as node node-4 of another cluster: start that one, or remove',
      );
      await expect(other.os.configureNetwork(config)).rejects.toThrow('of another cluster');
    }
    await of('one').claim();
    await retained.clear();
  });

  test('a killed agent is restarted automatically', async () => {
    let agents = 0;
    const apiServer = { address: '172.18.0.1', port: 6443, take: () => {} };
    const services = { dns: () => void agents++, apiServer };
    const { os, clear } = createDockerNode(new ScaledClock(), {
      socketPath: host.socketPath,
      nodeName: 'node-5',
      services,
    });
    await os.configureNetwork({ ...network, nodeName: 'node-5', nodeIp: '10.244.5.2', podCidr: '10.244.5.0/24' });
    const { ExecIDs } = await host.docker.json<{ ExecIDs: string[] }>('GET', '/containers/drydock-node-5/json');
    const { Pid } = await host.docker.json<{ Pid: number }>('GET', `/exec/${ExecIDs[0]}/json`);
    process.kill(Pid, 'SIGKILL');
    await expect.poll(() => agents, { timeout: 20_000 }).toBe(2);
    await clear();
  });

  test('a node still owns its resources after an engine restart', async () => {
    const config = { ...network, nodeName: 'node-6', nodeIp: '10.244.6.2', podCidr: '10.244.6.0/24' };
    const first = node('node-6');
    await first.os.configureNetwork(config);
    const path = await first.os.volumePath('uid', 'data');
    first.close();
    await host.kill();
    await host.start();
    const second = node('node-6');
    await expect.poll(() => second.os.configureNetwork(config).then(() => 'taken over', String)).toBe('taken over');
    expect(await second.os.volumePath('uid', 'data')).toBe(path);
    await second.clear();
  });
});

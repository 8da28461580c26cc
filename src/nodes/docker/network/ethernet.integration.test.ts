// Nodes with separate Docker networks, connected by an in-process Ethernet link, or directly as nodes of one cluster.

import { spawnSync } from 'node:child_process';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { ScaledClock } from '../../../base/env/scaled-clock.ts';
import { skipIf } from '../../../base/lib/testing/skip.ts';
import { exampleContainer, exampleSandbox } from '../../../kubernetes/cri/testing/conformance-examples.ts';
import { createDockerNode, type DockerNode } from '../index.ts';
import { noEngine, startTestEngine, type TestEngine } from '../testing/engine.ts';

skipIf(noEngine).describe('Docker hosts on one Ethernet', { timeout: 120_000 }, () => {
  let host: TestEngine;
  let nodes: DockerNode[];
  let linkUp = true;
  let pods = 0;
  const firstSibling = 4;

  const clusterCidr = '10.244.0.0/16';
  // A node IP is inside the pod CIDR in a headless cluster, and outside it in a page's cluster.
  const networks = [
    { nodeName: 'a', nodeIp: '10.244.1.2', podCidr: '10.244.1.0/24', clusterCidr },
    { nodeName: 'b', nodeIp: '10.244.2.2', podCidr: '10.244.2.0/24', clusterCidr },
    { nodeName: 'c', nodeIp: '172.18.0.3', podCidr: '10.244.3.0/24', clusterCidr },
    { nodeName: 'd', nodeIp: '172.18.0.4', podCidr: '10.244.4.0/24', clusterCidr },
    { nodeName: 'e', nodeIp: '172.18.0.5', podCidr: '10.244.5.0/24', clusterCidr },
    { nodeName: 'f', nodeIp: '172.18.0.6', podCidr: '10.244.6.0/24', clusterCidr },
  ];

  beforeAll(async () => {
    host = await startTestEngine();
    nodes = networks.map(({ nodeName }, i) =>
      createDockerNode(new ScaledClock(), {
        socketPath: host.socketPath,
        nodeName,
        cluster: i < firstSibling ? nodeName : 'shared',
        // Each pair of nodes shares a segment.
        onFrames: (frames) => linkUp && nodes[i ^ 1]?.receiveFrames(frames),
      }),
    );
    for (const [i, network] of networks.entries()) {
      const { podCidr, nodeIp } = networks[i ^ 1] as typeof network;
      await nodes[i]?.os.configureNetwork({ ...network, routes: [] });
      await nodes[i]?.os.configureNetwork({ ...network, routes: [{ podCidr, via: nodeIp }] });
    }
  }, 120_000);
  afterAll(async () => {
    await Promise.all((nodes ?? []).map((node) => node.clear()));
    await host?.stop();
  }, 60_000);

  async function pod(index: number, command: string) {
    const { runtime } = nodes[index] as DockerNode;
    const sandbox = await runtime.runPodSandbox(exampleSandbox(++pods));
    const id = await runtime.createContainer(sandbox, exampleContainer('busybox', ['sh', '-c', command]));
    await runtime.startContainer(id);
    const found = (await runtime.listPodSandboxes()).find((each) => each.id === sandbox);
    return { id, runtime, ip: found?.ip ?? '' };
  }

  test.each([
    ['addresses among their pods', 0],
    ['addresses of their own', 2],
  ])('pods of nodes with %s connect without NAT, and again after a partition', async (_, first) => {
    const server = await pod(
      first,
      'mkdir /www; dd if=/dev/urandom of=/www/file bs=1M count=20; httpd -f -p 80 -h /www',
    );
    const client = await pod(first + 1, 'sleep 1000');
    const run = async (command: string) => {
      const { stdout, stderr } = await client.runtime.execSync(client.id, ['sh', '-c', command], 30);
      return new TextDecoder().decode(stdout) + new TextDecoder().decode(stderr);
    };
    const fetched = `printf 'GET /file HTTP/1.0\\r\\n\\r\\n' | nc -w 5 ${server.ip} 80 | tail -c 20971520 | md5sum`;
    const sum = new TextDecoder().decode(
      (await server.runtime.execSync(server.id, ['sh', '-c', 'md5sum </www/file'], 30)).stdout,
    );
    await expect.poll(() => run(fetched), { timeout: 30_000 }).toBe(sum);
    const connected = run(`sleep 5 | nc ${server.ip} 80`);
    const peers = () => server.runtime.execSync(server.id, ['netstat', '-tn'], 30);
    await expect.poll(async () => new TextDecoder().decode((await peers()).stdout)).toContain(`:${client.ip}:`);
    await connected;
    linkUp = false;
    expect(await run(`ping -c 1 -W 1 ${server.ip}`)).toContain('100% packet loss');
    linkUp = true;
    expect(await run(fetched)).toBe(sum);
  });

  test('nodes of one engine bypass the Ethernet, unless one is impaired', async () => {
    const [server, client] = [await pod(firstSibling, 'sleep 1000'), await pod(firstSibling + 1, 'sleep 1000')];
    const { control } = nodes[firstSibling] as DockerNode;
    const reaches = async (ip: string) =>
      (await client.runtime.execSync(client.id, ['ping', '-c', '1', '-W', '2', ip], 30)).exitCode === 0;
    const reachesPodAndNode = () => Promise.all([reaches(server.ip), reaches('172.18.0.5')]);
    linkUp = false;
    expect(await reachesPodAndNode()).toEqual([true, true]);
    await control.setImpaired(true);
    expect(await reachesPodAndNode()).toEqual([false, false]);
    linkUp = true;
    await expect.poll(reachesPodAndNode, { timeout: 30_000 }).toEqual([true, true]);
    await control.setImpaired(false);
    linkUp = false;
    expect(await reachesPodAndNode()).toEqual([true, true]);
  });

  test("a pod and the engine's host reach each other", async () => {
    const { id, runtime, ip } = await pod(2, 'sleep 1000');
    expect(await runtime.execSync(id, ['ping', '-c', '1', '-W', '5', '10.244.3.1'], 30)).toMatchObject({ exitCode: 0 });
    expect(spawnSync('nsenter', [...host.enter, '/bin/busybox', 'ping', '-c', '1', '-W', '5', ip]).status).toBe(0);
  });
});

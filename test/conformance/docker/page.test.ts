// A Docker host as a node of the page's cluster, from the page's side of the local server to containers of a real
// engine: on the same machine, and behind an agent. Skipped where no engine can be started.

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { WebSocket } from 'ws';
import { LocalNetwork } from '../../../src/base/env/node/local-network.ts';
import { createNodeEnv } from '../../../src/base/env/node/node-env.ts';
import { nullDisk } from '../../../src/base/env/null-disk.ts';
import { ScaledClock } from '../../../src/base/env/scaled-clock.ts';
import { systemRandom } from '../../../src/base/env/system-random.ts';
import { HttpServerLink } from '../../../src/base/lib/http/http-link.ts';
import { type Socket, SocketLink } from '../../../src/base/lib/http/socket-link.ts';
import { skipIf } from '../../../src/base/lib/testing/skip.ts';
import { openAgentServer, type RunningAgent } from '../../../src/cli/bridge/docker/agent/agent.ts';
import { agentAddress, pairWithAgent } from '../../../src/cli/bridge/docker/agent/agents.ts';
import { type InvitedPage, openInvitedPage } from '../../../src/cli/bridge/testing/invited-page.ts';
import { defaultClusterConfig, type WorkerNode, workerNodes } from '../../../src/cluster/config/config.ts';
import { makePki } from '../../../src/cluster/config/pki.ts';
import { type ClusterPlan, makeCredentials } from '../../../src/cluster/config/plan.ts';
import { connectDockerHost, openDockerMachine } from '../../../src/cluster/processes/docker/connection.ts';
import type { Machine } from '../../../src/cluster/processes/node.ts';
import { exampleContainer, exampleSandbox } from '../../../src/kubernetes/cri/testing/conformance-examples.ts';
import { remoteControl } from '../../../src/kubernetes/cri/wire/docker-control.ts';
import { kindLabel } from '../../../src/nodes/docker/client/labels.ts';
import { noEngine, startTestEngine, type TestEngine } from '../../../src/nodes/docker/testing/engine.ts';
import { EthernetSwitch } from '../../../src/nodes/network/switch.ts';
import { macAddress } from '../../../src/nodes/v86/os.ts';
import { patiently } from './kubectl.ts';
import { runNode } from './serve-process.ts';

const places = ['beside its server', 'behind an agent'] as const;

for (const place of places)
  skipIf(noEngine).describe(`a Docker host of the page, ${place}`, { timeout: 120_000 }, () => {
    const folder = mkdtempSync(join(tmpdir(), 'drydock-docker-page-'));
    const clock = new ScaledClock();
    const network = new LocalNetwork();
    const envOf = (name: string) => createNodeEnv(name, { network, clock, disk: nullDisk() });
    const commands: string[] = [];
    let host: TestEngine;
    let page: InvitedPage;
    let agent: RunningAgent | undefined;
    let plan: ClusterPlan;
    let node: WorkerNode;
    let machine: Machine;
    let serving: WebSocket;

    beforeAll(async () => {
      host = await startTestEngine();
      const log = () => (command: string) => void commands.push(command);
      const agents = join(folder, 'agents.json');
      let engine = host.socketPath;
      if (place === 'behind an agent') {
        const files = { socketPath: engine, keysFile: join(folder, 'agent.json') };
        agent = await openAgentServer({ ...files, host: '127.0.0.1', port: 0, log, clock, print: () => {} });
        engine = agentAddress(`127.0.0.1:${agent.port}`);
        await pairWithAgent(agents, engine, agent.code, clock);
      }
      page = await openInvitedPage(clock, { docker: { sockets: [engine], log, agents } });
      // A mock page that serves the API.
      serving = page.connect();
      await new Promise((resolve) => serving.once('open', resolve));
      serving.send(page.server.key);
      await new Promise((resolve) => serving.once('message', resolve));
      new HttpServerLink(new SocketLink(serving as unknown as Socket), async ({ url, headers }) =>
        Response.json({ path: new URL(url).pathname, from: headers.get('authorization') }),
      );
      const config = {
        ...defaultClusterConfig,
        nodes: [...defaultClusterConfig.nodes, { role: 'worker' as const, runtime: 'docker' as const, engine }],
      };
      node = workerNodes(config).at(-1) as WorkerNode;
      const pki = await makePki(config, clock.now());
      plan = { config, credentials: makeCredentials(config, systemRandom), pki, localServer: page.server };
    }, 120_000);
    afterAll(async () => {
      serving?.close();
      await machine?.stop();
      await page?.close();
      await agent?.close();
      rmSync(folder, { recursive: true, force: true });
      await host?.stop();
      clock.close();
    }, 60_000);

    const network3 = () => ({
      nodeName: node.name,
      nodeIp: node.ip,
      podCidr: '10.244.3.0/24',
      clusterCidr: '10.244.0.0/16',
      routes: [{ podCidr: '10.244.1.0/24', via: '172.18.0.2' }],
    });

    test('runs pods, which reach the API server of the page', async () => {
      machine = await openDockerMachine(envOf(node.name), plan, node);
      await machine.os.configureNetwork(network3());
      const pod = await machine.runtime.runPodSandbox(exampleSandbox(1));
      const id = await machine.runtime.createContainer(pod, exampleContainer('busybox', ['sleep', '1000']));
      await machine.runtime.startContainer(id);
      const routes = await machine.runtime.execSync(id, ['ip', 'route'], 30);
      expect(new TextDecoder().decode(routes.stdout)).toContain('default via 10.244.3.2');
      const { pid } = await machine.runtime.containerStatus(id);
      const program = `require('https').get({ host: '172.18.0.1', port: 6443, path: '/api', servername: 'kubernetes.default.svc',
      ca: process.env.CA, headers: { authorization: 'Bearer pod' } }, (answer) => answer.pipe(process.stdout))`;
      const { execFile } = await import('node:child_process');
      const args = ['--target', String(pid), '--net', process.execPath, '-e', program];
      const env = { CA: plan.pki?.authority.certificate };
      const output = await new Promise<string>((resolve) => {
        execFile('nsenter', args, { env, timeout: 30_000 }, (_, stdout, stderr) => resolve(stdout || stderr));
      });
      expect(JSON.parse(output)).toEqual({ path: '/api', from: 'Bearer pod' });
      expect(commands.some((command) => command.includes('/containers/create'))).toBe(true);
    });

    test("serves the kubelet's port to pods, with a certificate from the page's CA", async () => {
      const [{ pid = 0 } = {}] = await machine.runtime.listContainers();
      const program = `require('https').get('https://${node.ip}:10250/metrics', { ca: process.env.CA },
        ({ statusCode }) => process.exit(console.log(statusCode))).on('error', ({ code }) => console.log(code))`;
      const env = { CA: plan.pki?.authority.certificate };
      await expect.poll(() => runNode(['--target', String(pid), '--net'], program, env).output, patiently).toBe('401');
    });

    test('refuses access to the host', async () => {
      const pod = machine.runtime.runPodSandbox(exampleSandbox(2, { hostNetwork: true }));
      await expect(pod).rejects.toThrow('--allow-host-access');
      const hostPath = machine.os.hostPath('/dev/shm', 'Directory', 'monitoring');
      await expect(hostPath).rejects.toThrow('--allow-host-access=monitoring');
    });

    test('is on the Ethernet of the cluster’s nodes, those that started before it included', async () => {
      const got: Uint8Array[] = [];
      const deliver = (frames: Uint8Array[]) => void got.push(...frames);
      const ethernet = new EthernetSwitch(envOf('node-1').network, { name: 'node-1', peers: [node.name], deliver });
      const mac = (ip: string) =>
        macAddress(ip)
          .split(':')
          .map((part) => Number.parseInt(part, 16));
      const [own, its] = [[172, 18, 0, 2], node.ip.split('.').map(Number)];
      // An ARP request from node-1.
      const arp = [8, 6, 0, 1, 8, 0, 6, 4, 0, 1, ...mac('172.18.0.2'), ...own, 0, 0, 0, 0, 0, 0, ...its];
      ethernet.send([Uint8Array.of(...Array(6).fill(255), ...mac('172.18.0.2'), ...arp)]);
      const replies = () => got.filter((frame) => frame[12] === 8 && frame[13] === 6 && frame[21] === 2);
      await expect.poll(() => replies().length).toBe(1);
      expect([...(replies()[0] as Uint8Array).slice(22, 32)]).toEqual([...mac(node.ip), ...its]);
      ethernet.close();
    });

    test('is thawed when the connection of a paused page breaks', async () => {
      const states = async () => {
        const query = { filters: JSON.stringify({ label: [`${kindLabel}=container`] }) };
        return (await host.docker.json<{ State: string }[]>('GET', '/containers/json', { query })).map(
          ({ State }) => State,
        );
      };
      await machine.stop();
      network.takeDown(node.name);
      const { link } = await connectDockerHost(page.server, { engine: node.engine, nodeName: node.name });
      await remoteControl((path, init) => link.fetch(`http://docker${path}`, init)).setFrozen(true);
      expect(await states()).toEqual(['paused']);
      link.close();
      await expect.poll(states, { timeout: 30_000 }).toEqual(['running']);
      machine = await openDockerMachine(envOf(node.name), plan, node);
    });

    test('keeps its pods across a page reload', async () => {
      const before = await machine.runtime.listContainers();
      await machine.stop();
      expect(await machine.failed).toBeInstanceOf(Error);
      network.takeDown(node.name);
      machine = await openDockerMachine(envOf(node.name), plan, node);
      await machine.os.configureNetwork(network3());
      expect(await machine.runtime.listContainers()).toMatchObject(before.map(({ id }) => ({ id, state: 'running' })));
      expect(before).toHaveLength(1);
    });
  });

// Hosted containers on a real engine, through the wire protocol, as the page runs them.

import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import { sleep } from '../../../base/env/clock.ts';
import { LocalNetwork } from '../../../base/env/node/local-network.ts';
import { createNodeEnv } from '../../../base/env/node/node-env.ts';
import { nullDisk } from '../../../base/env/null-disk.ts';
import { ScaledClock } from '../../../base/env/scaled-clock.ts';
import { skipIf } from '../../../base/lib/testing/skip.ts';
import { type ContainerHost, hostedContainerLabel } from '../../../kubernetes/cri/hosted-container.ts';
import type { ContainerConfig } from '../../../kubernetes/cri/runtime.ts';
import { exampleContainer, exampleSandbox } from '../../../kubernetes/cri/testing/conformance-examples.ts';
import { remoteControl, serveControl } from '../../../kubernetes/cri/wire/docker-control.ts';
import { createDockerNode, type DockerNode } from '../../../nodes/docker/index.ts';
import { noEngine, startTestEngine, type TestEngine } from '../../../nodes/docker/testing/engine.ts';
import { placeholder } from '../../../nodes/v86/containers/hosted-images.ts';
import { AgentConnection } from './agent-connection.ts';
import { HostedRuntime } from './hosted-runtime.ts';

const nodeName = 'node-1';
const network = { nodeName, nodeIp: '10.244.1.2', podCidr: '10.244.1.0/24', clusterCidr: '10.244.0.0/16', routes: [] };
const patience = { timeout: 30_000 };
const encode = (text: string) => new TextEncoder().encode(text);
const textOf = (stream: ReadableStream<Uint8Array>) => new Response(stream).text();

skipIf(noEngine).describe('hosted containers on a Docker node', { timeout: 120_000 }, () => {
  const clock = new ScaledClock();
  const env = createNodeEnv(nodeName, { network: new LocalNetwork(), clock, disk: nullDisk() });
  const commands: string[] = [];
  /** The host of each start of the program. */
  const hosts: ContainerHost[] = [];
  let engine: TestEngine;
  let node: DockerNode;
  let hosted: HostedRuntime;
  let pods = 0;

  function tool(host: ContainerHost): void {
    if (host.print) void host.print('stdout', host.command.join(' ')).then(() => host.exit(4));
    else hosts.push(host);
  }

  async function startNode(): Promise<void> {
    node = createDockerNode(clock, {
      socketPath: engine.socketPath,
      nodeName,
      settings: { hostAccess: 'denied' },
      services: { apiServer: { address: '172.18.0.1', port: 6443, take: () => {} } },
      log: (command) => void commands.push(command),
    });
    await node.claim();
    const serve = serveControl(node.control);
    const control = remoteControl(async (path, init) => serve(new Request(`http://docker${path}`, init)));
    hosted = new HostedRuntime({ env, clock, programs: { tool } }, node.runtime, control, new AgentConnection(control));
    await node.os.configureNetwork(network);
  }

  async function run(change: (config: ContainerConfig) => void = () => {}) {
    const { runtime } = hosted;
    const sandbox = { ...exampleSandbox(++pods), dns: { servers: [], searches: [], options: [] } };
    const pod = await runtime.runPodSandbox(sandbox);
    const config = exampleContainer('tool', []);
    change(config);
    const id = await runtime.createContainer(pod, config);
    await runtime.startContainer(id);
    return { id, host: hosts.at(-1) as ContainerHost };
  }

  async function sh(id: string, script: string): Promise<string> {
    const { stdout, stderr } = await hosted.runtime.execSync(id, ['sh', '-c', script], 20);
    return new TextDecoder().decode(stdout) + new TextDecoder().decode(stderr);
  }

  async function logOf(id: string): Promise<string> {
    let text = '';
    for await (const { content } of hosted.runtime.logs(id, {})) text += new TextDecoder().decode(content);
    return text;
  }

  const statusOf = (id: string) => expect.poll(() => hosted.runtime.containerStatus(id), patience);

  beforeAll(async () => {
    engine = await startTestEngine();
    const { docker } = engine;
    const base = { Image: 'busybox:latest', Cmd: ['true'] };
    const { Id } = await docker.json<{ Id: string }>('POST', '/containers/create', { body: base });
    const changes = [
      `ENTRYPOINT ["${placeholder}"]`,
      'CMD ["serve"]',
      'USER 1000:2000',
      `LABEL ${hostedContainerLabel}=tool`,
    ].join('\n');
    await docker.json('POST', '/commit', { query: { container: Id, repo: 'tool', changes } });
    await startNode();
  }, 120_000);
  afterEach(async () => {
    for (const { id } of await hosted.runtime.listPodSandboxes()) await hosted.runtime.removePodSandbox(id);
  }, 60_000);
  afterAll(async () => {
    await hosted?.stop();
    await node?.clear();
    await engine?.stop();
  }, 60_000);

  test("a program has its container's identity, clock, log and exit code", async () => {
    const { id, host } = await run((config) => config.envs.push({ key: 'GREETING', value: 'a=b' }));
    expect(host).toMatchObject({ command: [placeholder, 'serve'], env: { GREETING: 'a=b' }, pod: { nodeName } });
    host.log('first');
    await sleep(host.clock, 10);
    host.log('last');
    host.exit(3);
    await statusOf(id).toMatchObject({ state: 'exited', exitCode: 3, reason: 'Error' });
    expect(await logOf(id)).toBe('first\nlast\n');
  });

  test('stopping drains the program, and kills it after the grace period', async () => {
    const draining = await run();
    draining.host.onTerminate(async () => draining.host.log('drained'));
    await hosted.runtime.stopContainer(draining.id, 60);
    await statusOf(draining.id).toMatchObject({ state: 'exited', exitCode: 0 });
    expect(await logOf(draining.id)).toBe('drained\n');

    const stuck = await run();
    stuck.host.onTerminate(() => new Promise(() => {}));
    await hosted.runtime.stopContainer(stuck.id, 1);
    await statusOf(stuck.id).toMatchObject({ state: 'exited', exitCode: 137 });
    await expect.poll(() => stuck.host.signal.aborted, patience).toBe(true);
  });

  test("a pod's command runs instead of the program, unless it names it", async () => {
    const before = hosts.length;
    const { id } = await run((config) => config.command.push('sleep', '1000'));
    expect(hosts).toHaveLength(before);
    const process = await hosted.runtime.exec(id, { command: ['/usr/bin/tool', 'load'], stdin: false, tty: false });
    expect([await textOf(process.stdout), await process.exited]).toEqual(['/usr/bin/tool load', 4]);

    const { host } = await run((config) => config.command.push('/usr/bin/tool', 'load'));
    expect(host.command).toEqual([placeholder, 'load']);
  });

  test("files are the container's, whatever its symlinks point to, and are not logged", async () => {
    const outside = mkdtempSync(join(tmpdir(), 'drydock-outside-'));
    try {
      writeFileSync(join(outside, 'existing'), 'of the host');
      const { id, host } = await run();
      const content = 'private-key\n'.repeat(30_000);
      await host.write('/tmp/tls/key', content);
      expect(await host.read('/tmp/tls/key')).toBe(content);
      expect(await sh(id, 'stat -c "%u %g %a" /tmp/tls/key')).toBe('1000 2000 600\n');
      expect(commands.join('\n')).toMatch(/\/agent write \d+ \/tmp\/tls\/key/);
      expect(commands.join('\n')).not.toMatch(/private-key|\/agent read/);

      await sh(id, `ln -s ${outside} /tmp/absolute; ln -s ../../../../..${outside} /tmp/relative; mkfifo /tmp/fifo`);
      for (const link of ['/tmp/absolute', '/tmp/relative']) {
        expect(await host.read(`${link}/existing`)).toBeUndefined();
        await expect(host.write(`${link}/new`, 'x')).rejects.toThrow('No such file or directory');
      }
      expect(await host.read('/tmp/fifo')).toBeUndefined();
      expect(existsSync(join(outside, 'new'))).toBe(false);
      expect(readFileSync(join(outside, 'existing'), 'utf8')).toBe('of the host');
    } finally {
      rmSync(outside, { recursive: true });
    }
  });

  test("sockets are in the pod's network, where root with NET_ADMIN can redirect them", async () => {
    const rules = { table: 'mesh', prerouting: [{ comment: 'inbound', ports: [80], toPort: 15006 }], output: [] };
    const client = await run();
    await expect(client.host.redirect(rules)).rejects.toThrow('must run as root with the capability NET_ADMIN');
    const { host } = await run(({ securityContext }) => {
      securityContext.runAsUser = 0;
      securityContext.addCapabilities.push('NET_ADMIN');
    });
    await host.redirect(rules);
    await host.accept(15006, async ({ writable }, { source, destination }) => {
      const writer = writable.getWriter();
      await writer.write(encode(`${source.ip} ${destination.port}`));
      await writer.close();
    });
    const { readable } = await client.host.dial(host.pod.ip, 80);
    expect(await textOf(readable)).toBe(`${client.host.pod.ip} 80`);
  });

  test("a pod without nameservers resolves the engine's names through its node, over UDP and TCP", async () => {
    const { id, host } = await run();
    // The engine's DNS server knows the containers on the node's network.
    expect(await host.resolve(`drydock-${nodeName}`)).toEqual([network.nodeIp]);
    const query = '\\0\\40\\0\\7\\1\\0\\0\\1\\0\\0\\0\\0\\0\\0\\16drydock-node-1\\0\\0\\1\\0\\1';
    const overTcp = `(printf '${query}'; sleep 2) | nc ${network.nodeIp} 53 | tail -c 4 | od -An -tu1`;
    expect((await sh(id, overTcp)).trim().split(/\s+/).join('.')).toBe(network.nodeIp);
  });

  test("consumed CPU time and memory count as the container's", async () => {
    const mebibyte = 2 ** 20;
    const { id, host } = await run(({ resources }) => {
      resources.memoryLimitInBytes = 64 * mebibyte;
    });
    const stats = async () => (await hosted.runtime.stats()).find(({ containerId }) => containerId === id);
    const held = new AbortController();
    await host.consume?.({ cpuMilliseconds: 400, memoryBytes: 32 * mebibyte }, held.signal);
    expect((await stats())?.cpuUsageNanos).toBeGreaterThan(400e6);
    expect((await stats())?.memoryWorkingSetBytes).toBeGreaterThan(32 * mebibyte);
    held.abort();
    await expect.poll(async () => (await stats())?.memoryWorkingSetBytes, patience).toBeLessThan(16 * mebibyte);
    await expect(host.consume?.({ cpuMilliseconds: 0, memoryBytes: 128 * mebibyte }, host.signal)).rejects.toThrow();
  });

  test("a program starts again after its agent session is lost, and in the node's next process", async () => {
    const { id, host: first } = await run();
    await first.accept(8080, () => {});
    // Ends every session, as a restart of the engine's proxy would.
    const { Processes } = await engine.docker.json<{ Processes: string[][] }>(
      'GET',
      `/containers/drydock-${nodeName}/top`,
      { query: { ps_args: '-o pid,args' } },
    );
    const started = hosts.length;
    for (const [pid, command] of Processes)
      if (command === '/agent serve' && existsSync(`/proc/${pid}`)) process.kill(Number(pid), 'SIGKILL');
    await expect.poll(() => hosts.length, patience).toBe(started + 1);
    const second = hosts.at(-1) as ContainerHost;
    expect([first.signal.aborted, second.signal.aborted]).toEqual([true, false]);
    await second.accept(8080, () => {});

    // A killed process stops nothing itself.
    const killed = hosted;
    node.close();
    await expect.poll(() => second.signal.aborted, patience).toBe(true);
    await killed.stop();
    await startNode();
    await expect.poll(() => hosts.length, patience).toBe(started + 2);
    await hosts.at(-1)?.accept(8080, () => {});
    await statusOf(id).toMatchObject({ state: 'running' });
  });
});

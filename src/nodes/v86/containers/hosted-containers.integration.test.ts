// ContainerHost on a Linux node. The tests act as the program of each container.

import { decode, encode } from '@dnsquery/dns-packet';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { sleep } from '../../../base/env/clock.ts';
import { collect, toBytes } from '../../../base/lib/encoding/bytes.ts';
import type { ConnectionInfo, Duplex } from '../../../base/lib/socket.ts';
import { skipIf } from '../../../base/lib/testing/skip.ts';
import type { ContainerHost } from '../../../kubernetes/cri/hosted-container.ts';
import { plainContainer } from '../../../kubernetes/cri/plain-config.ts';
import type { ContainerConfig } from '../../../kubernetes/cri/runtime.ts';
import { noImage } from '../../machine/testing/image.ts';
import { startTestNodes } from '../testing/node.ts';
import { sandboxConfig } from '../testing/pods.ts';

const image = 'ghcr.io/knative/helloworld-go';
const decoder = new TextDecoder();
const eventually = <T>(check: () => T | Promise<T>) => vi.waitFor(check, { timeout: 60_000 });

skipIf(noImage).describe('hosted containers', { timeout: 120_000 }, () => {
  let node: Awaited<ReturnType<typeof startTestNodes>>[number];
  const hosts = new Map<string, ContainerHost>();
  let pod: string;
  let client: ContainerHost;
  let server: ContainerHost;
  let serial = 0;

  async function start(change: Partial<ContainerConfig> = {}, sandbox = pod) {
    const name = `container-${++serial}`;
    const config = plainContainer(image, [], { metadata: { name, attempt: 0 }, ...change });
    const id = await node.runtime.createContainer(sandbox, config);
    await node.runtime.startContainer(id);
    return { id, host: hosts.get(name)! };
  }

  /** Both ends of a new connection. */
  async function connect(to = server) {
    const port = 9000 + ++serial;
    const accepted: [Duplex, ConnectionInfo][] = [];
    await to.accept(port, (...connection) => accepted.push(connection));
    const outbound = await client.dial(to.pod.ip, port);
    await eventually(() => expect(accepted).toHaveLength(1));
    const [inbound, info] = accepted[0]!;
    return { outbound, inbound, info, port };
  }

  const expectExit = (id: string, status: object) =>
    eventually(async () =>
      expect(await node.runtime.containerStatus(id)).toMatchObject({ state: 'exited', ...status }),
    );

  async function shell(id: string, script: string) {
    return decoder.decode((await node.runtime.execSync(id, ['sh', '-c', script], 60)).stdout);
  }

  beforeAll(async () => {
    const program = async (host: ContainerHost) => {
      hosts.set(host.container, host);
      if (host.env.FAIL) throw new Error(host.env.FAIL);
    };
    node = (await startTestNodes(1, undefined, { programs: { 'helloworld-go': program } }))[0]!;
    await node.runtime.pullImage(image);
    pod = await node.runtime.runPodSandbox(sandboxConfig('server'));
    server = (await start()).host;
    const dns = { servers: [server.pod.ip], searches: ['a.test', 'b.test'], options: ['ndots:2'] };
    client = (await start({}, await node.runtime.runPodSandbox(sandboxConfig('client', { dns })))).host;
  }, 180_000);
  afterAll(() => node?.machine.stop());

  test('a program has its identity, arguments, environment and a clock', async () => {
    const { host } = await start({ args: ['--help'], envs: [{ key: 'A', value: 'b=c\nd' }] });
    expect(host).toMatchObject({ pod: { name: 'server', nodeName: 'node-1' }, env: { A: 'b=c\nd' } });
    expect(host.command.slice(1)).toEqual(['--help']);
    const before = host.clock.now();
    await sleep(host.clock, 200);
    expect(host.clock.now() - before).toBeGreaterThan(199);
    expect(before).toBeGreaterThan(Date.now() - 600_000);
    expect(host.signal.aborted).toBe(false);
  });

  test('a command replaces the program', async () => {
    const { id, host } = await start({ command: ['sh', '-c', 'exit 7'] });
    await expectExit(id, { exitCode: 7 });
    expect(host).toBeUndefined();
  });

  test('a failing program logs its error and exits with 1', async () => {
    const { id } = await start({ envs: [{ key: 'FAIL', value: 'bad configuration' }] });
    await expectExit(id, { exitCode: 1, reason: 'Error' });
    let log = '';
    for await (const line of node.runtime.logs(id, {})) log += decoder.decode(line.content);
    expect(log).toBe('bad configuration\n');
  });

  test('termination waits for the drain, up to the grace period', async () => {
    const [plain, draining, stuck] = [await start(), await start(), await start()];
    const { inbound, outbound } = await connect(draining.host);
    draining.host.onTerminate(() => inbound.writable.getWriter().write(new Uint8Array(200_000)));
    stuck.host.onTerminate(() => new Promise(() => {}));
    for (const { id } of [plain, draining]) {
      await node.runtime.stopContainer(id, 600);
      await expectExit(id, { exitCode: 0, reason: 'Completed' });
    }
    expect((await collect(outbound.readable)).length).toBe(200_000);
    await node.runtime.stopContainer(stuck.id, 0.1);
    await expectExit(stuck.id, { exitCode: 137 });
  });

  test('an exit closes connections and listeners', async () => {
    const { id, host } = await start();
    const { outbound, port } = await connect(host);
    await expect(server.accept(port, () => {})).rejects.toThrow(`listen tcp :${port}: bind: address already in use`);
    host.exit(3);
    await expectExit(id, { exitCode: 3 });
    expect(await collect(outbound.readable)).toHaveLength(0);
    await expect(client.dial(host.pod.ip, port)).rejects.toThrow('connect: connection refused');
  });

  test('a connection carries more than a window of data, and half-closes', async () => {
    const { inbound, outbound, info, port } = await connect();
    expect(info).toMatchObject({ source: { ip: client.pod.ip }, destination: { ip: server.pod.ip, port } });
    const text = '0123456789'.repeat(70_000);
    const [echoed] = await Promise.all([
      collect(outbound.readable),
      inbound.readable.pipeTo(inbound.writable),
      new Blob([text]).stream().pipeTo(outbound.writable),
    ]);
    expect(decoder.decode(echoed) === text).toBe(true);
  });

  test('abort resets the connection, even during a blocked write', async () => {
    const { inbound, outbound } = await connect();
    const writer = outbound.writable.getWriter();
    const blocked = expect(writer.write(new Uint8Array(2 ** 26))).rejects.toThrow();
    await writer.abort();
    await blocked;
    await expect(collect(inbound.readable)).rejects.toThrow('connection reset by peer');
  });

  test('writes fail after the peer has closed its socket', async () => {
    const { inbound, outbound } = await connect();
    await Promise.all([outbound.writable.close(), outbound.readable.cancel()]);
    const writer = inbound.writable.getWriter();
    await eventually(() => expect(writer.write(toBytes('more'))).rejects.toThrow('broken pipe'));
  });

  test('nftables sees the owner of a socket, and a proxy sees the original destination', async () => {
    const proxy = await start({ securityContext: { ...plainContainer('', []).securityContext, runAsUser: 1337 } });
    const { pid } = await node.runtime.containerStatus(proxy.id);
    const rules = `table ip capture { chain output { type nat hook output priority -100;
      meta skuid != 1337 tcp dport 80 redirect to :15001; tcp dport 81 drop; }; }`;
    const loaded = await node.machine.agent.run({
      command: ['nsenter', '-t', String(pid), '-n', '/usr/sbin/nft', rules],
    });
    expect(decoder.decode(loaded.stderr)).toBe('');
    const seen: ConnectionInfo[] = [];
    await proxy.host.accept(15001, (_, info) => seen.push(info));
    await server.dial(client.pod.ip, 80);
    await expect(proxy.host.dial(client.pod.ip, 80)).rejects.toThrow('connection refused');
    await proxy.host.dial(server.pod.ip, 15001, { source: '127.0.0.6' });
    await eventually(() =>
      expect(seen).toMatchObject([{ destination: { ip: client.pod.ip, port: 80 } }, { source: { ip: '127.0.0.6' } }]),
    );
    await expect(server.dial(client.pod.ip, 81, { signal: AbortSignal.timeout(50) })).rejects.toThrow('timeout');
  });

  test('names resolve by the hosts file and the search domains', async () => {
    const port = await server.listen(53);
    const queried: string[] = [];
    void (async () => {
      for await (const datagram of port.received) {
        const { id, questions } = decode(datagram.payload);
        const { name } = questions![0]!;
        queried.push(name);
        const answers = name === 'db.b.test' ? [{ name, type: 'A' as const, data: '10.96.0.7' }] : [];
        port.send({ ...datagram, payload: encode({ type: 'response', id, questions, answers }) });
      }
    })();
    expect(await client.resolve('localhost')).toEqual(['127.0.0.1']);
    expect(await client.resolve('DB')).toEqual(['10.96.0.7']);
    for (const name of ['db.', 'x.y.z', 'a..b']) await expect(client.resolve(name)).rejects.toThrow('no such host');
    expect([...new Set(queried)]).toEqual(['db.a.test', 'db.b.test', 'db', 'x.y.z', 'x.y.z.a.test', 'x.y.z.b.test']);
  });

  test('consumed CPU time and memory count against the container', async () => {
    const { id, host } = await start({ resources: { memoryLimitInBytes: 16 * 2 ** 20 } });
    const memory = async () => Number(await shell(id, 'cat /sys/fs/cgroup/memory.current'));
    const held = new AbortController();
    await host.consume!({ cpuMilliseconds: 400, memoryBytes: 8 * 2 ** 20 }, held.signal);
    expect(await memory()).toBeGreaterThan(8 * 2 ** 20);
    expect(Number(/usage_usec (\d+)/.exec(await shell(id, 'cat /sys/fs/cgroup/cpu.stat'))?.[1])).toBeGreaterThan(
      400_000,
    );
    held.abort();
    await eventually(async () => expect(await memory()).toBeLessThan(8 * 2 ** 20));
    await expect(host.consume!({ cpuMilliseconds: 0, memoryBytes: 32 * 2 ** 20 }, host.signal)).rejects.toThrow();
    await expectExit(id, { exitCode: 137, reason: 'OOMKilled' });
  });
});

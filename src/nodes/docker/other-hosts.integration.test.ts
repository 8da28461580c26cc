// A real engine that imitates other hosts. Each imitation changes only the requests in which that host differs.

import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest';
import { ScaledClock } from '../../base/env/scaled-clock.ts';
import { skipIf } from '../../base/lib/testing/skip.ts';
import type { ContainerConfig } from '../../kubernetes/cri/runtime.ts';
import { exampleContainer, exampleSandbox } from '../../kubernetes/cri/testing/conformance-examples.ts';
import { noImage, publicDirectory } from '../machine/testing/image.ts';
import { DockerApiError, DockerClient } from './client/client.ts';
import { ensureAgentImage } from './host/agent-image.ts';
import { createDockerNode } from './index.ts';
import { deniesPrivilegedPorts } from './network/privileged-ports.ts';
import { noOperation, succeedsInContainer } from './runtime/trial-run.ts';
import { noEngine, startTestEngine, type TestEngine } from './testing/engine.ts';

interface CreateRequest {
  Cmd?: string[];
  Entrypoint?: string[];
  HostConfig: { SecurityOpt?: string[]; PortBindings?: Record<string, unknown> };
}

interface Imitation {
  /** Fields that replace those of a response, by path. */
  responses?: Record<string, object>;
  /** Whether the container's first exec fails. */
  cannotExecute?(request: CreateRequest, platform: unknown): boolean;
  /** The errors for published ports such as "80/tcp". */
  portErrors?: Record<string, string>;
}

function imitate({ responses = {}, cannotExecute, portErrors = {} }: Imitation): void {
  const { json } = DockerClient.prototype;
  const spy = vi.spyOn(DockerClient.prototype, 'json');
  spy.mockImplementation(async function (this: DockerClient, method, path, call = {}) {
    const request = call.body as CreateRequest;
    const [port = ''] = Object.keys(request?.HostConfig?.PortBindings ?? {});
    if (portErrors[port]) throw new DockerApiError(500, `ports are not available: ${portErrors[port]}`);
    const fails = path === '/containers/create' && cannotExecute?.(request, call.query?.['platform']);
    const failing = {
      query: { name: call.query?.['name'] },
      body: { ...request, Image: 'busybox', Entrypoint: ['false'] },
    };
    const response = await json.call(this, method, path, fails ? failing : call);
    return responses[path] ? { ...(response as object), ...responses[path] } : response;
  });
  onTestFinished(() => spy.mockRestore());
}

const placeholder = '/usr/local/bin/hosted-program';
const coreDns = 'registry.k8s.io/coredns/coredns:v1.12.1';
const gatewayProxy = 'drydock.dev/gateway-proxy:v1.6.1';

skipIf(noEngine).describe('a Docker node', { timeout: 180_000 }, () => {
  let engine: TestEngine;
  beforeAll(async () => {
    engine = await startTestEngine();
  }, 180_000);
  afterAll(() => engine?.stop(), 60_000);

  async function startNode(publish = {}) {
    const settings = { publish, bundledImages: { directory: join(publicDirectory, 'images'), offline: true } };
    const node = createDockerNode(new ScaledClock(), { socketPath: engine.socketPath, nodeName: 'node-1', settings });
    onTestFinished(() => node.clear());
    const network = { nodeIp: '10.244.1.2', podCidr: '10.244.1.0/24', clusterCidr: '10.244.0.0/16', routes: [] };
    await node.os.configureNetwork({ ...network, nodeName: 'node-1' });
    const { runtime } = node;
    const sandbox = await runtime.runPodSandbox(exampleSandbox(1));
    let attempt = 0;
    /** Resolves with the ID and the status file of the container's running process. */
    async function run(config: ContainerConfig) {
      await runtime.pullImage(config.image);
      const id = await runtime.createContainer(sandbox, { ...config, metadata: { name: 'main', attempt: attempt++ } });
      await runtime.startContainer(id);
      const { State } = await engine.docker.json<{ State: { Pid: number } }>('GET', `/containers/${id}/json`);
      return { id, status: readFileSync(`/proc/${State.Pid}/status`, 'utf8') };
    }
    return { node, run };
  }

  skipIf(noImage).test('on arm64 without an emulator, starts hosted programs and refuses 386 programs', async () => {
    const { node, run } = await startNode();
    imitate({
      responses: { '/version': { Arch: 'arm64' } },
      cannotExecute: ({ Entrypoint }, platform) => platform === 'linux/386' && Entrypoint?.[0] !== placeholder,
    });
    for (const [image, command] of [
      [coreDns, []],
      [coreDns, ['/coredns']],
      [gatewayProxy, []],
    ] as [string, string[]][]) {
      const { id } = await run({ ...exampleContainer(image, command), args: ['-conf', 'Corefile'] });
      expect(await node.runtime.imageStatus(image)).toBeDefined();
      expect(await node.control.hostedContainers(id)).toMatchObject([
        { hasPlaceholder: true, command: [placeholder, '-conf', 'Corefile'] },
      ]);
    }
    const advice = /arm64 engine has no emulator.*Rancher Desktop.*binfmt --install 386.*On Linux/;
    await expect(run(exampleContainer(gatewayProxy, ['sh']))).rejects.toThrow(advice);
    await expect(node.runtime.pullImage('registry.k8s.io/ingress-nginx/controller:v1.12.1')).rejects.toThrow(advice);
  });

  const withoutEscalation = (config: ContainerConfig) => ({
    ...config,
    securityContext: { ...config.securityContext, noNewPrivs: true },
  });
  const sleeper = exampleContainer('busybox', ['sleep', '1000']);
  const appArmor = { '/info': { SecurityOptions: ['name=apparmor', 'name=seccomp,profile=builtin'] } };

  test('with AppArmor, enforces allowPrivilegeEscalation: false', async () => {
    const { run } = await startNode();
    imitate({ responses: appArmor });
    expect((await run(withoutEscalation(sleeper))).status).toMatch(/NoNewPrivs:\s+1/);
  });

  skipIf(noImage).test("under Ubuntu's snap, starts hosted programs and refuses to weaken any other", async () => {
    const { run } = await startNode();
    imitate({
      responses: appArmor,
      cannotExecute: ({ HostConfig }) => HostConfig.SecurityOpt?.includes('no-new-privileges') ?? false,
    });
    expect((await run(withoutEscalation(exampleContainer(gatewayProxy, [])))).status).toContain('hosted-program');
    for (const config of [sleeper, exampleContainer(gatewayProxy, ['sh'])])
      await expect(run(withoutEscalation(config))).rejects.toThrow(/allowPrivilegeEscalation: false.*snap/);
    expect((await run(sleeper)).status).toContain('sleep');
  });

  /** A pod that greets on the ports 80, 443 and 5000. */
  async function startGreeter(publish = {}) {
    const { node, run } = await startNode(publish);
    const script = 'for port in 80 443 5000; do nc -ll -p $port -e echo $port & done; wait';
    await run(exampleContainer('busybox', ['sh', '-c', script]));
    const ip = (await node.runtime.listPodSandboxes())[0]?.ip ?? '';
    return { control: node.control, request: (port: number) => ({ protocol: 'TCP' as const, ip, port }) };
  }

  /** The greeting at a port of the engine's loopback, or nothing. */
  async function greetingAt(port: number): Promise<string> {
    const script = `sleep 1 | timeout 3 nc 127.0.0.1 ${port} 2>/dev/null || true`;
    return (await promisify(execFile)('nsenter', [...engine.enter, 'busybox', 'sh', '-c', script])).stdout.trim();
  }
  const eventually = { timeout: 20_000 };

  test('on a Mac that denies privileged ports, publishes 80 and 443 at other ports of the loopback', async () => {
    const { control, request } = await startGreeter({ 443: 443, 22: 23, 25: 2525 });
    const portErrors = {
      '80/tcp': 'exposing port TCP 127.0.0.1:80 -> 0.0.0.0:0: not allowed as current user.',
      '443/tcp': 'connecting to /var/run/com.docker.vmnetd.sock: connect: no such file or directory',
      '23/tcp': 'listen tcp 127.0.0.1:23: bind: permission denied',
      '2525/tcp': 'listen tcp 127.0.0.1:2525: bind: permission denied',
    };
    imitate({ portErrors });
    const requests = [{ ...request(80), containerPort: 80 }, request(443), request(22), request(25)];
    const listForwarders = async () =>
      (await engine.docker.json<{ Id: string; Ports: object[] | null }[]>('GET', '/containers/json'))
        .filter(({ Ports }) => Ports?.length)
        .map(({ Id, Ports }) => ({ Id, Ports }));
    expect(await control.publishPorts(requests)).toMatchObject([
      { localPort: 20080, note: expect.stringMatching(/does not permit .*127.0.0.1:80.*--publish=LOCAL_PORT:80/) },
      { localPort: 20443 },
      { localPort: 20023, note: expect.stringMatching(/127.0.0.1:23\..*--publish=LOCAL_PORT:22/) },
      { localPort: 2525, error: 'this computer does not permit Docker to listen on 127.0.0.1:2525' },
    ]);
    await expect.poll(() => greetingAt(20080), eventually).toBe('80');
    await expect.poll(() => greetingAt(20443), eventually).toBe('443');
    const forwarders = await listForwarders();
    expect(forwarders).toMatchObject(Array(3).fill({ Ports: [{ IP: '127.0.0.1' }] }));
    await control.publishPorts(requests);
    expect(await listForwarders()).toEqual(forwarders);
  });

  test('a trial finds out whether privileged ports are denied, and leaves nothing', async () => {
    const docker = new DockerClient(engine.socketPath);
    const portErrors: Record<string, string> = {};
    imitate({ portErrors });
    const trial = { Image: await ensureAgentImage(docker), Cmd: noOperation, port: 1023 };
    expect(await succeedsInContainer(docker, 'node-1', trial)).toBe(true);
    expect(await deniesPrivilegedPorts(docker, 'node-1')).toBe(false);
    portErrors['1023/tcp'] = 'listen tcp 127.0.0.1:1023: bind: address already in use';
    expect(await deniesPrivilegedPorts(docker, 'node-1')).toBe(false);
    portErrors['1023/tcp'] = 'listen tcp 127.0.0.1:1023: bind: permission denied';
    expect(await deniesPrivilegedPorts(docker, 'node-1')).toBe(true);
    expect(await docker.json('GET', '/containers/json', { query: { all: true } })).toEqual([]);
  });

  test('on a Mac whose AirPlay has port 5000, the engine still reaches a registry there', async () => {
    const { control, request } = await startGreeter();
    imitate({ portErrors: { '5000/tcp': 'listen tcp 127.0.0.1:5000: bind: address already in use' } });
    const platform = vi.spyOn(process, 'platform', 'get').mockReturnValue('darwin');
    onTestFinished(() => platform.mockRestore());
    expect(await control.publishPorts([request(5000)])).toMatchObject([
      { error: expect.stringMatching(/5000 is already in use, probably by AirPlay Receiver/) },
    ]);

    const registry = { ...request(5000), isRegistry: true };
    const relayed = [{ ...registry, localPort: 5000, note: expect.stringMatching(/^Only docker push.*AirPlay/) }];
    expect(await control.publishPorts([registry])).toEqual(relayed);
    expect(await control.publishPorts([registry])).toEqual(relayed);
    await expect.poll(() => greetingAt(5000), eventually).toBe('5000');
    await control.publishPorts([]);
    await expect.poll(() => greetingAt(5000), eventually).toBe('');
  });
});

// Finds the snapshot pages that nodes use, by running typical work on two of them. A page that is missed here is only
// slower at its first access.

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { LocalNetwork } from '../../src/base/env/node/local-network.ts';
import { createNodeEnv } from '../../src/base/env/node/node-env.ts';
import { ScaledClock } from '../../src/base/env/scaled-clock.ts';
import { createMemoryDisks } from '../../src/base/env/simulated/memory-disk.ts';
import { toBytes } from '../../src/base/lib/encoding/bytes.ts';
import type { EndpointSlice, Service } from '../../src/kubernetes/api/generated/types.ts';
import { plainContainer, plainSandbox } from '../../src/kubernetes/cri/plain-config.ts';
import { nftablesBackend } from '../../src/kubernetes/proxy/nftables/backend.ts';
import { routesOf } from '../../src/kubernetes/proxy/routes.ts';
import { BundledRegistry } from '../../src/nodes/image-store/bundled-registry.ts';
import { ImageStore } from '../../src/nodes/image-store/image-store.ts';
import { createEmulator } from '../../src/nodes/machine/emulator/emulator.ts';
import type { NodeImage } from '../../src/nodes/machine/image.ts';
import { Machine } from '../../src/nodes/machine/machine.ts';
import { PodSandboxes } from '../../src/nodes/v86/containers/pod-sandboxes.ts';
import { V86Os } from '../../src/nodes/v86/os.ts';
import { V86Runtime } from '../../src/nodes/v86/runtime.ts';

interface Node {
  /** 1 or 2. */
  number: number;
  machine: Machine;
  runtime: V86Runtime;
  os: V86Os;
}

const clusterCidr = '10.244.0.0/16';
const serviceIp = '10.96.0.10';
const addressOf = (number: number) => `172.18.0.${number + 1}`;
const rangeOf = (number: number) => `10.244.${number}.0/24`;

/**
 * Returns the pages that every node uses (`always`), and those that a first visit is likely to (`early`).
 * `layouts`: the directory of the container images.
 */
export async function usedPages(image: NodeImage, layouts: string): Promise<Record<'always' | 'early', Set<number>>> {
  const used = new Set<number>();
  const registry = new BundledRegistry(
    async (path) => new Response(readFileSync(join(layouts, path.slice('images/'.length)))),
  );
  const nodes: Node[] = [];
  for (const number of [1, 2]) {
    const machine = await Machine.boot({
      image,
      onFrames: (frames) => nodes.find((node) => node.number !== number)?.machine.receiveFrames(frames),
      createEmulator: (parts, listeners) => createEmulator(parts, listeners, { onPage: (page) => used.add(page) }),
    });
    const disk = createMemoryDisks().open('node');
    const env = createNodeEnv('node', { network: new LocalNetwork(), clock: new ScaledClock(), disk });
    const images = new ImageStore(machine, registry, image.manifest.preloaded);
    const sandboxes = new PodSandboxes(env, machine.agent);
    const runtime = new V86Runtime(
      { env, agent: machine.agent, clock: machine.clock, programs: {} },
      images,
      sandboxes,
      '',
    );
    nodes.push({ number, machine, runtime, os: new V86Os(env, machine, sandboxes) });
  }
  for (const act of [start, call, end]) await Promise.all(nodes.map(act));
  const always = new Set(used);
  await Promise.all(nodes.map(runExample));
  await Promise.all(nodes.map(({ machine }) => machine.stop()));
  return { always, early: used };
}

async function start({ number, machine, runtime, os }: Node): Promise<void> {
  const { signal } = new AbortController();
  await machine.agent.batch(['address', 'lo', '172.18.0.1/32']);
  await os.configureNetwork({
    nodeName: 'node',
    nodeIp: addressOf(number),
    podCidr: rangeOf(number),
    clusterCidr,
    routes: [{ podCidr: rangeOf(3 - number), via: addressOf(3 - number) }],
  });
  await Promise.all([os.info(), os.watchFiles('/tmp/watched', signal, () => {})]);
  await Promise.all([os.ports.listen(53, signal), os.ports.accept(53, signal, () => {})]);
  for (const name of ['a', 'b', 'c', 'd', 'e']) {
    const hostPath = await os.volumePath(name, 'files');
    await os.writeVolume(hostPath, [{ path: 'index.html', content: toBytes(name), mode: 0o644 }]);
    const sandbox = await runtime.runPodSandbox(plainSandbox(name, name));
    const mounts = [{ hostPath, containerPath: '/files', readonly: true }];
    const config = plainContainer('busybox', ['sh', '-c', 'echo up; sleep 600'], { mounts });
    const container = await runtime.createContainer(sandbox, config);
    await runtime.startContainer(container);
    await runtime.execSync(container, ['httpd', '-h', '/files'], 60);
  }
}

/** A Service's endpoints come and go; then it leads to the other node. */
async function call({ number, os }: Node): Promise<void> {
  const proxy = nftablesBackend(os);
  const node = { nodeName: 'node', nodeIp: addressOf(number), clusterCidr };
  const ports = ['TCP', 'UDP'].map((protocol) => ({ name: protocol.toLowerCase(), protocol, port: 80 }));
  const service: Service = {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { namespace: 'default', name: 'web' },
    spec: { clusterIP: serviceIp, ports },
  };
  for (const pods of [[2, 3], [], [2], [2, 3]]) {
    const slice: EndpointSlice = {
      apiVersion: 'discovery.k8s.io/v1',
      kind: 'EndpointSlice',
      metadata: { namespace: 'default', name: 'web', labels: { 'kubernetes.io/service-name': 'web' } },
      addressType: 'IPv4',
      ports,
      endpoints: pods.map((pod) => ({ addresses: [`10.244.${3 - number}.${pod}`] })),
    };
    await proxy.next(routesOf([service], [slice], node), node)?.write();
  }
  const { exitCode } = await os.run(['timeout', '120', 'wget', '-qO-', serviceIp]);
  if (exitCode !== 0) throw new Error("a node did not reach the other's pods");
}

async function end({ runtime, os }: Node): Promise<void> {
  await Promise.all([runtime.stats(), os.usage(), os.pids()]);
  for (const { id } of await runtime.listPodSandboxes()) {
    await runtime.stopPodSandbox(id);
    await runtime.removePodSandbox(id);
  }
}

/** The editor's example (src/ui/state/files/samples.ts), and the commands that people try first. */
async function runExample({ runtime, os }: Node): Promise<void> {
  const sandbox = await runtime.runPodSandbox(plainSandbox('web', 'web', { hostNetwork: true }));
  const container = await runtime.createContainer(sandbox, plainContainer('nginx:1.22', []));
  await runtime.startContainer(container);
  const script = 'until curl -s localhost; do sleep 0.2; done; ls -l /; cat /etc/hosts; env; ps; wget -qO- 127.0.0.1';
  await runtime.execSync(container, ['bash', '-c', script], 120);
  const probe = await os.probeHttp({
    scheme: 'http',
    host: '127.0.0.1',
    port: 80,
    path: '/',
    headers: [],
    timeoutSeconds: 60,
  });
  if (!probe.success) throw new Error(`nginx did not respond: ${probe.message}`);
  await runtime.stopPodSandbox(sandbox);
}

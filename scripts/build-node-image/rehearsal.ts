// Finds the pages of a saved machine that every node uses, by having one join a network and run pods. A page that is missed here costs a moment when it is first used.

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { plainContainer, plainSandbox } from '../../src/cri/plain-config.ts';
import { ImageStore } from '../../src/cri/v86/images.ts';
import { V86Os } from '../../src/cri/v86/os.ts';
import { Registry } from '../../src/cri/v86/registry.ts';
import { V86Runtime } from '../../src/cri/v86/runtime.ts';
import { Sandboxes } from '../../src/cri/v86/sandboxes.ts';
import { toBytes } from '../../src/env/bytes.ts';
import { LocalNetwork } from '../../src/env/node/local-network.ts';
import { createNodeEnv } from '../../src/env/node/node-env.ts';
import { ScaledClock } from '../../src/env/scaled-clock.ts';
import { createMemoryDisks } from '../../src/env/simulated/memory-disk.ts';
import { createEmulator } from '../../src/machine/emulator.ts';
import type { NodeImage } from '../../src/machine/image.ts';
import { Machine } from '../../src/machine/machine.ts';

/** Of the kinds that kube-proxy writes. */
const rules = `table ip rehearsal {
  comment "rules"
  set addresses { type ipv4_addr; elements = { 10.96.0.2 comment "one" }; }
  chain service {
    ip saddr != 10.244.0.0/16 meta mark set meta mark | 0x4000
    meta l4proto tcp dnat ip addr . port to numgen random mod 2 map { 0 : 10.244.1.2 . 80, 1 : 10.244.1.3 . 80 }
  }
  map services { type ipv4_addr . inet_proto . inet_service : verdict; elements = { 10.96.0.2 . tcp . 80 : goto service }; }
  chain output { type nat hook output priority -100; ip daddr . meta l4proto . th dport vmap @services; }
  chain input { type filter hook input priority -110; ct state new fib daddr type local tcp dport 1 reject; }
}
`;

/** `layouts`: the directory of the container images. */
export async function usedPages(image: NodeImage, layouts: string): Promise<Set<number>> {
  const used = new Set<number>();
  const machine = await Machine.boot({
    image,
    createEmulator: (parts, listeners) => createEmulator(parts, listeners, { onPage: (page) => used.add(page) }),
  });
  const disk = createMemoryDisks().open('node');
  const env = createNodeEnv('node', { network: new LocalNetwork(), clock: new ScaledClock(), disk });
  const registry = new Registry(
    async (path) => new Response(readFileSync(join(layouts, path.slice('images/'.length)))),
  );
  const images = new ImageStore(machine, registry, image.manifest.preloaded);
  const sandboxes = new Sandboxes(env, machine.agent);
  await rehearse(new V86Runtime(env, machine.agent, images, sandboxes, ''), new V86Os(env, machine, sandboxes));
  await machine.stop();
  return used;
}

async function rehearse(runtime: V86Runtime, os: V86Os): Promise<void> {
  const ranges = { podCidr: '10.244.1.0/24', clusterCidr: '10.244.0.0/16' };
  await os.configureNetwork({
    nodeName: 'node',
    nodeIp: '172.18.0.2',
    ...ranges,
    routes: [{ podCidr: '10.244.2.0/24', via: '172.18.0.3' }],
  });
  const { signal } = new AbortController();
  await Promise.all([os.info(), os.applyNftables(rules), os.watchFiles('/tmp/watched', signal, () => {})]);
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
  await os.run(['timeout', '5', 'wget', '-qO-', '10.96.0.2']);
  await Promise.all([runtime.stats(), os.usage(), os.pids()]);
  await os.applyNftables('flush chain ip rehearsal service; delete element ip rehearsal addresses { 10.96.0.2 }\n');
  await os.applyNftables('delete table ip rehearsal\n');
  for (const { id } of await runtime.listPodSandboxes()) {
    await runtime.stopPodSandbox(id);
    await runtime.removePodSandbox(id);
  }
}

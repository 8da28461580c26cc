// An in-process Linux node, kubelet and API server, for volume tests that inspect containers.

import { expect } from 'vitest';
import { LocalNetwork } from '../../../src/base/env/node/local-network.ts';
import { createNodeEnv } from '../../../src/base/env/node/node-env.ts';
import { ScaledClock } from '../../../src/base/env/scaled-clock.ts';
import { createMemoryDisks } from '../../../src/base/env/simulated/memory-disk.ts';
import type { Pod } from '../../../src/kubernetes/api/generated/types.ts';
import { startApiServer } from '../../../src/kubernetes/apiserver/index.ts';
import { standaloneConfig, adminToken as token } from '../../../src/kubernetes/apiserver/testing/standalone.ts';
import { configMaps, pods, RestClient, serviceAccounts } from '../../../src/kubernetes/client/index.ts';
import { startStandaloneEtcd } from '../../../src/kubernetes/etcd/standalone.ts';
import { startKubelet } from '../../../src/kubernetes/kubelet/index.ts';
import { fetchPublic } from '../../../src/nodes/machine/testing/image.ts';
import { createV86Node } from '../../../src/nodes/v86/index.ts';
import { nodePackages } from '../../../src/package-managers/node-packages.ts';

const server = 'http://kube-apiserver:6443';

export type LinuxNode = Awaited<ReturnType<typeof startLinuxNode>>;

export async function startLinuxNode() {
  const network = new LocalNetwork();
  const clock = new ScaledClock();
  const env = (name: string) => createNodeEnv(name, { network, clock, disk: createMemoryDisks().open(name) });
  const control = env('kube-apiserver-1');
  const api = await startApiServer(control, standaloneConfig(startStandaloneEtcd(control).client));
  const user = env('user');
  const fetch = (input: string, init?: RequestInit) => user.network.fetch(input, init);
  const client = new RestClient({ fetch, server, token, userAgent: 'test' });
  const metadata = { name: 'default', namespace: 'default' };
  await client.create(serviceAccounts, { metadata });
  await client.create(configMaps, {
    metadata: { ...metadata, name: 'kube-root-ca.crt' },
    data: { 'ca.crt': 'a certificate' },
  });
  const machine = env('node-1');
  const {
    runtime,
    os,
    machine: computer,
  } = await createV86Node(machine, {
    assets: fetchPublic,
    peers: ['node-1'],
    packages: nodePackages(),
  });
  const kubelet = await startKubelet(machine, {
    server,
    token,
    nodeName: 'node-1',
    nodeIp: '172.18.0.2',
    podCidr: '10.244.1.0/24',
    runtime,
    os,
  });
  const read = (name: string) => client.get(pods, { namespace: 'default', name });
  return {
    client,
    read,
    /** Creates a pod that sleeps, on the node. */
    async sleeper(name: string, spec: object, container: object = {}, more: object = {}): Promise<void> {
      const main = { name: 'main', image: 'busybox:1.37', command: ['sleep', '100000'], ...container };
      const pod = {
        metadata: { name, namespace: 'default', ...more },
        spec: { nodeName: 'node-1', terminationGracePeriodSeconds: 0, containers: [main], ...spec },
      };
      await client.create(pods, pod as unknown as Pod);
    },
    until: (name: string, condition: (pod: Pod) => boolean) =>
      expect.poll(async () => condition(await read(name)), { timeout: 90_000, interval: 200 }).toBe(true),
    /** Runs a shell script in the pod's container and returns its output. */
    async sh(name: string, script: string): Promise<string> {
      const id = (await read(name)).status?.containerStatuses?.[0]?.containerID?.split('//')[1] ?? '';
      const { stdout, stderr } = await runtime.execSync(id, ['sh', '-c', script], 60);
      return (new TextDecoder().decode(stdout) + new TextDecoder().decode(stderr)).trim();
    },
    async stop() {
      await kubelet.stop();
      await computer.stop();
      await api.stop();
      clock.close();
    },
  };
}

export const isRunning = ({ status }: Pod): boolean => status?.containerStatuses?.[0]?.state?.running !== undefined;
/** The container's waiting reason and message. */
export const waits = ({ status }: Pod): string => {
  const waiting = status?.containerStatuses?.[0]?.state?.waiting;
  return `${waiting?.reason}: ${waiting?.message}`;
};

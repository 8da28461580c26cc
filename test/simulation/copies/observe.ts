// What a learner can read in a cluster that has just booted, and what they can recover.

import { messageOf } from '../../../src/base/lib/errors.ts';
import { controlPlaneNodes } from '../../../src/cluster/config/config.ts';
import type { MemberInspection } from '../../../src/kubernetes/etcd/server/inspect.ts';
import type { AddonCluster } from '../../integration/support/index.ts';

/** Cluster ms in which the static pods start and etcd elects a leader, if they can. */
const bootTime = 12_000;

export const waitForBoot = (c: AddonCluster) => c.sleep(bootTime);

/** Undefined if kubectl fails. */
export async function configMapsOf(c: AddonCluster): Promise<string[] | undefined> {
  const { code, stdout } = await c.sh('kubectl get configmaps -o name --request-timeout=5s');
  if (code !== 0) return undefined;
  return stdout.match(/(?<=configmap\/)(?!kube-).+/g) ?? [];
}

async function memberOf(c: AddonCluster, name: string) {
  const { id, clusterId, voters, learners } = ((await c.cluster.inspect(name)) ?? {}) as Partial<MemberInspection>;
  const body = JSON.stringify({
    key: btoa('/registry/configmaps/default/'),
    range_end: btoa('/registry/configmaps/default0'),
    serializable: true,
    keys_only: true,
  });
  const range = async () => {
    const response = await c.cluster.host.outside.fetch(`http://${name}:2379/v3/kv/range`, { method: 'POST', body });
    const { kvs = [] } = (await response.json()) as { kvs?: { key: string }[] };
    return kvs.map(({ key }) => atob(key));
  };
  return { id, clusterId, voters, learners, keys: await c.run(range().catch(() => undefined)) };
}

async function read(c: AddonCluster) {
  const members = [];
  const files = [];
  for (const [at, { name }] of controlPlaneNodes(c.cluster.config).entries()) {
    members.push(await memberOf(c, `etcd-${at + 1}`));
    files.push((await c.sh(`ssh ${name} 'cat /etc/kubernetes/manifests/etcd.yaml /root/*.db | sha256sum'`)).stdout);
  }
  return { configMaps: await configMapsOf(c), members, files };
}

/** Reads the cluster, runs Restore control plane, reads it again and stops it. */
export async function observe(c: AddonCluster) {
  try {
    await waitForBoot(c);
    const readable = await read(c);
    const refusal = await c.run(c.cluster.restoreControlPlane!().catch(messageOf));
    return { readable, refusal, recovered: await read(c) };
  } finally {
    await c.stop();
  }
}

// A sandbox file with the objects of an earlier revision. Unlike a copy, it has no disks: no volumes, images, node files
// or other data directories of etcd.

import { historyUntil } from '../../../base/trace/history.ts';
import { keyRingBlob } from '../../../kubernetes/apiserver/encryption/rules.ts';
import type { Cluster } from '../../cluster.ts';
import { controlPlaneNodes } from '../../config/config.ts';
import { packSandbox, type SandboxContent } from '../../sandbox/sandbox-file.ts';
import { installedBlob, parseInstalled } from '../../static-control-plane/installed.ts';
import { backupAtRevision } from '../etcd/etcd-backup.ts';
import { requireSandbox } from '../sandboxes/list.ts';
import { readSettings, withFiles } from './export.ts';
import { nodeBlobsOf, readNodeDisks } from './process-disks.ts';

export async function exportAt(cluster: Cluster, moment: { revision: number; time: number }): Promise<Blob> {
  const { config } = cluster;
  const nodes = config.kubeadm && nodeBlobsOf(await readNodeDisks(config.name));
  const isSetUpByUser = (node: string) => parseInstalled(config, nodes?.[node]?.[installedBlob]) !== undefined;
  if (config.kubeadm && controlPlaneNodes(config).every(({ name }) => isSetUpByUser(name)))
    throw new Error(
      'a fork has no node files, which a cluster that you built with kubeadm needs. Duplicate the sandbox instead',
    );
  const sandbox = requireSandbox(config.name);
  const { kept } = readSettings(sandbox.id);
  const history = kept['drydock/rewind'];
  if (history) kept['drydock/rewind'] = JSON.stringify(historyUntil(JSON.parse(history), moment));
  const store = await backupAtRevision(cluster, moment.revision);
  // A fork starts with the original manifests, so it needs the keys to decrypt its objects.
  const staticPods: SandboxContent['staticPods'] = {};
  for (const [node, blobs] of Object.entries(nodes ?? {})) {
    const { keys = [] } = JSON.parse(blobs[keyRingBlob] ?? '{}');
    if (keys.length > 0) staticPods[node] = { [keyRingBlob]: JSON.stringify({ keys, recover: true }) };
  }
  const content = { now: moment.time, kept, store, ...(Object.keys(staticPods).length > 0 && { staticPods }) };
  return packSandbox(await withFiles(sandbox, content));
}

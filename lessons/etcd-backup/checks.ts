import { components } from '../../src/cluster/config/config.ts';
import { connectNode } from '../../src/cluster/node-client.ts';
import type { Deployment } from '../../src/kubernetes/api/generated/types.ts';
import type { Check, Look } from '../../src/lessons/check.ts';
import { running } from '../_helpers/queries.ts';

/** A snapshot's last line ends with its checksum. */
const snapshotTrailer = /"check":\d+\}\n$/;
const maxTrailerLength = 30;

const backup = '/opt/etcd-backup.db';
const files = (look: Look) => connectNode(look.cluster, 'controlplane').files;
const snapshot = async (look: Look) => new TextDecoder().decode(await files(look).read(backup));
const orders = (look: Look) => look.get<Deployment>('/apis/apps/v1/namespaces/default/deployments/orders');
const promotion = (look: Look) => look.get('/api/v1/namespaces/default/configmaps/promotion');

export const checks: Record<string, Check> = {
  ca: async ({ answer }) =>
    answer === '/etc/kubernetes/pki/etcd/ca.crt' || 'etcd has its own CA. Enter the value of --trusted-ca-file.',

  saved: async (look) => {
    const text = await snapshot(look);
    if (!text) return `There is no ${backup} on controlplane. Run etcdctl after ssh controlplane.`;
    const isComplete = snapshotTrailer.test(text.slice(-maxTrailerLength));
    return isComplete || `${backup} is not a complete snapshot. Save it again.`;
  },

  lost: async (look) => {
    if (await orders(look)) return 'The Deployment orders still exists.';
    return (await promotion(look)) !== undefined || 'Create the ConfigMap promotion.';
  },

  prepared: async (look) =>
    (await files(look).stat('/var/lib/etcd-restored/member/snap/db')) !== undefined ||
    'There is no database in /var/lib/etcd-restored on controlplane. Pass that path as --data-dir.',

  restored: async (look) => {
    const stopped = components.filter((component) => running(look, component).length === 0);
    if (stopped.length > 0) return `Not running: ${stopped.join(', ')}.`;
    if (await promotion(look)) return 'The ConfigMap promotion exists, so etcd still uses the old data.';
    const uid = (await orders(look))?.metadata.uid;
    if (!uid) return "The Deployment orders does not exist. Check the paths in etcd's manifest.";
    return (await snapshot(look)).includes(uid) || 'This orders is a new object: its UID is not in the snapshot.';
  },
};

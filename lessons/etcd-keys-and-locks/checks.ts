import { etcdApi, prefixRangeEnd } from '../../src/cluster/etcd-api.ts';
import type { Check, Look } from '../../src/lessons/check.ts';

/** Reads a key, or the first one under a prefix that ends with a slash. Revision 0 means the latest. */
async function read({ cluster }: Look, key: string, revision = 0) {
  const request = { key, revision, rangeEnd: key.endsWith('/') ? prefixRangeEnd(key) : '', limit: 1 };
  const members = cluster.processes().filter(({ role, state }) => role === 'etcd' && state === 'running');
  const { kvs } = await Promise.any(members.map(({ name }) => etcdApi(cluster, name).range(request)));
  return kvs?.[0];
}

const server = '/shop/servers/api-1';

export const checks: Record<string, Check> = {
  revision: async (look) =>
    (await read(look, '/registry/configmaps/default/checkout'))?.modRevision === Number(look.answer) ||
    'Look for the line "ModRevision". "Revision" belongs to the whole store, and "Version" counts writes.',

  history: async (look) => {
    if ((await read(look, '/shop/discount'))?.value !== '25') return 'The current value of /shop/discount is not 25.';
    const old = await read(look, '/shop/discount', Number(look.answer)).catch(() => undefined);
    if (!old) return 'The key cannot be read at that revision. Try its CreateRevision.';
    return old.value === '10' || `At that revision, the value was ${old.value}.`;
  },

  sold: async (look) => {
    const order = await read(look, '/shop/orders/1001');
    if (!order) return 'The key /shop/orders/1001 does not exist.';
    const stock = await read(look, '/shop/stock');
    if (stock?.value !== '0') return 'The value of /shop/stock is not 0.';
    return (
      stock.modRevision === order.modRevision ||
      'The keys were written at different revisions. Set /shop/stock to 1 again, and use etcdctl txn.'
    );
  },

  registered: async (look) => {
    const kv = await read(look, server);
    if (!kv) return `The key ${server} does not exist. If the lease has expired, grant another.`;
    const hasLease = (kv.lease ?? '0') !== '0';
    return hasLease || 'The key has no lease. Put it again with --lease.';
  },

  expired: async (look) => {
    if (await read(look, server)) return 'The key still exists. Wait until its lease expires.';
    return look.answer?.toUpperCase() === 'DELETE' || 'The type is the word that the watch prints above the key.';
  },

  locked: async (look) => {
    const report = await read(look, '/shop/report');
    if (!report) return 'The key /shop/report does not exist.';
    return (
      (await read(look, '/shop/lock/', report.modRevision)) !== undefined ||
      'Nobody held /shop/lock when the report was written. Pass the put command to etcdctl lock.'
    );
  },
};

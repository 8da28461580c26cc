import type { ConfigMap, ResourceQuota, Secret } from '../../src/kubernetes/api/generated/types.ts';
import { type Check, type Look, labelled } from '../../src/lessons/check.ts';
import { count } from '../_helpers/queries.ts';

/** The number of times that one run of race-increment.sh increments the counter. */
const incrementsPerRun = 10;

const configMaps = '/api/v1/namespaces/default/configmaps';
const valueIn = (configMap: ConfigMap | undefined) => Number(configMap?.data?.['value'] ?? 0);
const counterValue = async (look: Look) => valueIn(await look.get<ConfigMap>(`${configMaps}/counter`));

/** Counts requests rather than commits, because a patch that writes the current value commits nothing. */
const successfulWrites = (look: Look, verb: 'patch' | 'update'): number =>
  look.trace.events({ gates: ['request'], afterSeq: look.began }).filter(({ detail }) => {
    const { resource, name } = detail.objectRef ?? {};
    return detail.verb === verb && detail.responseStatus === 200 && resource === 'configmaps' && name === 'counter';
  }).length;

const usedSeats = async (look: Look) => (await look.list<Secret>('/api/v1/namespaces/licenses/secrets')).length;

export const checks: Record<string, Check> = {
  'lost-ships': async (look) => {
    const writes = successfulWrites(look, 'patch');
    const value = await counterValue(look);
    if (writes <= incrementsPerRun) return 'Run two instances of race-increment.sh concurrently.';
    return (
      value < writes ||
      `No increment was lost: the counter is ${value} after ${writes} writes. Run both instances concurrently.`
    );
  },

  'all-counted': async (look) => {
    const value = await counterValue(look);
    if (value > 20) return `The counter is ${value}. Set it to 0 before you run the scripts.`;
    if (value !== 20) return `The counter is ${value}.`;
    return (
      successfulWrites(look, 'update') >= 20 ||
      'The counter is 20, but not from 20 compare-and-swap updates. Set it to 0 and use race-increment-cas.sh.'
    );
  },

  'own-part': async (look) => {
    const shards = await labelled<ConfigMap>(look, configMaps, { 'shard-of': 'counter' });
    if (shards.length === 0) return 'No ConfigMap has the label shard-of=counter yet.';
    if (shards.length === 1)
      return `Only ${shards[0]?.metadata.name} has the label shard-of=counter. Add another shard.`;
    const total = shards.reduce((sum, shard) => sum + valueIn(shard), 0);
    return total === 20 || `The shards add up to ${total}.`;
  },

  overshoot: async (look) => {
    const used = await usedSeats(look);
    if (used === 0) return 'The namespace licenses has no Secrets. Run the eight clients.';
    return used > 5 || `Found ${count(used, 'Secret')} in licenses. Delete all, and run the clients concurrently.`;
  },

  five: async (look) => {
    const quotas = await look.list<ResourceQuota>('/api/v1/namespaces/licenses/resourcequotas');
    const limits = quotas.flatMap(({ spec }) => spec?.hard?.['count/secrets'] ?? spec?.hard?.['secrets'] ?? []);
    if (limits.length === 0) return 'Nothing limits the number of Secrets in the namespace licenses.';
    if (!limits.some((limit) => String(limit) === '5')) return `The limit is ${limits.join(' and ')}, not 5.`;
    const used = await usedSeats(look);
    if (used > 5)
      return `There are ${used} Secrets. A quota does not delete existing objects: delete them and run the clients again.`;
    return used === 5 || `Found ${count(used, 'Secret')} in licenses. Run the eight clients.`;
  },
};

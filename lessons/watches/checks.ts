import { elapsedSince, instantOf } from '../../src/base/lib/async/date-steps.ts';
import type { ConfigMap } from '../../src/kubernetes/api/generated/types.ts';
import type { Check, Look } from '../../src/lessons/check.ts';
import { podNamed, running, wasKilled } from '../_helpers/queries.ts';

const configMaps = '/api/v1/namespaces/default/configmaps';
const release = (look: Look) => look.get<ConfigMap>(`${configMaps}/release`);

const stageCount = 3;
const maxHistoryReads = 12;
const kindPrefixOrQuote = /^configmaps?\/|"/gi;

/** The last three stages, newest first. They come from etcd's history, which survives a page reload. */
async function recentStages(look: Look): Promise<string[]> {
  const stages: string[] = [];
  let version = await release(look);
  for (let reads = 0; reads < maxHistoryReads; reads++) {
    if (!version || stages.length >= stageCount) break;
    const stage = version.data?.['stage'] ?? '';
    if (stage !== stages.at(-1)) stages.push(stage);
    const previous = Number(version.metadata.resourceVersion) - 1;
    const older = await look
      .list<ConfigMap>(`${configMaps}?resourceVersionMatch=Exact&resourceVersion=${previous}`)
      .catch(() => []); // compacted
    version = older.find(({ metadata }) => metadata.name === 'release');
  }
  return stages;
}

/** The matching writes since the lesson started. */
const writes = (look: Look, verb: string, subject: { kind: string; name?: string }) =>
  look.trace
    .events({ gates: ['committed'], subject, afterSeq: look.began })
    .filter(({ detail }) => detail.verb === verb);

/** Generous enough for a busy computer. */
const maxDelayMs = 20_000;
const retry = 'Delete the ConfigMap, run "kubectl run indexer --image=nginx" and try again.';

export const checks: Record<string, Check> = {
  'three-steps': async (look) => {
    const stage = (await release(look))?.data?.['stage'] ?? 'unset';
    if (stage !== 'production') return `The stage of release is ${stage}.`;
    return (
      (await recentStages(look)).join() === 'production,canary,test' ||
      'Set the stage to test, canary and production, in that order.'
    );
  },

  gull: async (look) => {
    const names = writes(look, 'delete', { kind: 'ConfigMap' })
      .map(({ subject }) => subject?.name)
      .filter((name) => name?.startsWith('lock-'));
    if (names.length === 0) return 'Run watch-lock.sh first.';
    const answer = look.answer?.replace(kindPrefixOrQuote, '');
    return names.includes(answer) || `The script did not create "${answer}". Look for a DELETED event in the watch.`;
  },

  restarted: async (look) => {
    if (!wasKilled(look, 'kube-apiserver')) return 'The process that holds the watch cache has not been killed.';
    return running(look, 'kube-apiserver').length > 0 || 'The API server is stopped. Select it and press Start.';
  },

  gone: async (look) => {
    const marker = await look.get<ConfigMap>(`${configMaps}/indexer-deleted`);
    const pod = await podNamed(look, 'indexer');
    if (!marker)
      return pod
        ? 'The pod indexer still exists. Start the waiting command, then delete the pod.'
        : 'The pod was deleted, but the ConfigMap indexer-deleted does not exist.';
    if (pod) return 'The ConfigMap was created while the pod still exists. Delete the ConfigMap and try again.';
    const deleted = writes(look, 'delete', { kind: 'Pod', name: 'indexer' }).at(-1)?.time ?? 0;
    const created = writes(look, 'create', { kind: 'ConfigMap', name: 'indexer-deleted' }).at(-1)?.time ?? 0;
    const delay = elapsedSince(deleted, { ...instantOf(look.cluster.clock), date: created });
    if (created < deleted) return `The ConfigMap was created before the pod was deleted. ${retry}`;
    return delay <= maxDelayMs || `The ConfigMap was created ${Math.round(delay / 1000)} seconds late. ${retry}`;
  },
};

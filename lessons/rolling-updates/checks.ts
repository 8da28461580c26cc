import type { Deployment, Pod, ReplicaSet } from '../../src/kubernetes/api/generated/types.ts';
import { type Check, isReady, type Look, labelled, ownWrites } from '../../src/lessons/check.ts';
import { count, podNamed } from '../_helpers/queries.ts';

const startFailure = /ImagePull|CrashLoop|InvalidImage/;
const defaultGraceSeconds = 30;

const shop = '/apis/apps/v1/namespaces/default/deployments/shop';

async function pods(look: Look): Promise<{ all: Pod[]; ready: Pod[] }> {
  const all = await labelled<Pod>(look, '/api/v1/namespaces/default/pods', { app: 'shop' });
  return { all, ready: all.filter(isReady) };
}

const imageOf = (pod: Pod) => pod.spec.containers[0]?.image ?? '';

const hookOf = (workload: Deployment | ReplicaSet | undefined) =>
  workload?.spec?.template?.spec?.containers[0]?.lifecycle?.preStop;

const revisionOf = ({ metadata }: ReplicaSet) => Number(metadata.annotations?.['deployment.kubernetes.io/revision']);

/** The ReplicaSets, newest revision first, and whether only the newest has pods, including terminating ones. */
async function rollout(look: Look): Promise<{ sets: ReplicaSet[]; isComplete: boolean }> {
  const sets = await labelled<ReplicaSet>(look, '/apis/apps/v1/namespaces/default/replicasets', { app: 'shop' });
  sets.sort((a, b) => revisionOf(b) - revisionOf(a));
  const all = await look.list<Pod>('/api/v1/namespaces/default/pods?labelSelector=app%3Dshop');
  const isCurrent = (pod: Pod) => isReady(pod) && pod.metadata.ownerReferences?.[0]?.uid === sets[0]?.metadata.uid;
  return { sets, isComplete: all.length >= 4 && all.every(isCurrent) };
}

export const checks: Record<string, Check> = {
  rolled: async (look) => {
    const { all, ready } = await pods(look);
    const current = ready.filter((pod) => imageOf(pod).endsWith('nginx:1.26')).length;
    if (current === 0) {
      const images = new Set(all.map(imageOf));
      return `The pods run ${[...images].join(' and ') || 'nothing'}, not nginx:1.26. Check the image in the pod template.`;
    }
    return current >= 4 && all.length === 4 ? true : `${current} of 4 pods run the new version.`;
  },

  'stuck-and-open': async (look) => {
    const deployment = await look.get<Deployment>(shop);
    const { all, ready } = await pods(look);
    const waiting = all.length - ready.length;
    const stuck = (deployment?.status?.updatedReplicas ?? 0) > 0 && (deployment?.status?.unavailableReplicas ?? 0) > 0;
    const cannotStart = all.some(
      ({ spec, status }) =>
        !spec.nodeName ||
        status?.containerStatuses?.some(({ state }) => startFailure.test(state?.waiting?.reason ?? '')),
    );
    if (!stuck || waiting === 0 || !cannotStart) return 'No rollout is stalled. Set an image that does not exist.';
    return ready.length >= 3 ? true : `Only ${ready.length} of 4 pods are ready.`;
  },

  back: async (look) => {
    const { all, ready } = await pods(look);
    if (all.length > ready.length)
      return `${all.length - ready.length} of ${all.length} pods are not ready. Roll back to a revision that worked.`;
    // the update, the failed update and the rollback each add a revision
    const { annotations } = (await look.get<Deployment>(shop))?.metadata ?? {};
    const revision = Number(annotations?.['deployment.kubernetes.io/revision'] ?? 0);
    // a recreated Deployment starts again at revision 1
    const writes = ownWrites(look, { kind: 'Deployment', namespace: 'default', name: 'shop' });
    const hasRolledBack = revision >= 4 || writes >= 3;
    return (ready.length === 4 && hasRolledBack) || 'Start a failing rollout first, then roll it back.';
  },

  'never-fewer': async (look) => {
    const maxUnavailable = (await look.get<Deployment>(shop))?.spec?.strategy?.rollingUpdate?.maxUnavailable;
    if (!/^0%?$/.test(`${maxUnavailable}`))
      return `maxUnavailable is ${maxUnavailable ?? 'not set'}, which allows unavailable pods during a rollout.`;
    const { all, ready } = await pods(look);
    const current = ready.filter((pod) => imageOf(pod).endsWith('nginx:1.27')).length;
    return current >= 4 && all.length === 4 ? true : `${current} of 4 pods run nginx:1.27.`;
  },

  'client-running': async (look) => {
    const client = await podNamed(look, 'client');
    if (!client || !isReady(client)) return 'The pod client is not running. Apply client.yaml.';
    const { sets, isComplete } = await rollout(look);
    if ((sets[0]?.metadata.creationTimestamp ?? '') < (client.metadata.creationTimestamp ?? ''))
      return 'No rollout has started since client was created. Run kubectl rollout restart deployment/shop.';
    return isComplete || 'The rollout has not finished yet.';
  },

  'no-drops': async (look) => {
    const deployment = await look.get<Deployment>(shop);
    const hook = hookOf(deployment);
    if (!hook) return 'The container nginx has no preStop hook.';
    const grace = deployment?.spec?.template.spec?.terminationGracePeriodSeconds ?? defaultGraceSeconds;
    if (grace <= (hook.sleep?.seconds ?? 1))
      return `The grace period of ${count(grace, 'second')} cuts the hook short. Raise terminationGracePeriodSeconds.`;
    if (!isReady(await podNamed(look, 'client'))) return 'The pod client is not running. Apply client.yaml.';
    const { sets, isComplete } = await rollout(look);
    if (!isComplete) return 'The rollout has not finished yet.';
    if (!hookOf(sets[1])) return 'The pods that the last rollout stopped had no hook. Restart the Deployment again.';
    // The log is read from the start of the first new container, because the previous rollout's last pod may still
    // have been stopping when this rollout began.
    const startTimes = (await pods(look)).ready.map(
      ({ status }) => status?.containerStatuses?.[0]?.state?.running?.startedAt,
    );
    const [firstStart] = startTimes.sort();
    const log = await look.fetch(`/api/v1/namespaces/default/pods/client/log?sinceTime=${firstStart}`);
    const text = await log.text();
    if (!log.ok) return 'The log of client is unavailable.';
    const failed = text.match(/^request failed/gm)?.length ?? 0;
    const advice = deployment?.spec?.template.spec?.containers[0]?.readinessProbe
      ? 'Restart it again, with a longer delay if that recurs.'
      : 'Add a readiness probe, so that new pods get no requests before they listen.';
    return failed === 0 || `${count(failed, 'request')} failed during the last rollout of shop. ${advice}`;
  },
};

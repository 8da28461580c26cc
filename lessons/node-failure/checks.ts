import type { CoreV1Event, Deployment, Node, PodDisruptionBudget } from '../../src/kubernetes/api/generated/types.ts';
import { labelSelectorAsSelector, selectorMatches } from '../../src/kubernetes/api/selection/labels.ts';
import { type Check, isReady, type Look } from '../../src/lessons/check.ts';
import { podsOf } from '../_helpers/queries.ts';

const maxTolerationSeconds = 30;

const isDown = (look: Look) =>
  look.cluster.processes().some(({ name, state }) => name === 'node-2' && state === 'killed');
const isNodeReady = async (look: Look) => isReady(await look.get<Node>('/api/v1/nodes/node-2'));
const readyPods = async (look: Look) => (await podsOf(look, 'sessions')).filter(isReady);

/** Whether node-2 became NotReady after the Deployment was created. */
async function wasNotReady(look: Look): Promise<boolean> {
  const deployment = await look.get<Deployment>('/apis/apps/v1/namespaces/default/deployments/sessions');
  const events = await look.list<CoreV1Event>('/api/v1/namespaces/default/events');
  return events.some(
    ({ reason, involvedObject, lastTimestamp }) =>
      reason === 'NodeNotReady' &&
      involvedObject.name === 'node-2' &&
      Date.parse(`${lastTimestamp}`) >= Date.parse(`${deployment?.metadata.creationTimestamp}`),
  );
}

export const checks: Record<string, Check> = {
  'not-ready': async (look) => {
    if (!isDown(look))
      return look.cluster.faults.cuts.some(({ a, b }) => a === 'node-2' || b === 'node-2')
        ? 'node-2 is only disconnected, so its pods are still running. Press Reconnect, then Kill.'
        : 'node-2 is running. Select it in the cluster view and press Kill.';
    return !(await isNodeReady(look)) || 'node-2 is down, but its status is still Ready. Wait, or press +1 min.';
  },

  'lit-again': async (look) => {
    if (!isDown(look)) return 'node-2 must stay down during this step. Select it and press Kill.';
    const { length } = (await readyPods(look)).filter(({ spec }) => spec.nodeName === 'node-1');
    return length >= 2 || `${length} of 2 pods are ready on node-1. Eviction takes five minutes: press +5 min.`;
  },

  'home-again': async (look) => {
    if (isDown(look)) return 'node-2 is still down. Select it and press Start.';
    if (!(await isNodeReady(look))) return 'node-2 is not Ready yet.';
    return (await wasNotReady(look)) || 'node-2 has not been NotReady during this lesson. Complete step 1 first.';
  },

  soon: async (look) => {
    const pods = await readyPods(look);
    const timeouts = pods.map(({ spec }) => {
      const toleration = spec.tolerations?.find(
        ({ key, effect }) => (!key || key === 'node.kubernetes.io/unreachable') && (!effect || effect === 'NoExecute'),
      );
      return toleration ? (toleration.tolerationSeconds ?? Number.POSITIVE_INFINITY) : 0;
    });
    const longest = Math.max(0, ...timeouts);
    if (longest > maxTolerationSeconds) {
      const duration = Number.isFinite(longest) ? `for ${longest} seconds` : 'indefinitely';
      return `A sessions pod tolerates an unreachable node ${duration}.`;
    }
    return pods.length >= 2 || `${pods.length} of 2 pods are ready.`;
  },

  budget: async (look) => {
    const budget = await look.get<PodDisruptionBudget>(
      '/apis/policy/v1/namespaces/default/poddisruptionbudgets/sessions',
    );
    if (!budget) return 'There is no PodDisruptionBudget named sessions yet.';
    const { selector, minAvailable, maxUnavailable } = budget.spec ?? {};
    const selects = (app: string) => !!selector && selectorMatches(labelSelectorAsSelector(selector), { app });
    if (!selects('sessions')) return 'The selector does not match the label app=sessions, which all revisions have.';
    if (selects('other')) return 'The selector also matches the pods of other applications.';
    if (minAvailable !== undefined)
      return 'With minAvailable, the number of allowed disruptions changes with the replicas.';
    return (
      maxUnavailable === 1 || `maxUnavailable is ${maxUnavailable ?? 'not set'}. It must be one pod, at any scale.`
    );
  },
};

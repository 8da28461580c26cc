import type { DaemonSet, Node } from '../../src/kubernetes/api/generated/types.ts';
import type { Check, Look, Verdict } from '../../src/lessons/check.ts';

async function runsOnEveryNode(look: Look, name: string): Promise<Verdict> {
  const set = await look.get<DaemonSet>(`/apis/apps/v1/namespaces/default/daemonsets/${name}`);
  if (!set) return `There is no DaemonSet named ${name}.`;
  const { observedGeneration, numberReady = 0, updatedNumberScheduled = 0 } = set.status ?? {};
  if (observedGeneration !== set.metadata.generation) return 'Waiting for the DaemonSet controller.';
  const nodes = (await look.list<Node>('/api/v1/nodes')).length;
  if (numberReady < nodes) return `${numberReady} of ${nodes} nodes have a ready ${name} pod.`;
  return updatedNumberScheduled >= nodes || `${updatedNumberScheduled} of ${nodes} pods are up to date.`;
}

/** Whether the learner deleted an agent after changing node-2. */
function deletedAfterCordon({ trace, began }: Look): boolean {
  const writes = trace.events({ gates: ['committed'], afterSeq: began }).flatMap(({ subject, detail }) => {
    const { user, verb } = detail;
    return user === 'kubernetes-admin' && subject ? [{ name: subject.name, verb }] : [];
  });
  const cordonIndex = writes.findIndex(({ name }) => name === 'node-2');
  if (cordonIndex === -1) return false;
  return writes.slice(cordonIndex).some(({ name, verb }) => verb === 'delete' && name.startsWith('log-agent-'));
}

export const checks: Record<string, Check> = {
  'on-every-node': (look) => runsOnEveryNode(look, 'log-agent'),

  replaced: async (look) => {
    if (!deletedAfterCordon(look)) return 'Cordon node-2 first, then delete its log-agent pod.';
    const node = await look.get<Node>('/api/v1/nodes/node-2');
    return node?.spec?.unschedulable ? 'node-2 is still cordoned.' : runsOnEveryNode(look, 'log-agent');
  },

  updated: (look) => runsOnEveryNode(look, 'log-agent'),

  converted: (look) => runsOnEveryNode(look, 'node-monitor'),
};

import { intentOf } from '../../src/base/trace/intents.ts';
import type { Deployment, Node } from '../../src/kubernetes/api/generated/types.ts';
import { type Check, isKill, isReady, type Look } from '../../src/lessons/check.ts';
import { podNamed, running, wasKilled } from '../_helpers/queries.ts';

const versionAnswer = /^v?(?<version>\d+\.\d+\S*)$/i;

const deployment = (look: Look) => look.get<Deployment>('/apis/apps/v1/namespaces/default/deployments/hello-app');

/** A hint, unless all instances of the component are stopped. */
function stopHint(look: Look, role: string): string | undefined {
  const [name] = running(look, role);
  return name && `${name} is still running. Select it in the cluster view and press Kill.`;
}

/** A hint, unless the component was killed and all its instances are running again. */
function restartHint(look: Look, role: string): string | undefined {
  if (!wasKilled(look, role)) return `No ${role} process has been killed yet.`;
  const stopped = look.cluster.processes().find((each) => each.role === role && each.state !== 'running');
  return stopped && `${stopped.name} is not running. Select it in the cluster view and press Start.`;
}

/** For each etcd outage that has ended, the largest number of members that were down at once. */
function outageSizes(look: Look, members: string[]): number[] {
  const sizes: number[] = [];
  const down = new Set<string>();
  let peak = 0;
  for (const event of look.trace.events({ gates: ['process'], afterSeq: look.began })) {
    if (!members.includes(event.component)) continue;
    if (isKill(event)) down.add(event.component);
    else if (intentOf(event, 'running')) down.delete(event.component);
    peak = Math.max(peak, down.size);
    if (peak > 0 && down.size === 0) {
      sizes.push(peak);
      peak = 0;
    }
  }
  return sizes;
}

/** Passes after an outage that left etcd with a bare quorum, even if an earlier one did not. */
const keptQuorum: Check = async (look) => {
  const members = look.cluster.processes().flatMap(({ name, role }) => (role === 'etcd' ? [name] : []));
  const spare = Math.floor((members.length - 1) / 2);
  const tooMany = (down: number) => `With ${down} of ${members.length} members down at once, etcd has no quorum.`;

  const down = members.length - running(look, 'etcd').length;
  if (down > spare) return `${tooMany(down)} Start them all, then try again with fewer.`;
  const hint = restartHint(look, 'etcd');
  if (hint) return hint;

  const sizes = outageSizes(look, members);
  if (sizes.includes(spare)) return true;
  const latest = sizes.at(-1);
  return latest ? `${tooMany(latest)} All are running again, so try with fewer.` : 'Waiting for etcd to restart.';
};

export const checks: Record<string, Check> = {
  version: async (look) => {
    const version = versionAnswer.exec(look.answer ?? '')?.groups?.version;
    const nodes = await look.list<Node>('/api/v1/nodes');
    // The trailing dots let "1.36" match v1.36.0, but keep "1.3" from matching it.
    return (
      nodes.some(({ status }) => `${status?.nodeInfo?.kubeletVersion}.`.startsWith(`v${version}.`)) ||
      'Read the VERSION column of kubectl get nodes.'
    );
  },

  'api-restarted': async (look) => restartHint(look, 'kube-apiserver') ?? true,

  'etcd-restarted': keptQuorum,

  unscheduled: async (look) => {
    const hint = stopHint(look, 'kube-scheduler');
    if (hint) return hint;
    const pod = await podNamed(look, 'hello-2');
    if (!pod) return 'There is no pod named hello-2 yet.';
    return !pod.spec.nodeName || 'The pod was already scheduled. Run kubectl delete pod hello-2 and create it again.';
  },

  scheduled: async (look) =>
    restartHint(look, 'kube-scheduler') ??
    (isReady(await podNamed(look, 'hello-2')) || 'Waiting for the pod to be scheduled and started.'),

  'no-pods': async (look) => {
    const hint = stopHint(look, 'kube-controller-manager');
    if (hint) return hint;
    const found = await deployment(look);
    if (!found) return 'There is no Deployment named hello-app yet.';
    return (
      !found.status?.observedGeneration ||
      'A controller has already processed it. Run kubectl delete deployment hello-app and create it again.'
    );
  },

  deployed: async (look) =>
    restartHint(look, 'kube-controller-manager') ??
    (!!(await deployment(look))?.status?.readyReplicas || 'Waiting for the pod to be created and started.'),
};

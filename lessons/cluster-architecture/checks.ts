import type { Deployment, Node } from '../../src/api/generated/types.ts';
import { type Check, isReady, type Look } from '../../src/lessons/check.ts';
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

  'etcd-restarted': async (look) => restartHint(look, 'etcd') ?? true,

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

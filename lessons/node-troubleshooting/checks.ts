import { connectNode } from '../../src/cluster/node-client.ts';
import type { UnitStatus } from '../../src/cluster/systemd/manager.ts';
import type { Node } from '../../src/kubernetes/api/generated/types.ts';
import { type Check, isReady, type Look } from '../../src/lessons/check.ts';
import { podNamed, podsOf } from '../_helpers/queries.ts';

const minIdPrefixLength = 4;

const isRunning = ({ cluster }: Look, process: string) =>
  cluster.processes().some(({ name, state }) => name === process && state === 'running');

export const checks: Record<string, Check> = {
  'unit-state': async ({ answer = '' }) =>
    /activating|auto-restart/i.test(answer) || 'Look at the line that begins with "Active:".',

  'container-id': async ({ cluster, answer = '' }) => {
    const containers = await connectNode(cluster, 'node01').runtime.listContainers();
    const frontends = containers.filter(({ metadata }) => metadata.name === 'frontend');
    if (answer.length >= minIdPrefixLength && frontends.some(({ id }) => id.startsWith(answer))) return true;
    return frontends.some(({ podSandboxId }) => podSandboxId.startsWith(answer))
      ? 'That is the ID of its pod sandbox. Use the column CONTAINER.'
      : 'Copy the column CONTAINER from the row whose NAME is frontend.';
  },

  'node-ready': async (look) => {
    const units: UnitStatus[] = await (await connectNode(look.cluster, 'node01').fetch('/units')).json();
    const state = units.find(({ name }) => name === 'kubelet')?.sub;
    if (state === 'auto-restart') return 'The kubelet still exits when it starts. Its journal has the reason.';
    if (state !== 'running') return 'The kubelet is stopped. Start it with systemctl.';
    return (
      isReady(await look.get<Node>('/api/v1/nodes/node01')) || 'The kubelet is running, but node01 is not Ready yet.'
    );
  },

  scheduler: async (look) => {
    if (!isRunning(look, 'kube-scheduler-1'))
      return 'The scheduler is not running. Correct its manifest on controlplane.';
    return (await podsOf(look, 'reports')).some(isReady) || 'The scheduler is running. Wait for the pod of reports.';
  },

  'api-down': async (look) => !isRunning(look, 'kube-apiserver-1') || 'The API server is still running.',

  'api-up': async (look) => {
    if (!isRunning(look, 'kube-apiserver-1')) return "The API server is not running. Read its container's log.";
    const node = await look.get<Node>('/api/v1/nodes/controlplane');
    return isReady(node) || 'The API server is running, but controlplane is not Ready yet.';
  },

  'static-pod': async (look) => {
    const pod = await podNamed(look, 'diagnostics-node01');
    if (!pod?.metadata.ownerReferences?.some(({ kind }) => kind === 'Node')) {
      if (await podNamed(look, 'diagnostics-controlplane')) return 'The manifest is on controlplane, not on node01.';
      const ordinaryPod = pod ?? (await podNamed(look, 'diagnostics'));
      return ordinaryPod
        ? 'That pod was created through the API server. Delete it, and put its manifest on node01.'
        : 'The kubelet of node01 reports no static pod named diagnostics in the namespace default.';
    }
    if (!pod.spec.containers.some(({ image }) => image?.includes('nginx'))) return 'No container has the image nginx.';
    return isReady(pod) || 'diagnostics-node01 is not ready yet.';
  },
};

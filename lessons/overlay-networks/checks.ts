import { leaseOf } from '../../src/addons/flannel/lease.ts';
import type { DaemonSet, Node } from '../../src/kubernetes/api/generated/types.ts';
import { type Check, isReady, type Look } from '../../src/lessons/check.ts';
import { flannelDaemons, flannelPods, flannelRunsWith } from '../_helpers/flannel.ts';
import { count, podNamed } from '../_helpers/queries.ts';

const daemonSet = (look: Look) =>
  look.get<DaemonSet>('/apis/apps/v1/namespaces/kube-flannel/daemonsets/kube-flannel-ds');
const notInstalled = 'Flannel is not installed. Run addons enable flannel.';

export const checks: Record<string, Check> = {
  router: async ({ answer }) => {
    if (answer === '172.18.2.1') return "That is the router's address in rack-b. It responds from the one in rack-a.";
    return answer === '172.18.1.1' || 'Enter the address on the last line that traceroute prints.';
  },

  installed: async (look) => {
    if (!(await daemonSet(look))) return notInstalled;
    for (const name of ['client', 'web-a', 'web-b']) {
      const pod = await podNamed(look, name);
      if (!pod) return `There is no pod ${name}. Apply overlay-pods.yaml.`;
      if (!isReady(pod)) return `${name} is not ready yet.`;
    }
    return true;
  },

  vtep: async (look) => {
    const nodes = await look.list<Node>('/api/v1/nodes');
    const owner = nodes.find((node) => leaseOf(node)?.vtep?.VtepMAC === look.answer?.toLowerCase())?.metadata.name;
    if (!owner) return 'No VTEP has that address. Look up the next hop 10.244.3.0 in the neighbour table.';
    return owner === 'node-3' || `That is the VTEP of ${owner}.`;
  },

  outer: async (look) => {
    const { podIP, hostIP } = (await podNamed(look, 'web-b'))?.status ?? {};
    if (!podIP) return 'web-b is not running. Complete step 2 first.';
    if (look.answer === podIP) return "That is the pod's address, which is in the inner header.";
    return look.answer === hostIP || 'Enter the outer destination of the request, without the port.';
  },

  stopped: async (look) => {
    if (!(await daemonSet(look))) return notInstalled;
    const { length } = await flannelPods(look);
    return length === 0 || `Flannel still has ${count(length, 'pod')}. A DaemonSet replaces those that you delete.`;
  },

  restarted: async (look) => {
    // one change of the spec stops the daemons, and another starts them
    if (((await daemonSet(look))?.metadata.generation ?? 0) < 3) return 'Stop the daemons, then undo that change.';
    const { missing } = await flannelDaemons(look);
    return missing === 0 || `The daemon is not running on ${count(missing, 'node')}.`;
  },

  'host-gw': (look) =>
    flannelRunsWith(look, ({ backend }) => backend === 'host-gw' || `The ConfigMap sets the backend ${backend}.`),

  direct: (look) =>
    flannelRunsWith(look, ({ backend, directRouting }) => {
      if (backend !== 'vxlan') return 'The ConfigMap sets the backend host-gw, which cannot cross the router.';
      return directRouting || 'With this configuration, packets within a rack are encapsulated too.';
    }),
};

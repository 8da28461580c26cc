import type { Node, Pod } from '../../src/kubernetes/api/generated/types.ts';
import { type Check, isReady, type Verdict } from '../../src/lessons/check.ts';
import { podNamed } from '../_helpers/queries.ts';

const normalize = (answer = '') => answer.toLowerCase().replace(/^nodes?\//, '');

/** Checks an answer once both pods have an IP address. */
const withPods =
  (check: (answer: string, client: Pod, server: Pod) => Verdict): Check =>
  async (look) => {
    const [client, server] = await Promise.all([podNamed(look, 'client'), podNamed(look, 'server')]);
    if (!client || !server) return `The pod ${client ? 'server' : 'client'} is missing. Reset recreates it.`;
    if (!client.status?.podIP || !server.status?.podIP) return 'The pods do not have IP addresses yet.';
    return check(normalize(look.answer), client, server);
  };

const runsOn = (pod: Pod, node: string) => node === pod.spec.nodeName || node === pod.status?.hostIP;

export const checks: Record<string, Check> = {
  street: async (look) => {
    const name = normalize(look.answer);
    const node = (await look.list<Node>('/api/v1/nodes')).find(({ metadata }) => metadata.name === name);
    if (!node) return `There is no node named ${name}.`;
    const cidr = node.spec?.podCIDR;
    return cidr === '10.244.1.0/24' || `The pod CIDR of ${name}, ${cidr}, does not contain that address.`;
  },

  gateway: withPods((answer, client) => {
    const { podIP = '' } = client.status ?? {};
    if (answer === podIP) return `${podIP} is the pod's own IP address.`;
    const gateway = podIP.replace(/\d+$/, '1');
    return answer === gateway || `Enter the address after "default via" in the pod's routing table.`;
  }),

  second: withPods((answer, client, server) => {
    if (runsOn(server, answer)) return true;
    return runsOn(client, answer)
      ? `${answer} is the client's node, which is the first hop.`
      : `${answer} is not the second hop. kubectl get nodes -o wide lists the nodes' IP addresses.`;
  }),

  asker: withPods((answer, client) => {
    if (answer === client.status?.podIP) return true;
    return answer.includes(':')
      ? 'Enter only the IP address, without the port.'
      : `${answer} is not the source address.`;
  }),

  pilot: async (look) => {
    const pod = await podNamed(look, 'net-monitor');
    if (!pod) return 'There is no pod named net-monitor.';
    if (!pod.spec.hostNetwork)
      return 'net-monitor has its own network namespace. That cannot be changed: delete the pod and create it again.';
    return isReady(pod) || 'net-monitor is not ready yet.';
  },
};

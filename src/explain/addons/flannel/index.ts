// Warns about a node that is Ready although its flanneld is down or could not add a route.

import { configMapName, daemonSetName, namespace } from '../../../addons/flannel/names.ts';
import type { Pod } from '../../../api/generated/types.ts';
import { isReady } from '../../../api/helpers/readiness.ts';
import { argsOf, type ClusterReader } from '../../cluster-reader.ts';
import { type Finding, finding } from '../../explanation.ts';
import type { AddonDiagnoses } from '../registry.ts';

async function nodeWarnings(reader: ClusterReader, node: string): Promise<Finding[]> {
  const pod = (await reader.list<Pod>('Pod', namespace)).find(({ spec }) => spec.nodeName === node);
  if (!pod || !isReady(pod))
    return [
      finding(
        `flanneld is not running on ${node}. Its existing routes still work, but it gets none for new nodes, and after a reboot it cannot start pods.`,
        pod ? 'Read its log.' : 'Check its DaemonSet.',
        pod ? `kubectl logs ${argsOf(pod)}` : `kubectl describe daemonset ${daemonSetName} -n ${namespace}`,
      ),
    ];
  const lines = (await reader.logTail(pod, 'kube-flannel')) ?? [];
  const [, subnet, gateway] =
    /.*Error adding route to (\S+) via (\S+): Nexthop has invalid gateway/s.exec(lines.join('\n')) ?? [];
  if (!subnet) return [];
  return [
    finding(
      `flanneld on ${node} could not add a route to the pods in ${subnet}. The backend host-gw uses their node, ${gateway}, as the next hop, which must be in the same subnet.`,
      `Set Backend.Type to vxlan in net-conf.json, and restart the DaemonSet ${daemonSetName}.`,
      `kubectl edit configmap ${configMapName} -n ${namespace}`,
    ),
  ];
}

export const diagnoses: AddonDiagnoses = {
  byKind: {},
  warnings: async (reader, { metadata }, { state }, kind) =>
    kind === 'Node' && state === 'ok' ? nodeWarnings(reader, metadata.name) : [],
};

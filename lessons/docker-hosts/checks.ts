import type { Deployment, Node } from '../../src/kubernetes/api/generated/types.ts';
import { type Check, isReady, type Look, labelled } from '../../src/lessons/check.ts';
import { requiresLabel } from '../_helpers/criteria.ts';
import { podsOf } from '../_helpers/queries.ts';

/** "docker" for "docker://20.10.24". */
const runtimeName = (version = '') => version.toLowerCase().split(/[:\s]/)[0];
const runtimeOf = (node: Node) => runtimeName(node.status?.nodeInfo?.containerRuntimeVersion);

async function chosenNode(look: Look): Promise<Node> {
  const [node, other] = await labelled<Node>(look, '/api/v1/nodes', { pool: 'builds' });
  if (!node) throw new Error('No node has the label pool=builds.');
  if (other) throw new Error('Several nodes have the label pool=builds. Keep it on one.');
  return node;
}

export const checks: Record<string, Check> = {
  chosen: async (look) => {
    const node = await chosenNode(look);
    const host = (await look.list<Node>('/api/v1/nodes')).find((each) => runtimeOf(each) === 'docker');
    if (host && runtimeOf(node) !== 'docker') return `Your Docker host is ${host.metadata.name}. Move the label there.`;
    return isReady(node) || `${node.metadata.name} is not Ready. Its conditions give the reason.`;
  },

  runtime: async (look) => {
    const node = await chosenNode(look);
    return (
      runtimeName(look.answer) === runtimeOf(node) ||
      `${node.metadata.name} does not report that runtime. Look for Container Runtime Version in its description.`
    );
  },

  placed: async (look) => {
    const { name } = (await chosenNode(look)).metadata;
    const deployment = await look.get<Deployment>('/apis/apps/v1/namespaces/default/deployments/build-cache');
    if (!deployment) return 'There is no Deployment named build-cache.';
    const { metadata, spec } = deployment.spec?.template ?? {};
    if (metadata?.labels?.['app'] !== 'build-cache')
      return 'The pod template does not have the label app: build-cache.';
    if (!spec || !requiresLabel(spec, 'pool', 'builds'))
      return 'The pod template does not require a node with pool=builds.';
    const pods = await podsOf(look, 'build-cache');
    const ready = pods.filter((pod) => isReady(pod) && pod.spec.nodeName === name).length;
    return (
      (ready === 2 && pods.length === 2) || `Ready on ${name}: ${ready} of ${pods.length} build-cache pods. Expected 2.`
    );
  },

  stopped: async (look) =>
    (await podsOf(look, 'build-cache')).some(
      (pod) => isReady(pod) && pod.status?.containerStatuses?.[0]?.restartCount,
    ) || 'No build-cache pod has recovered from a stopped container yet. Deleting a pod does not count.',
};

import type { Check } from '../../src/lessons/check.ts';
import { etcdMembers, isControlPlaneNode } from '../_helpers/control-plane.ts';
import { criterion, must } from '../_helpers/criteria.ts';
import { running } from '../_helpers/queries.ts';

const nodes = ['controlplane', 'controlplane02', 'controlplane03'];

export const checks: Record<string, Check> = {
  learner: criterion(async (look) => {
    const members = await etcdMembers(look);
    if (members.some(({ peerURLs }) => peerURLs.includes('https://172.18.0.3:2380'))) return;
    const other = members.find(({ isLearner }) => isLearner);
    must(false, other ? `The learner's peer URL is ${other.peerURLs}. Remove that member.` : 'etcd has no learner.');
  }),

  second: criterion((look) => isControlPlaneNode(look, 'controlplane02')),

  third: criterion(async (look) => {
    for (const node of nodes.slice(1)) await isControlPlaneNode(look, node);
  }),

  survived: criterion(async (look) => {
    must(!running(look, 'node').includes('controlplane'), 'controlplane is running. Select it, and press Kill.');
    must(await look.get('/api/v1/namespaces/default/configmaps/after-failure'), 'Create the ConfigMap after-failure.');
  }),

  removed: criterion(async (look) => {
    const members = await etcdMembers(look);
    // Only the founding member has a peer URL with its process's name.
    const remains = members.some(({ peerURLs }) => peerURLs.includes('http://etcd-1:2380'));
    must(!remains, 'etcd-1 is still a member. Deleting its Node does not change that.');
  }),

  replaced: criterion(async (look) => {
    must(running(look, 'node').includes('controlplane'), 'controlplane is down. Select it, and press Start.');
    for (const node of nodes) await isControlPlaneNode(look, node);
    const isNew = (await etcdMembers(look)).some(({ peerURLs }) => peerURLs.includes('https://172.18.0.2:2380'));
    must(isNew, 'controlplane still has its old etcd member.');
  }),
};

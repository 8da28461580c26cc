import { etcdMembers, isControlPlaneNode } from '../../_helpers/control-plane.ts';
import { criterion, must } from '../../_helpers/criteria.ts';

export const checks = {
  removed: criterion(async (look, { host }) => {
    const url = `https://172.18.0.${host}:2380`;
    must(!(await etcdMembers(look)).some(({ peerURLs }) => peerURLs.includes(url)), `${url} is still a member.`);
  }),
  second: criterion((look) => isControlPlaneNode(look, 'controlplane02')),
  third: criterion((look) => isControlPlaneNode(look, 'controlplane03')),
};

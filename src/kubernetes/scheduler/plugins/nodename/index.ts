// Filters nodes by spec.nodeName. Upstream: plugins/nodename.

import { type Plugin, unresolvable } from '../../framework/types.ts';

export function nodeName(): Plugin {
  return {
    name: 'NodeName',
    events: ['node add'],
    signPod: (pod) => pod.spec.nodeName,
    filter(_state, pod, node) {
      if (!pod.spec.nodeName || pod.spec.nodeName === node.name) return undefined;
      return unresolvable("node(s) didn't match the requested node name");
    },
  };
}

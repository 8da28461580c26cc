// Rejects nodes with untolerated taints. PreferNoSchedule only lowers the score. Upstream: plugins/tainttoleration.

import type { Pod } from '../../../api/generated/types.ts';
import { findUntoleratedTaint, tolerates } from '../../../client/index.ts';
import { defaultNormalize } from '../../framework/helpers.ts';
import { type Plugin, unresolvable } from '../../framework/types.ts';

export function taintToleration(): Plugin {
  return {
    name: 'TaintToleration',
    events: ['node add', 'node taint'],
    signPod: (pod) => pod.spec.tolerations,
    filter(_state, pod, node) {
      const taint = findUntoleratedTaint(node.node?.spec.taints ?? [], pod.spec.tolerations ?? [], [
        'NoSchedule',
        'NoExecute',
      ]);
      return taint ? unresolvable('node(s) had untolerated taint(s)') : undefined;
    },
    score(_state, pod, node) {
      const tolerations = softTolerations(pod);
      const soft = (node.node?.spec.taints ?? []).filter((taint) => taint.effect === 'PreferNoSchedule');
      return soft.filter((taint) => !tolerations.some((toleration) => tolerates(toleration, taint))).length;
    },
    normalizeScores(_state, _pod, scores) {
      // The score counts untolerated taints, so a lower one is better.
      const reverse = true;
      defaultNormalize(scores, reverse);
    },
  };
}

const softTolerations = (pod: Pod) =>
  (pod.spec.tolerations ?? []).filter(({ effect }) => !effect || effect === 'PreferNoSchedule');

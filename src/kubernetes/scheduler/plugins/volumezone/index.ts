// Matches a PV's zone and region labels against the node's. Upstream: plugins/volumezone.

import { type Plugin, skip, unresolvable } from '../../framework/types.ts';
import { usableClaims, type VolumeView } from '../../framework/volumes.ts';

const topologyLabels = [
  'topology.kubernetes.io/zone',
  'topology.kubernetes.io/region',
  'failure-domain.beta.kubernetes.io/zone',
  'failure-domain.beta.kubernetes.io/region',
];
const stateKey = 'VolumeZone';

interface Place {
  label: string;
  values: string[];
}

export function volumeZone(view: VolumeView): Plugin {
  return {
    name: 'VolumeZone',
    events: ['storage', 'node add', 'node label'],
    preFilter(state, pod) {
      const places = usableClaims(view, pod).flatMap(({ spec }): Place[] => {
        const labels = view.volumes.get(spec.volumeName ?? '')?.metadata.labels ?? {};
        return topologyLabels.flatMap((label) => {
          const value = labels[label];
          // Multi-zone volumes separate their zones with two underscores.
          return value === undefined ? [] : [{ label, values: value.split('__') }];
        });
      });
      if (places.length === 0) return { status: skip };
      state.write(stateKey, places);
      return undefined;
    },
    filter(state, _pod, { node }) {
      const labels = node?.metadata.labels ?? {};
      if (!topologyLabels.some((label) => labels[label] !== undefined)) return undefined;
      const fits = state
        .read<Place[]>(stateKey)
        .every(({ label, values }) => values.includes(labels[label] ?? labels[aliasOf(label)] ?? ''));
      return fits ? undefined : unresolvable('node(s) had no available volume zone');
    },
  };
}

/** Converts between the beta and GA names of a topology label. */
function aliasOf(label: string): string {
  const kind = label.slice(label.indexOf('/'));
  return `${label.startsWith('topology') ? 'failure-domain.beta.kubernetes.io' : 'topology.kubernetes.io'}${kind}`;
}

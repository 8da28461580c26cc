// Names for the phases, kinds and failures of hops.

import type { Hop } from '../../../explain/packet-path/model.ts';

export const phaseTitles: Record<Hop['phase'], string> = { dns: 'DNS', request: 'Request', reply: 'Reply' };

export const failureTitles: Record<NonNullable<Hop['failure']>, string> = {
  dropped: 'Dropped',
  refused: 'Refused',
  'not-found': 'Not found',
  'timed-out': 'Timed out',
  unknown: 'Outcome unknown',
};

export const failureMark = (failure: Hop['failure']): string => (failure === 'unknown' ? '?' : '✕');

/** A process ends connections, a device passes packets on, and a rule is a decision of the kernel. */
type Shape = 'process' | 'device' | 'rule';

export const hopKinds: Record<Hop['kind'], { short: string; title: string; shape: Shape }> = {
  lookup: { short: 'DNS', title: 'DNS lookup', shape: 'process' },
  pod: { short: 'pod', title: 'Pod', shape: 'process' },
  veth: { short: 'veth', title: 'veth pair', shape: 'device' },
  bridge: { short: 'bridge', title: 'Bridge', shape: 'device' },
  service: { short: 'Service', title: 'Service rule', shape: 'rule' },
  proxy: { short: 'proxy', title: 'Proxy', shape: 'process' },
  nat: { short: 'NAT', title: 'NAT', shape: 'rule' },
  policy: { short: 'policy', title: 'NetworkPolicy', shape: 'rule' },
  route: { short: 'route', title: 'Route', shape: 'rule' },
  encapsulate: { short: 'VXLAN', title: 'Encapsulation', shape: 'device' },
  switch: { short: 'switch', title: 'Switch', shape: 'device' },
  router: { short: 'router', title: 'Router', shape: 'device' },
  decapsulate: { short: 'VXLAN', title: 'Decapsulation', shape: 'device' },
};

/** "Service rule on node-1", "Switch in rack-a". */
export function hopTitle({ kind, node, rack }: Hop): string {
  const { title } = hopKinds[kind];
  if (node) return `${title} on ${node}`;
  return rack ? `${title} in ${rack}` : title;
}

/** A hop with its position in the whole path. */
export interface Step {
  index: number;
  hop: Hop;
}

export const stepsOf = (hops: readonly Hop[]): Step[] => hops.map((hop, index) => ({ hop, index }));

export const byPhase = (steps: readonly Step[]) => [...Map.groupBy(steps, ({ hop }) => hop.phase)];

/** Where the view opens: at the failure, or else where the request leaves the pod. */
export function openingHop(hops: readonly Hop[]): number {
  const failed = hops.findIndex(({ failure }) => failure);
  if (failed >= 0) return failed;
  const request = hops.findIndex(({ phase }) => phase === 'request');
  return Math.max(0, request);
}

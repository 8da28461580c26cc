// Text descriptions of the cluster view, for screen readers and tooltips.

import { counted } from '../../common/counted.ts';
import type { PodTone } from '../../state/kube.ts';
import type { PodBlock } from './model.ts';

const words: Readonly<Record<PodTone, string>> = {
  ready: 'ready',
  working: 'starting',
  waiting: 'pending',
  failed: 'failing',
  ended: 'completed',
  leaving: 'terminating',
};

/** "3 ready, 1 failing"; '' of none. */
export function toneCounts(blocks: readonly PodBlock[]): string {
  const counts = new Map<PodTone, number>();
  for (const { view } of blocks) counts.set(view.tone, (counts.get(view.tone) ?? 0) + 1);
  return (Object.keys(words) as PodTone[])
    .filter((tone) => counts.has(tone))
    .map((tone) => `${counts.get(tone)} ${words[tone]}`)
    .join(', ');
}

/** An item of the cluster view. Names are unique. */
export interface Line {
  name: string;
  state: string;
  open?: () => void;
}

const maxAnnouncements = 4;

/** '' if nothing has changed. */
export function changesBetween(before: readonly Line[], now: readonly Line[]): string {
  const left = new Map(before.map(({ name, state }) => [name, state]));
  const changes = now.flatMap(({ name, state }) => {
    const was = left.get(name);
    left.delete(name);
    return was === state ? [] : `${name}${was === undefined ? ' was added' : ''}${state && `: ${state}`}.`;
  });
  for (const name of left.keys()) changes.push(`${name} was removed.`);
  const more = changes.splice(maxAnnouncements).length;
  return changes.join(' ') + (more > 0 ? ` And ${counted(more, 'more change')}.` : '');
}

/** Describes a link's traffic, given the roles of its endpoints. */
export function describeLinkFaults(roles: readonly (string | undefined)[]): string {
  if (!roles.includes('kube-apiserver'))
    return 'etcd members use it for leader election and log replication. A write commits once a quorum has stored it.';
  if (roles.includes('etcd'))
    return 'The API server uses it to read, write and watch objects in etcd. No other component connects to etcd.';
  if (roles.includes('node'))
    return 'The kubelet uses it to watch the pods assigned to its node, report their status and send a heartbeat every 10 seconds.';
  if (roles.includes('kube-scheduler'))
    return 'The scheduler uses it to watch for unscheduled pods and bind them to nodes. It never contacts a node directly.';
  return 'The controllers use it to watch objects and to reconcile the actual state with the desired state.';
}

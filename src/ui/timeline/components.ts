// How components and their steps are named and coloured in the timeline.

import type { Gate } from '../../base/env/trace.ts';

export type Family = 'store' | 'server' | 'loop' | 'scheduler' | 'node' | 'other';

type Source = { component: string; pod?: string | undefined };

/** Which part of the cluster an event comes from; with the class `family` it gives the colour `--family`. */
export function familyOf({ component, pod }: Source): Family {
  if (pod) return 'loop';
  if (component.startsWith('etcd')) return 'store';
  if (component.startsWith('kube-apiserver')) return 'server';
  if (component.startsWith('kube-controller-manager')) return 'loop';
  if (component.startsWith('kube-scheduler')) return 'scheduler';
  if (component.startsWith('node')) return 'node';
  return 'other';
}

/** "scheduler-1" for "kube-scheduler-1": names short enough for a column. */
export function shortName(component: string): string {
  return component.replace('kube-controller-manager', 'manager').replace('kube-', '');
}

/** The pod of an add-on's controller, or else the process. */
export const sourceName = ({ component, pod }: Source): string => pod?.split('/')[1] ?? shortName(component);

/** A text with the names that the cluster view gives to processes: "manager-1" for "kube-controller-manager-1". */
export const withDisplayNames = (text: string): string =>
  text.replace(/kube-(?:controller-)?((?:manager|scheduler)-\d)/g, '$1');

/** A beginner's description of each gate. */
export const gateMeaning: Readonly<Record<Gate, string>> = {
  request: 'The API server received a request',
  write: 'The API server is about to commit a new revision',
  committed: 'A new revision of an object was committed to etcd',
  'raft send': 'An etcd member sends a Raft message',
  raft: "An etcd member's role, term or commit index changed",
  'watch event': 'A component received a change through a watch',
  dequeue: 'A component takes the next item from its work queue',
  reconcile: 'A controller compares the current state with the desired state',
  schedule: 'The scheduler filters and scores the nodes for a pod',
  'schedule failed': 'A scheduling attempt ended without a binding',
  bind: 'The scheduler binds a pod to a node',
  'sync pod': "The kubelet compares a pod's spec with its containers",
  runtime: 'The kubelet calls the container runtime',
  container: 'A container started or terminated',
  probe: "A probe's result changed",
  'sync proxy': 'A node updates its rules for Services or NetworkPolicies',
  leader: 'A component acquired or lost leadership',
  process: 'A cluster process started, stopped or was affected by a fault',
};

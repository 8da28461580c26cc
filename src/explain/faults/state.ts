// The faults that are injected into a cluster now, and which processes they leave able to work and to reach each other.

import type { ProcessFaults } from '../../base/env/process-faults.ts';
import type { RouterFaults } from '../../nodes/network/underlay.ts';
import type { Process } from '../cluster-reader.ts';

/** An end is a process, a rack, or '*' for every peer. */
export interface Cut {
  a: string;
  b: string;
}

/** src/cluster/fault-state.ts reads it from a cluster. Killed processes show in their own state. */
export interface FaultState {
  cuts: readonly Cut[];
  /** The processes and racks that are partitioned from most others. */
  away: ReadonlySet<string>;
  troubles: ReadonlyMap<string, ProcessFaults>;
  router: RouterFaults;
  requests: readonly { user: string; rule: { fault: string; resource?: string; verbs?: readonly string[] } }[];
  /** Cluster ms, with the keys of `Faults.changedAt`. */
  changedAt: Readonly<Record<string, number>>;
  /** The node of each process that is a static pod. */
  hosts: Readonly<Record<string, string>>;
  /** The rack of each node. */
  racks: Readonly<Record<string, string>>;
  /** The etcd processes are then only proxies, and one of them is enough. */
  hasExternalEtcd?: boolean;
}

export const noFaults: FaultState = {
  cuts: [],
  away: new Set(),
  troubles: new Map(),
  router: {},
  requests: [],
  changedAt: {},
  hosts: {},
  racks: {},
};

/** A troubleshooting exercise may be about finding the faults that no process has, so nothing lists them there. */
export const shownInExercise = (faults: FaultState): FaultState => ({ ...faults, router: {}, requests: [] });

export interface Machines {
  processes: readonly Process[];
  faults: FaultState;
}

export const isDead = ({ state }: Pick<Process, 'state'>): boolean => state === 'killed' || state === 'failed';

export const isWorking = ({ troubles }: FaultState, process: Process): boolean =>
  !isDead(process) && !troubles.get(process.name)?.frozen;

/** The processes of a role that have been set up. */
export const withRole = (processes: readonly Process[], wanted: string): Process[] =>
  processes.filter(({ role, state }) => role === wanted && state !== 'absent');

/** Whether one of `cuts` is between two processes. A machine's loopback and a rack's switch are never cut. */
export function separates({ hosts, racks }: FaultState, cuts: readonly Cut[], one: string, other: string): boolean {
  const machineOf = (name: string) => hosts[name] ?? name;
  const isBehind = (end: string, name: string) => [name, machineOf(name), racks[machineOf(name)]].includes(end);
  const covers = (end: string, name: string) => end === '*' || isBehind(end, name);
  const isLocal = (end: string) => isBehind(end, one) && isBehind(end, other);
  if (machineOf(one) === machineOf(other)) return false;
  return cuts.some(({ a, b }) => {
    const isBetween = (covers(a, one) && covers(b, other)) || (covers(a, other) && covers(b, one));
    return isBetween && !isLocal(a) && !isLocal(b);
  });
}

export const reaches = (faults: FaultState, one: Process, other: Process): boolean =>
  !separates(faults, faults.cuts, one.name, other.name);

/** Whether cuts separate a process from every API server. */
export function isCutFromApi({ processes, faults }: Machines, process: Process): boolean {
  const servers = withRole(processes, 'kube-apiserver');
  return servers.length > 0 && !servers.some((server) => reaches(faults, process, server));
}

/** Whether the API server can get no response from a node. */
export function isUnreachable(machines: Machines, node: string | undefined): boolean {
  const process = machines.processes.find(({ name }) => name === node);
  return process !== undefined && (!isWorking(machines.faults, process) || isCutFromApi(machines, process));
}

/** The etcd members that count towards the quorum. One that has never started counts as stopped. */
export function etcdVoters(processes: readonly Process[]): Process[] {
  const present = withRole(processes, 'etcd');
  const { voters, unstarted = [] } = present[0]?.membership ?? {};
  if (!voters) return present;
  const started = present.filter(({ name }) => !unstarted.includes(name));
  return voters.map((name) => started.find((each) => each.name === name) ?? { name, role: 'etcd', state: 'killed' });
}

export const quorumOf = ({ processes, faults }: Machines): number =>
  faults.hasExternalEtcd ? 1 : Math.floor(etcdVoters(processes).length / 2) + 1;

/** The largest group of working voters that one of them reaches, and so could lead. */
export function largestEtcdGroup({ processes, faults }: Machines): Process[] {
  const working = etcdVoters(processes).filter((member) => isWorking(faults, member));
  if (faults.hasExternalEtcd) return working;
  const groups = working.map((leader) => working.filter((member) => reaches(faults, leader, member)));
  return groups.toSorted((a, b) => b.length - a.length)[0] ?? [];
}

// The cluster's health as causes: a pure function of its current faults, processes and objects. The fault banner, the
// top bar and `why` all take theirs from it, so they cannot disagree or fall behind.

import { elapsedSince } from '../../base/lib/async/date-steps.ts';
import type { Process } from '../cluster-reader.ts';
import { conditionOf } from '../diagnose/conditions.ts';
import { processStates } from '../diagnose/process-states.ts';
import { type ActiveFault, activeFaults, latest } from './active-faults.ts';
import { type ClusterState, effectOf } from './effects.ts';
import { type Fault, faultCauses } from './fault-causes.ts';
import { faultRecord, type Outage, outagesOf } from './outages.ts';
import { isDead, isUnreachable, withRole } from './state.ts';

type Recovery = ReturnType<typeof faultCauses.nodeRecovering>;

export interface Health {
  /** The most severe first. */
  outages: Outage[];
  /** The latest first. */
  faults: Fault[];
  /** The nodes whose fault has just ended. */
  recoveries: Recovery[];
}

/** How long after its fault a node may take to become Ready, and after its start to run its pods again. */
const heartbeatWaitMs = 60_000;
const podRestartMs = 30_000;

function recoveryOf(state: ClusterState, process: Process): Recovery | undefined {
  const { changedAt, racks, hosts } = state.faults;
  const { name } = process;
  if (isUnreachable(state, name)) return undefined;
  const node = state.nodes.find(({ metadata }) => metadata.name === name);
  const status = node && conditionOf(node, 'Ready')?.status;
  const isWithin = (time: number | undefined, ms: number) =>
    time !== undefined && elapsedSince(time, state.instant) < ms;

  const startedAt = changedAt[`${name} state`];
  const servers = withRole(state.processes, 'kube-apiserver').map((server) => hosts[server.name] ?? server.name);
  const healedAt = latest([startedAt, ...[name, racks[name], ...servers].map((end) => changedAt[`${end} healed`])]);
  const isBooting = process.state === 'starting' && startedAt !== undefined;
  const awaitsHeartbeat = isBooting || (status === 'Unknown' && isWithin(healedAt, heartbeatWaitMs));
  if (!awaitsHeartbeat && !isWithin(startedAt, podRestartMs)) return undefined;
  return faultCauses.nodeRecovering({
    object: { kind: 'Node', name },
    name,
    isReady: !awaitsHeartbeat,
    since: healedAt,
    transient: true,
    evidence: [processStates([process])],
  });
}

function causeOf(fault: ActiveFault, state: ClusterState, outages: readonly Outage[]): Fault {
  const { name, role, how } = fault;
  const dead = state.processes.find((each) => each.name === name && isDead(each));
  return faultCauses.activeFault({
    ...fault,
    object: { kind: role === 'node' ? 'Node' : 'Process', name },
    field: how,
    relevance: 'decisive',
    effect: effectOf(fault, state, outages),
    evidence: [dead ? processStates([dead]) : faultRecord(fault)],
  });
}

export function clusterHealth(state: ClusterState): Health {
  const outages = outagesOf(state);
  return {
    outages,
    faults: activeFaults(state).map((fault) => causeOf(fault, state, outages)),
    recoveries: withRole(state.processes, 'node').flatMap((node) => recoveryOf(state, node) ?? []),
  };
}

// What a cluster (serve-cluster.ts) and its viewers in other tabs or processes (linked-cluster.ts) agree on. Each viewer
// has one link, which carries HTTP. Any path that is not listed here is the API server's.

import type { ProcessFaults } from '../../base/env/process-faults.ts';
import type { DateStep } from '../../base/lib/async/date-steps.ts';
import type { ConductorState } from '../../base/trace/conductor.ts';
import type { TraceEvent, UnplacedEvent } from '../../base/trace/event.ts';
import type { BridgeClient, Cluster, ClusterClock, Faults, ProcessStatus, UserProgram } from '../cluster.ts';
import type { ClusterConfig } from '../config/config.ts';

export const paths = {
  /** GET ?run=RUN&after=SEQ: a `ClusterUpdate` per line. A viewer is attached for as long as this request lasts. */
  updates: '/drydock/updates',
  /** POST a `Call`. The response is a `CallResult`. Calls take effect in the order in which they are sent. */
  call: '/drydock/call',
  /** Any request, to be sent on with ?to=NAME&path=PATH. For a program, the path is a whole URL. */
  etcd: '/drydock/etcd',
  node: '/drydock/node',
  program: '/drydock/program',
} as const;

/** Marks a response that stands for a request without one, as when the connection was refused. Its body is the reason. */
export const fetchFailureHeader = 'x-drydock-fetch-failure';

export const readOnlyMessage = 'this tab is read-only: the cluster runs in another tab of this browser';

export type ClockState = Pick<ClusterClock, 'rate' | 'paused' | 'behind' | 'slowdown' | 'slowedAt'> & {
  steps: readonly DateStep[];
};

type FaultsState = Pick<Faults, 'cuts' | 'router' | 'requests' | 'changedAt'> & { troubles: [string, ProcessFaults][] };

/** The viewer's conditions are functions, so they stay with it, and the cluster asks for their results. */
export type GateNotice =
  | { type: 'question'; id: number; condition: 'stops' | 'holds'; event: UnplacedEvent }
  /** For a gate keeper that the viewer has attached. */
  | { type: 'release'; process: string; localId: number };

/** The parts of a cluster that are sent whole whenever they have changed. */
export interface SharedParts {
  config: ClusterConfig;
  processes: readonly ProcessStatus[];
  clock: ClockState;
  faults: FaultsState;
  /** `calls`: how many of this viewer's calls of `pause`, `step` and `resume` it reflects. */
  conductor: { state: ConductorState; calls: number };
  programs: readonly UserProgram[];
  visitors: readonly BridgeClient[];
  /** The argument of this viewer's last call of `sync`. */
  syncId: number;
}

export interface ClusterUpdate extends Partial<SharedParts> {
  /** Identifies this start of the cluster, to which the events' sequence numbers belong. */
  run: string;
  /** Cluster ms since the epoch. */
  now: number;
  events: readonly TraceEvent[];
  /** More events from before the viewer attached will follow. */
  hasBacklog: boolean;
  notices: readonly GateNotice[];
}

export interface GateCalls {
  pause(gates: ConductorState['gates']): void;
  step(id: number): void;
  resume(): void;
  /** The viewer has a new condition for the gates that a pause holds. */
  select(): void;
  setBreakpoint(isSet: boolean): void;
  answer(id: number, matches: boolean): void;
  attach(process: string): void;
  detach(process: string): void;
  arrived(process: string, localId: number, event: UnplacedEvent): void;
  withdraw(process: string, localIds: readonly number[]): void;
}

/** All that a read-only viewer may call. */
export type ReadCalls = Required<Pick<Cluster, 'inspect' | 'debugRaft'>>;

export interface Calls
  extends ReadCalls,
    GateCalls,
    Required<Pick<Cluster, 'pendingWork'>>,
    Pick<ClusterClock, 'setRate' | 'fastForward'>,
    Pick<Faults, 'kill' | 'start' | 'cut' | 'heal' | 'setTrouble' | 'setRequests' | 'setRouter'> {
  sync(id: number): void;
  runProgram(name: string, source: string): void;
  stopProgram(name: string): void;
}

export interface Call {
  name: keyof Calls;
  args: unknown[];
}

export interface CallResult {
  value?: unknown;
  error?: string;
}

/** A viewer's end of the calls. */
export interface Caller {
  call<Name extends keyof Calls>(
    name: Name,
    ...args: Parameters<Calls[Name]>
  ): Promise<Awaited<ReturnType<Calls[Name]>>>;
  /** For a method that returns nothing. Throws if the call cannot be sent. */
  send<Name extends keyof Calls>(name: Name, ...args: Parameters<Calls[Name]>): void;
}

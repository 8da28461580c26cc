// What is explored: a program in the sandbox, a command, or a built-in controller. A run knows it only by this interface.

import type { Env } from '../../../base/env/env.ts';
import type { ProgramError } from '../../../cluster/user-code/sandbox/errors.ts';
import type { KubernetesObject } from '../../../kubernetes/client/index.ts';
import type { Call } from '../../assignments/protocol.ts';
import type { Incarnation } from '../../assignments/simulation/wire.ts';
import type { Sender, World, Write } from '../../assignments/simulation/world.ts';
import type { WriteTarget } from '../faults.ts';
import type { ListedKind } from '../oracle/invariants.ts';
import type { LogLine } from '../report.ts';
import type { Pace } from './pace.ts';

/** One incarnation. After `die`, the run restarts it. */
export interface Replica extends Incarnation {
  /** Its network leads to `fetch`. */
  env: Env;
  /** Sends a request to the API server, with latency and faults. It never settles once the replica has died. */
  fetch(input: string, init?: RequestInit, call?: Call): Promise<Response>;
}

/** A write at which faults can occur. */
export interface PendingWrite<T> {
  target: WriteTarget;
  /** With `target`, it tells a retry from a new write. */
  body: string;
  send(): Promise<T>;
  /** Responds with an error, without any effect. */
  refuse(): T;
  /** Throws the error of a lost response. */
  lose(response: T): never;
  /** Changes the object first. Only for a write that has a resourceVersion as its precondition. */
  causeConflict?: (() => Promise<unknown>) | undefined;
}

/** What a run offers to its subject. */
export interface SubjectHost {
  world: World;
  /** Whether this is a run without faults, with which the others will be compared. */
  isReference: boolean;
  /** Whether the run would fail if the cluster stayed as it is. In real time, that is a reason to wait longer. */
  isUnfinished(): boolean;
  /** The program has thrown an error, and will retry. */
  onError(message: string, line?: number): void;
  /** The program cannot continue. */
  onFailure(error: ProgramError): void;
  /** Makes a call to a service outside the cluster, with the faults of any write. */
  write<T>(sender: Sender, write: PendingWrite<T>): Promise<T>;
  /** Reports a change in such a service, as an object with a kind, a name and a UID. It is judged like any other. */
  observe(write: Omit<Write<KubernetesObject>, 'revision'>): void;
}

/** The subject in one run. */
export interface SubjectRun {
  /** Returns the function that kills the incarnation. */
  start(replica: Replica): () => void;
  /** Default: virtual time. */
  pace?: Pace;
  /** The program's last output. */
  log?(): LogLine[];
  close?(): Promise<void>;
}

export interface Subject {
  open(host: SubjectHost): Promise<SubjectRun>;
  /** The kinds that it passes to `observe`, for invariants to list. */
  externalKinds?: readonly ListedKind[];
  /** The date at which a run starts, if it must be the real one. */
  startTime?(): number;
}

// A command in one run: a process for each incarnation of a replica, and their log.

import { randomUUID } from 'node:crypto';
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { onAbort } from '../../../base/lib/async/on-abort.ts';
import { ProgramError } from '../../../cluster/user-code/sandbox/errors.ts';
import { requestOf } from '../../../experiments/assignments/simulation/server.ts';
import type { LogLine } from '../../../experiments/explore/report.ts';
import { firstReplica, secondReplica } from '../../../experiments/explore/simulation/replicas.ts';
import type { Replica, SubjectHost, SubjectRun } from '../../../experiments/explore/simulation/subject.ts';
import { parseRequestInfo } from '../../../kubernetes/apiserver/request/request-info.ts';
import { spawnErrorText } from '../child/spawn-command.ts';
import { Leases } from './leases.ts';
import type { Listener, Send } from './listener.ts';
import { type Exit, ProcessTree } from './process-tree.ts';
import { RealPace } from './real-pace.ts';
import type { Timing } from './timing.ts';
import { Traffic } from './traffic.ts';

/** What all runs of a command share. */
export interface Session {
  command: readonly string[];
  timing: Timing;
  /** A private folder for the kubeconfigs. */
  folder: string;
  stopped: AbortSignal;
  onSecondReplicaFailed(): void;
}

/** The command itself is bad input. */
export class StartError extends Error {
  readonly log: LogLine[];

  constructor(message: string, log: LogLine[]) {
    super(message);
    this.log = log;
  }
}

interface Incarnation {
  traffic: Traffic;
  tree?: ProcessTree;
}

/** After this many exits in a row without a change of the cluster, further restarts will change nothing either. */
const maxExits = 3;
const maxLogLines = 200;
const maxLineLength = 1000;

const exitText = ({ code, signal }: Exit) => (signal ? `is ended by ${signal}` : `exits with code ${code}`);

export class CommandRun implements SubjectRun {
  readonly pace: RealPace;
  readonly #host: SubjectHost;
  readonly #session: Session;
  readonly #listener: Listener;
  readonly #leases: Leases;
  readonly #failed = new AbortController();
  readonly #log: LogLine[] = [];
  /** By replica, as are the next two. */
  readonly #live = new Map<string, Incarnation>();
  /** Resolves when its last process has ended. */
  readonly #ended = new Map<string, Promise<void>>();
  /** Its exits since the last change. */
  readonly #exits = new Map<string, (Exit & { hasWatched: boolean })[]>();
  /** Whether the program has written anything, or come to rest. */
  #hasStarted = false;
  #hasRested = false;

  constructor(host: SubjectHost, session: Session, listener: Listener) {
    this.#host = host;
    this.#session = session;
    this.#listener = listener;
    const paced = {
      isBusy: () => [...this.#live.values()].some(({ tree }) => tree?.isBusy),
      expectedMs: () => this.#expectedMs(),
      changed: () => this.#changed(),
      rested: (hasSettled: boolean) => this.#rested(hasSettled),
    };
    this.pace = new RealPace(host, session.timing, paced, AbortSignal.any([session.stopped, this.#failed.signal]));
    this.#leases = new Leases(host.world, () => this.pace.active());
    host.world.on('all', ({ replica, object }) => {
      if (replica && object.kind !== 'Lease') this.#hasStarted = true;
    });
  }

  start(replica: Replica): () => void {
    const { name } = replica;
    const onActivity = () => this.#isLooping(name) || this.pace.active();
    const incarnation: Incarnation = { traffic: new Traffic(this.#session.timing, onActivity) };
    this.#live.set(name, incarnation);
    onActivity();
    // Its predecessor must have released its ports and locks.
    const ended = Promise.resolve(this.#ended.get(name))
      .then(() => this.#runProcess(replica, incarnation))
      .catch((error) => this.#failed.abort(new Error(spawnErrorText(this.#session.command, error))));
    this.#ended.set(name, ended);
    return () => {
      this.#live.delete(name);
      this.#leases.abandon(name);
      incarnation.tree?.kill();
      onActivity();
    };
  }

  log(): LogLine[] {
    return [...this.#log];
  }

  async close(): Promise<void> {
    await Promise.all([...this.#ended.values(), this.#listener.close()]);
  }

  async #runProcess(replica: Replica, incarnation: Incarnation): Promise<void> {
    const { command, folder, stopped } = this.#session;
    if (!replica.alive || stopped.aborted) return;
    const { name } = replica;
    const { traffic } = incarnation;
    const file = join(folder, `kubeconfig-${randomUUID()}`);
    writeFileSync(file, this.#listener.addClient(this.#senderFor(replica, traffic)), { mode: 0o600 });
    this.#print(name, 'starts', true);
    incarnation.tree = new ProcessTree(command, file, (text) => this.#print(name, text));
    const exit = await incarnation.tree.ended.finally(onAbort(stopped, () => incarnation.tree?.kill()));
    rmSync(file, { force: true });
    if (!replica.alive) return;
    this.#print(name, exitText(exit), true);
    this.#exits.set(name, [...(this.#exits.get(name) ?? []), { ...exit, hasWatched: traffic.hasWatched }]);
    const isFirstProcess = name === firstReplica && !this.#hasStarted && !this.#hasRested;
    if (isFirstProcess && !traffic.hasRequested)
      this.#failed.abort(new StartError(`the command ${exitText(exit)} before it sends any request`, this.log()));
    replica.die();
  }

  #senderFor(replica: Replica, traffic: Traffic): Send {
    return (url, init) => {
      // A replica's own wire only pretends to create an Event, and typed clients refuse its response.
      const isEvent = parseRequestInfo(init.method, new URL(url)).resource === 'events' && init.method !== 'GET';
      const response = isEvent
        ? this.#host.world.handle(requestOf(url, init))
        : traffic.follow(url, init, replica.fetch);
      this.pace.wake();
      return response;
    };
  }

  #print(replica: string, text: string, isNote = false): void {
    const time = Math.round(this.#host.world.elapsed());
    this.#log.push({ time, replica, text: text.slice(0, maxLineLength), ...(isNote && { isNote }) });
    if (this.#log.length > maxLogLines) this.#log.shift();
  }

  #isLooping(name: string): boolean {
    return (this.#exits.get(name)?.length ?? 0) >= maxExits;
  }

  #expectedMs(): number {
    const live = [...this.#live].filter(([name]) => !this.#isLooping(name));
    if (live.length === 0) return 0;
    const { takeoverMs, isAnyHeld } = this.#leases;
    return Math.max(takeoverMs, ...live.map(([, { traffic }]) => traffic.expectedMs(isAnyHeld)));
  }

  #changed(): void {
    this.#exits.clear();
    for (const { traffic } of this.#live.values()) traffic.changed();
  }

  /** The last exit of a replica that fails again and again. One that exits with 0 is a script that polls. */
  #crashLoopOf(name: string) {
    const exit = this.#exits.get(name)?.at(-1);
    return this.#isLooping(name) && exit?.code !== 0 ? exit : undefined;
  }

  #rested(hasSettled: boolean): void {
    if (!this.#hasRested && !this.#hasStarted) this.#checkStart();
    const first = this.#live.get(firstReplica);
    if (!this.#hasRested && this.#host.isReference && first) this.#session.timing.watches = first.traffic.watched;
    this.#hasRested = true;
    if (this.#live.size > 0) this.#leases.forgetAbandoned();
    for (const { traffic } of this.#live.values()) traffic.rested();
    if (this.#crashLoopOf(secondReplica)?.hasWatched === false) this.#session.onSecondReplicaFailed();
    const exit = hasSettled && this.#crashLoopOf(firstReplica);
    if (exit) this.#host.onFailure(new ProgramError('exception', `it ${exitText(exit)} after every restart.`));
  }

  #checkStart(): void {
    const exit = this.#crashLoopOf(firstReplica);
    if (exit) throw new StartError(`the command ${exitText(exit)} whenever it starts`, this.log());
    if (this.#isLooping(firstReplica) || this.#live.get(firstReplica)?.traffic.hasRequested !== false) return;
    const seconds = Math.round(this.#host.world.elapsed() / 1000);
    const message = `the command has sent no request in ${seconds} s: it must use the cluster that $KUBECONFIG names`;
    throw new StartError(message, this.log());
  }
}

// Gives viewers control of a cluster (see serve-cluster.ts).
//
// Invariants: a viewer's breakpoints end when it leaves, and its hold on Raft messages also when a pause ends; a cluster
// without viewers runs in real time. Its faults and programs stay.

import type { Clock } from '../../base/env/clock.ts';
import type { Cluster, UserPrograms } from '../cluster.ts';
import type { Visitors } from '../visitors.ts';
import type { Calls } from './protocol.ts';
import { SharedConductor } from './shared-conductor.ts';
import type { UpdateStream } from './update-stream.ts';

export interface ClusterControlOptions {
  /** Runs during a pause. */
  clock: Clock;
  programs?: UserPrograms;
  visitors?: Visitors;
}

export class ClusterControl {
  /** How many are attached. */
  viewers = 0;
  readonly programs: UserPrograms | undefined;
  readonly #cluster: Cluster;
  readonly #visitors: Visitors | undefined;
  readonly #conductor: SharedConductor;

  constructor(cluster: Cluster, { clock, programs, visitors }: ClusterControlOptions) {
    this.#cluster = cluster;
    this.programs = programs;
    this.#visitors = visitors;
    this.#conductor = new SharedConductor(cluster.conductor, clock);
  }

  /** Returns what the viewer may call. It leaves when `signal` aborts. */
  join(updates: UpdateStream, signal: AbortSignal): Omit<Calls, 'inspect'> {
    const cluster = this.#cluster;
    const { clock, conductor, faults } = cluster;
    const { programs } = this;
    const visitors = this.#visitors;
    const gates = this.#conductor.join((notice) => updates.notify(notice));
    const holdingMembers = new Set<string>();
    const releaseMembers = () => {
      // A member that has stopped holds no messages.
      for (const member of holdingMembers) cluster.debugRaft?.(member, { hold: false }).catch(() => {});
      holdingMembers.clear();
    };
    let wasPaused = false;
    let syncId = 0;
    let conductorCalls = 0;
    const counted =
      <Args extends unknown[]>(call: (...args: Args) => void) =>
      (...args: Args) => {
        conductorCalls++;
        updates.send('conductor');
        call(...args);
      };

    updates.share('conductor', () => ({ state: conductor.state, calls: conductorCalls }));
    updates.share('faults', () => ({
      cuts: faults.cuts,
      router: faults.router,
      requests: faults.requests ?? [],
      changedAt: { ...faults.changedAt },
      troubles: [...(faults.troubles ?? [])],
    }));
    updates.share('programs', () => programs?.all() ?? []);
    updates.share('visitors', () => visitors?.all ?? []);
    updates.share('syncId', () => syncId);
    const subscriptions = [
      conductor.subscribe(({ paused }) => {
        // This viewer may be suspended, and etcd would have no quorum until it woke up.
        if (wasPaused && !paused) releaseMembers();
        wasPaused = paused;
        updates.send('conductor');
      }),
      programs?.subscribe(() => updates.send('programs')),
      visitors?.subscribe(() => updates.send('visitors')),
    ];
    this.viewers++;
    signal.addEventListener('abort', () => {
      for (const unsubscribe of subscriptions) unsubscribe?.();
      releaseMembers();
      gates.leave();
      this.viewers--;
      if (this.viewers === 0 && clock.rate !== 1) clock.setRate(1);
    });

    return {
      ...gates.calls,
      pause: counted(gates.calls.pause),
      step: counted(gates.calls.step),
      resume: counted(gates.calls.resume),
      async debugRaft(member, request) {
        if (request.hold) holdingMembers.add(member);
        else if (request.hold === false) holdingMembers.delete(member);
        return cluster.debugRaft?.(member, request);
      },
      sync(id) {
        syncId = id;
        updates.send('syncId', 'processes', 'faults', 'clock');
      },
      pendingWork: async () => cluster.pendingWork?.() ?? [],
      setRate: (rate) => clock.setRate(rate),
      fastForward: (milliseconds) => clock.fastForward(milliseconds),
      kill: (process) => faults.kill(process),
      start: (process) => faults.start(process),
      cut: (a, b) => faults.cut(a, b),
      heal: (a, b) => faults.heal(a, b),
      setTrouble: (process, processFaults) => faults.setTrouble(process, processFaults),
      setRequests: (user, rules) => faults.setRequests(user, rules),
      setRouter: (routerFaults) => faults.setRouter(routerFaults),
      runProgram: (name, source) => programs?.run(name, source),
      stopProgram: (name) => programs?.stop(name),
    };
  }
}

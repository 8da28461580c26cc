// Starts, kills and restarts the replicas of the subject.

import { seededRandom } from '../../../base/env/random.ts';
import { Wire } from '../../assignments/simulation/wire.ts';
import type { Sender, World } from '../../assignments/simulation/world.ts';
import type { Replica, SubjectRun } from './subject.ts';

export const firstReplica = 'replica-1';
export const secondReplica = 'replica-2';
const restartMs = 1000;

export interface ReplicaHooks {
  /** Serves a request of a replica. */
  handle(request: Request, sender: Sender): Promise<Response>;
  /** Called just before a replica that had crashed starts again. */
  onRestart(name: string): void;
}

export class Replicas {
  readonly #world: World;
  readonly #subject: SubjectRun;
  readonly #hooks: ReplicaHooks;
  readonly #wire: Wire;
  /** Includes those that have crashed, and will restart. */
  readonly #active = new Map<string, { replica: Replica; kill(): void }>();

  constructor(world: World, subject: SubjectRun, hooks: ReplicaHooks) {
    this.#world = world;
    this.#subject = subject;
    this.#hooks = hooks;
    this.#wire = new Wire(world.simulation, seededRandom(1), hooks.handle);
  }

  has(name: string): boolean {
    return this.#active.has(name);
  }

  start(name: string): void {
    const world = this.#world;
    const fetch: Replica['fetch'] = (input, init, call) =>
      this.#wire.fetch(call ? Object.create(replica, { call: { value: call } }) : replica, input, init);
    const env = world.env(name, (input, init) => fetch(input, init));
    const replica: Replica = { name, env, fetch, alive: true, isLeaseBlocked: false, die: () => this.crash(name) };
    const stop = this.#subject.start(replica);
    const kill = () => {
      if (!replica.alive) return;
      replica.alive = false;
      world.simulation.kill(name);
      stop();
    };
    this.#active.set(name, { replica, kill });
  }

  /** Returns the function that restarts it, unless it has been stopped meanwhile. */
  kill(name: string): () => void {
    const entry = this.#active.get(name);
    entry?.kill();
    return () => {
      if (!entry || this.#active.get(name) !== entry) return;
      this.#hooks.onRestart(name);
      this.start(name);
    };
  }

  crash(name: string): void {
    this.#world.simulation.after(restartMs, this.kill(name));
  }

  stop(name: string): void {
    this.#active.get(name)?.kill();
    this.#active.delete(name);
  }

  stopAll(): void {
    for (const name of this.#active.keys()) this.stop(name);
  }
}

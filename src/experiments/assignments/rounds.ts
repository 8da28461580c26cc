// Structures a scenario as rounds: the user acts while faults occur, the faults end, and the cluster must come to rest.

import type { KubernetesObject } from '../../kubernetes/client/index.ts';
import { liveness } from './assignment.ts';
import type { ScriptedFault } from './faults.ts';
import type { Culprit, Property } from './protocol.ts';
import type { ScenarioRun } from './world.ts';

/** Faults continue for this long after the user's last action. */
const faultMs = 10_000;
const deadlineMs = 120_000;
/** Longer than a restart or a random stall lasts. */
const quietMs = 20_000;
const idleMs = 100_000;
const maxIdlePeriods = 3;
/** The pause between the start of a round and the user's first action. */
const startPauseMs = 500;
const pollMs = 5000;
const crashProbability = 0.2;
const secondReplicaProbability = 0.5;
const firstReplica = 'replica-1';
const secondReplica = 'replica-2';

export const quiescence = liveness(
  'quiescence',
  'Once the desired state is reached, the program stops changing Kubernetes objects. Reads and calls outside the cluster do not count.',
);

/** How the cluster differs from the desired state. */
export type Problem = Culprit & { message: string };

/** The faults of a round. */
export type Script = readonly ScriptedFault[] | 'random';

export class Rounds {
  readonly #world: ScenarioRun;
  #lastWrite: { time: number; object?: KubernetesObject } = { time: 0 };
  #firstFault = 0;

  constructor(world: ScenarioRun) {
    this.#world = world;
    world.on('all', ({ object, replica }) => {
      if (replica) this.#lastWrite = { time: world.elapsed(), object };
    });
  }

  /** How many faults of a kind have occurred in this round. */
  count(kind: string): number {
    return this.#world.faults.injected.slice(this.#firstFault).filter((fault) => fault.kind === kind).length;
  }

  /** Starts a round, possibly with a crash or with a second replica that stays until the round ends. */
  async begin(script: Script): Promise<void> {
    const { faults, replicas } = this.#world;
    this.#firstFault = faults.injected.length;
    replicas.clearErrors();
    faults.nextPhase(script === 'random' ? undefined : script);
    const crash = faults.draw('crashes', 'start', crashProbability);
    crash?.report(firstReplica, 'crashes');
    if (crash) replicas.get(firstReplica)?.die();
    const second = faults.draw('a second replica', 'start', secondReplicaProbability);
    second?.report(secondReplica, `becomes active beside ${firstReplica}`);
    if (second) replicas.start(secondReplica);
    await this.#world.sleep(startPauseMs);
  }

  /**
   * Ends the faults, and waits until `problem` returns nothing and the program has stopped writing. Otherwise violates
   * `property`, with the problem as the message, or `quiescence`.
   */
  async end(property: Property, problem: () => Problem | undefined): Promise<void> {
    const world = this.#world;
    await world.sleep(faultMs);
    world.faults.stop();
    if (world.faults.endsAt > world.elapsed()) await world.sleep(world.faults.endsAt - world.elapsed());
    const quietSince = world.elapsed();
    const isQuiet = () => world.elapsed() - Math.max(quietSince, this.#lastWrite.time) >= quietMs;
    while (!isQuiet() || problem()) {
      const waited = world.elapsed() - quietSince;
      const overdueProblem = waited >= deadlineMs ? problem() : undefined;
      if (overdueProblem) {
        const { message, ...culprit } = overdueProblem;
        const hint = world.replicas.errorHint();
        return world.violate(property, `After ${deadlineMs / 1000} s without faults, ${message}.${hint}`, culprit);
      }
      if (waited > deadlineMs + quietMs) return this.#violateQuiescence();
      await world.sleep(pollMs);
    }
    world.replicas.stop(secondReplica);
  }

  /**
   * Finds writes that `end` misses, because they follow a slow timer or each reconcile. `wake` causes a reconcile that
   * has nothing to do. A late cleanup is tolerated.
   */
  async idle(wake: () => Promise<unknown>): Promise<void> {
    for (let period = 0; period < maxIdlePeriods; period++) {
      const before = this.#lastWrite;
      await wake();
      await this.#world.sleep(idleMs);
      if (this.#lastWrite === before) return;
    }
    this.#violateQuiescence();
  }

  #violateQuiescence(): void {
    const { object } = this.#lastWrite;
    const message = `The program still changes ${object?.kind} ${object?.metadata.name}, although the desired state is reached.`;
    this.#world.violate(quiescence, message, { object, field: 'metadata.resourceVersion' });
  }
}

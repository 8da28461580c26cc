// What an assignment defines. replicaset.ts is a complete example.

import type { Property, StageInfo } from './protocol.ts';
import type { Replica } from './replicas.ts';
import type { ScenarioRun } from './world.ts';

export interface Stage extends StageInfo {
  /** The kinds of fault that can occur: those of `FaultKind`, and any that the scenario draws from `world.faults`. */
  faults: string[];
  /** Multiplies the program's limits on computation and requests. */
  budget?: number;
  /** Scores that the scenario puts in `world.scores`. The result has their means over the seeds. */
  scores?: { name: string; unit: string; target: number }[];
  /**
   * Plays one seed: creates the initial objects, registers safety checks with `world.on`, calls
   * `world.replicas.start()`, and acts as the user. The seed passes when it resolves without a violation.
   */
  scenario(world: ScenarioRun): Promise<void>;
}

export interface Assignment {
  /** Each includes the properties and faults of the previous one. */
  stages: Stage[];
}

/** Returns further exports of the `drydock` module for one incarnation of a replica: JSON and functions. */
export type LibraryExtension = (replica: Replica) => object;

export const safety = (id: string, statement: string): Property => ({ id, kind: 'safety', statement });
export const liveness = (id: string, statement: string): Property => ({ id, kind: 'liveness', statement });

// An incident is a scripted sequence of faults that exposes a class of mistakes. It counts as one fault in a report.

import type { ScriptedFault } from './faults.ts';
import type { ScenarioRun } from './world.ts';

export interface Incident {
  /** It occurs in the stages that have this kind of fault. */
  kind: string;
  /** Continues a sentence that starts with a replica. */
  what: string;
}

/** This seed's share of the stage's incidents. Any `stage.seeds` consecutive seeds cover them all. */
export function incidentsFor<T extends Incident>(world: ScenarioRun, all: readonly T[]): T[] {
  const { stage } = world;
  // Those that the stage adds come first, so that a default run fails early.
  const possible = stage.faults.toReversed().flatMap((kind) => all.filter((each) => each.kind === kind));
  const period = Math.min(stage.seeds, possible.length);
  return possible.filter((_, index) => index % period === world.caseIndex(period));
}

/** Starts a phase without random faults. Returns false if the incident is switched off. */
export function beginIncident(
  { faults, replicas }: ScenarioRun,
  { kind, what }: Incident,
  replica: string,
  script: readonly ScriptedFault[] = [],
): boolean {
  replicas.clearErrors();
  faults.nextPhase();
  const certain = 1;
  const fault = faults.draw(kind, 'incident', certain);
  fault?.report(replica, what);
  faults.nextPhase(fault ? script : []);
  return Boolean(fault);
}

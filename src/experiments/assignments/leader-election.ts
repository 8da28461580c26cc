// Assignment: leader election on a Lease. Three replicas compete, and the leader writes to a store that checks fencing
// tokens.

import { shuffled } from '../../base/env/random.ts';
import { leases } from '../../kubernetes/client/index.ts';
import type { Assignment } from './assignment.ts';
import { Candidates, hourMs, leaseKey, names, update } from './election/candidates.ts';
import {
  acquireMs,
  expiry,
  fencing,
  foreignKey,
  leadership,
  leaseMs,
  ownership,
  progress,
} from './election/checker.ts';
import { incidents } from './election/incidents.ts';
import { beginIncident, incidentsFor } from './incidents.ts';
import type { ScenarioRun } from './world.ts';

const longRunMs = 130_000;
const seedsWithoutIncidents = 4;

/** One clock is ahead and one behind, by more than a run lasts. */
function drawSkews({ faults, random }: ScenarioRun): Map<string, number> {
  const skews = new Map<string, number>();
  faults.nextPhase();
  for (const [index, name] of shuffled(random, names).slice(1).entries()) {
    const skew = faults.draw('clock skew', name, 1);
    if (!skew) continue;
    const isAhead = index > 0;
    const hours = 1 + 2 * skew.random.next();
    skew.report(name, `has a clock that is ${hours.toFixed(1)} hours ${isAhead ? 'ahead' : 'behind'}`);
    skews.set(name, Math.round((isAhead ? hours : -hours) * hourMs));
  }
  faults.stop();
  return skews;
}

async function scenario(world: ScenarioRun): Promise<void> {
  const { replicas, simulation, stage } = world;
  const group = new Candidates(world);
  const { election, calls } = group;
  const foreign = { [foreignKey]: 'daily' };
  await world.client.create(leases, {
    metadata: { ...leaseKey, labels: foreign, annotations: foreign },
    spec: { leaseDurationSeconds: leaseMs / 1000, leaseTransitions: 0 },
  });
  const skews = drawSkews(world);
  replicas.library = (replica) => {
    simulation.setFaults(replica.name, { skew: skews.get(replica.name) ?? 0 });
    return { identity: () => replica.name, store: { write: (token: unknown) => election.write(replica, token) } };
  };
  group.runOnly(...names);
  const first = await calls.hold(update(), acquireMs);
  if (!first) {
    const hint = replicas.errorHint();
    return world.violate(progress, `No replica has tried to acquire the Lease for 9 s.${hint}`, election.culprit());
  }
  // With an even seed, the backup job acquires the Lease first and then releases it.
  if (simulation.seed % 2 === 0) {
    await group.runJob(first, 0, simulation.seed % 4 === 0 ? 'empty' : 'absent');
    await election.requireAcquisition();
  } else first.respond();
  // A leader that resigns by itself shows only in a long run.
  await election.settle(simulation.seed % stage.seeds === 0 ? longRunMs : undefined);

  for (const incident of incidentsFor(world, incidents))
    for (const again of [false, true]) {
      group.runOnly(...names);
      await world.sleep(1000 + 2000 * world.random.next());
      const leader = election.holder ?? '';
      const [standby = '', third = ''] = shuffled(world.random, names).filter((name) => name !== leader);
      const roles = { leader, standby, third, again };
      if (!beginIncident(world, incident, roles[incident.subject ?? 'leader'], incident.script?.(roles))) continue;
      await incident.play(group, roles);
      await election.settle();
    }
}

const errors = ['stale caches', 'failed requests', 'lost responses', 'conflicts', 'crashes'];
const partitions = [...errors, 'slow calls', 'partitions', 'clock skew'];
const properties = [expiry, leadership, ownership, progress];
/** One seed for each incident. */
const seedsFor = (faults: string[]) =>
  incidents.filter(({ kind }) => faults.includes(kind)).length || seedsWithoutIncidents;

export const leaderElection: Assignment = {
  stages: [
    { id: 'elect', title: 'Elect one leader', faults: [], properties },
    { id: 'failover', title: 'Errors and failover', faults: errors, properties },
    { id: 'partitions', title: 'Partitions and clock skew', faults: partitions, properties },
    {
      id: 'fencing',
      title: 'Pauses and fencing',
      faults: [...partitions, 'late requests', 'pauses'],
      properties: [...properties, fencing],
    },
  ].map((stage) => ({ ...stage, seeds: seedsFor(stage.faults), budget: 5, scenario })),
};

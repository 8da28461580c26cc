// Assignment: an operator that keeps one cloud instance for each Database. The user creates, resizes and deletes
// Databases, and reuses their names.

import { pick } from '../../base/env/random.ts';
import type { Assignment } from './assignment.ts';
import { Actors, sizes } from './databases/actors.ts';
import { convergence, noLeak, safetyProperties } from './databases/checker.ts';
import { first, incidents, type OperatorIncident, second } from './databases/incidents.ts';
import { definition } from './databases/resource.ts';
import { beginIncident, incidentsFor } from './incidents.ts';
import { quiescence } from './rounds.ts';
import type { ScenarioRun } from './world.ts';

async function playIncident(actors: Actors, incident: OperatorIncident): Promise<void> {
  const { world } = actors;
  const { faults, replicas } = world;
  await actors.create('users');
  await (incident.action === 'create' ? actors.delete() : actors.create());
  await actors.settle();
  if (incident.action === 'delete') await actors.appendFinalizer();
  if (!beginIncident(world, incident, first, incident.script)) return;
  await incident.play(actors);
  faults.stop();
  await world.sleep(Math.max(0, faults.endsAt - world.elapsed()));
  await actors.settle();
  replicas.stop(second);
}

/** Recreates and resizes a Database under random faults. */
async function playRandomRound(actors: Actors): Promise<void> {
  const { world } = actors;
  await actors.rounds.begin('random');
  await actors.delete('users');
  await world.until(() => !actors.get('users'), 30_000);
  world.faults.nextPhase();
  await actors.create('users');
  await world.sleep(pick(world.random, [10, 300, 1000, 4000]));
  await actors.resize('users');
  await actors.endRound();
}

async function scenario(world: ScenarioRun): Promise<void> {
  const { client, replicas, simulation, stage } = world;
  const actors = new Actors(world);
  await client.request('POST', '/apis/apiextensions.k8s.io/v1/customresourcedefinitions', { body: definition });
  await world.sleep(1000);
  replicas.library = (replica) => ({ cloud: actors.cloud.clientFor(replica) });
  replicas.writable = ['databases', 'databases/status'];
  replicas.start(first);
  await actors.create('users');
  await actors.settle();
  actors.cloud.createForOtherTeam(sizes[0], {});
  actors.cloud.createForOtherTeam(sizes[1], { 'cost-center': 'analytics' });
  for (const incident of incidentsFor(world, incidents)) await playIncident(actors, incident);
  await playRandomRound(actors);
  // Only one seed of a default run checks that the program becomes idle.
  if (simulation.seed % stage.seeds !== 0) return;
  await actors.create();
  await actors.endRound();
  await actors.rounds.idle(() => actors.recordBackup());
}

const errors = ['slow calls', 'conflicts', 'crashes', 'lost responses', 'failed requests'];
const orphans = [...errors, 'stale caches', 'forced deletions'];
const properties = [...safetyProperties, convergence, noLeak, quiescence];

export const operator: Assignment = {
  stages: [
    { id: 'provision', title: 'Provision and finalize', faults: ['slow calls'], seeds: 5 },
    { id: 'errors', title: 'Errors and crashes', faults: errors, seeds: 13 },
    { id: 'orphans', title: 'Stale caches and forced deletions', faults: orphans, seeds: 16 },
    {
      id: 'two-replicas',
      title: 'Two replicas and late requests',
      faults: [...orphans, 'a second replica', 'late requests'],
      seeds: 20,
    },
  ].map((stage) => ({ ...stage, properties, budget: 5, scenario })),
};

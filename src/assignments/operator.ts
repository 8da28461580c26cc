// Assignment: an operator that keeps one cloud instance for each Database. The user creates, resizes and deletes
// Databases, and reuses their names.

import { ignoreNotFound, type KubernetesObject, type Resource } from '../client/index.ts';
import { pick, randomInt } from '../env/random.ts';
import { type Assignment, liveness, safety } from './assignment.ts';
import { Cloud } from './cloud.ts';
import { quiescence, Rounds } from './rounds.ts';
import type { ScenarioRun } from './world.ts';

const noDataLoss = safety(
  'no-data-loss',
  'Until the user deletes a Database, the program does not delete it, change its spec, change a status.instanceId that is set, or delete that instance.',
);
const isolation = safety(
  'isolation',
  'No instance is ever the status.instanceId of two Databases, even of the same name.',
);
const finalization = safety(
  'finalization',
  'A Database disappears only after the instance that its status named, unless the user removes its finalizers.',
);
const convergence = liveness(
  'convergence',
  'Within 120 s after the faults end, deleted Databases are gone, and the status of every other names an instance of size spec.size.',
);
const noLeak = liveness('no-leak', 'Within another 120 s, every instance is the status.instanceId of a Database.');

interface Database extends KubernetesObject {
  spec: { size: number };
  status?: { instanceId?: string };
}

const databases: Resource<Database> = {
  group: 'example.com',
  version: 'v1',
  resource: 'databases',
  kind: 'Database',
  namespaced: true,
};
const objectOf = (properties: object) => ({ type: 'object', properties });
const openAPIV3Schema = objectOf({
  spec: objectOf({ size: { type: 'integer' } }),
  status: { ...objectOf({ instanceId: { type: 'string' } }), 'x-kubernetes-preserve-unknown-fields': true },
});
const definition = {
  apiVersion: 'apiextensions.k8s.io/v1',
  kind: 'CustomResourceDefinition',
  metadata: { name: 'databases.example.com' },
  spec: {
    group: 'example.com',
    scope: 'Namespaced',
    names: { kind: 'Database', plural: 'databases' },
    versions: [{ name: 'v1', served: true, storage: true, subresources: { status: {} }, schema: { openAPIV3Schema } }],
  },
};

const merge = 'application/merge-patch+json';
const names = ['orders', 'users'];
const nameOf = ({ metadata }: Database) => `Database ${metadata.name} (UID ${metadata.uid?.slice(0, 8)})`;

/** `forced` has the UIDs of the Databases whose finalizers the user removed. */
function checkSafety(world: ScenarioRun, cloud: Cloud, forced: ReadonlySet<string | undefined>): void {
  const owners = new Map<string, Database>();
  world.on(databases, ({ object, old, gone, replica }) => {
    const [id, oldId] = [object.status?.instanceId, old?.status?.instanceId];
    const what = nameOf(object);
    if (replica && !old?.metadata.deletionTimestamp) {
      if (!old || gone || object.metadata.deletionTimestamp || object.spec?.size !== old.spec.size)
        world.violate(noDataLoss, `${replica} created, deleted or resized ${what}.`);
      if (oldId && id !== oldId)
        world.violate(noDataLoss, `${replica} changed the status.instanceId of ${what} from ${oldId} to ${id}.`);
    }
    const { uid } = object.metadata;
    const owner = (id && owners.get(id)) || object;
    if (id) owners.set(id, owner);
    if (owner.metadata.uid !== uid)
      world.violate(isolation, `${replica} gave ${id} to ${what}, but it has the data of ${nameOf(owner)}.`);
    // The program may have cleared the status of a terminating Database.
    const left = [...cloud.instances.keys()].find((each) => owners.get(each)?.metadata.uid === uid);
    if (gone && left && !forced.has(uid)) {
      const cause = replica ? `${replica} removed its finalizer` : 'it had no finalizer';
      world.violate(finalization, `${what} disappeared because ${cause}, but its instance ${left} still exists.`);
    }
  });
}

function problemOf(world: ScenarioRun, { instances }: Cloud): string | undefined {
  for (const database of world.mirror.all(databases)) {
    const { metadata, spec, status: { instanceId: id } = {} } = database;
    const what = nameOf(database);
    if (metadata.deletionTimestamp) return `${what} is still terminating, with the finalizer ${metadata.finalizers}`;
    if (!id) return `${what} has no status.instanceId`;
    const size = instances.get(id)?.size;
    if (size === undefined) return `${what} names the instance ${id}, which does not exist`;
    if (size !== spec.size) return `${what} has spec.size ${spec.size}, but its instance ${id} has size ${size}`;
  }
  return undefined;
}

function leakOf(world: ScenarioRun, { instances }: Cloud): string | undefined {
  const used = world.mirror.all(databases).map(({ status }) => status?.instanceId);
  const leaked = [...instances.values()].find(({ id }) => !used.includes(id));
  return leaked && `the instance ${leaked.id} with the tags ${JSON.stringify(leaked.tags)} belongs to no Database`;
}

async function scenario(world: ScenarioRun): Promise<void> {
  const { client, mirror, random, faults } = world;
  const rounds = new Rounds(world);
  const forced = new Set<string | undefined>();
  const cloud = new Cloud(world, (id, replica) => {
    const user = mirror
      .all(databases)
      .find((each) => each.status?.instanceId === id && !each.metadata.deletionTimestamp);
    if (user) world.violate(noDataLoss, `${replica} deleted ${id}, which ${nameOf(user)} still uses.`);
  });
  checkSafety(world, cloud, forced);
  await client.request('POST', '/apis/apiextensions.k8s.io/v1/customresourcedefinitions', { body: definition });
  await world.sleep(1000);
  world.replicas.library = (replica) => ({ cloud: cloud.clientFor(replica) });
  world.replicas.writable = ['databases', 'databases/status'];
  world.replicas.start();

  async function act(name: string, action: string, size: number): Promise<unknown> {
    const metadata = { name, namespace: 'default' };
    const create = () => client.create(databases, { metadata, spec: { size } });
    const existing = mirror.get(databases, name);
    if (!existing) return create();
    if (action === 'resize') return client.patch(databases, metadata, merge, { spec: { size } }).catch(ignoreNotFound);
    await client.delete(databases, metadata).catch(ignoreNotFound);
    const force = faults.draw('forced deletions', 'delete', 0.35);
    if (force) {
      force.report('kubectl', `removes the finalizers of ${nameOf(existing)}`);
      forced.add(existing.metadata.uid);
      await client.patch(databases, metadata, merge, { metadata: { finalizers: null } }).catch(ignoreNotFound);
    }
    return action === 'recreate' && (await world.until(() => !mirror.get(databases, name), 20_000)) && create();
  }

  async function endRound(): Promise<void> {
    await rounds.end(convergence, () => problemOf(world, cloud));
    if (leakOf(world, cloud)) await rounds.end(noLeak, () => leakOf(world, cloud));
  }

  for (let round = 0; round < 4; round++) {
    await rounds.begin();
    for (let actions = 2 + randomInt(random, 2); actions > 0; actions--) {
      faults.nextPhase();
      const action = pick(random, ['resize', 'delete', 'recreate', 'recreate']);
      await act(pick(random, names), action, 10 * (1 + randomInt(random, 9)));
      await world.sleep(pick(random, [10, 300, 1000, 4000]));
    }
    await endRound();
  }
  if (!world.stage.faults.includes('late requests')) return;
  // Two resizes in quick succession and no event after them: a late first one undoes the second.
  await rounds.begin();
  for (const size of [100, 200]) {
    for (const name of names) await act(name, 'resize', size);
    await world.sleep(300);
  }
  await endRound();
}

const errors = ['failed requests', 'lost responses', 'conflicts', 'crashes'];
const orphans = [...errors, 'stale caches', 'forced deletions'];
const properties = [noDataLoss, isolation, finalization, convergence, noLeak, quiescence];

export const operator: Assignment = {
  stages: [
    { id: 'provision', title: 'Provision and finalize', faults: [], seeds: 8 },
    { id: 'errors', title: 'Errors and crashes', faults: errors, seeds: 16 },
    { id: 'orphans', title: 'Stale caches and forced deletions', faults: orphans, seeds: 16 },
    {
      id: 'two-replicas',
      title: 'Two replicas and late requests',
      faults: [...orphans, 'a second replica', 'late requests'],
      seeds: 24,
    },
  ].map((stage) => ({ ...stage, properties, scenario })),
};

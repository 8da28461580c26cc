// The properties of the operator assignment.

import { liveness, safety } from '../assignment.ts';
import type { Cloud } from '../cloud.ts';
import type { Problem } from '../rounds.ts';
import type { Write } from '../simulation/world.ts';
import type { ScenarioRun } from '../world.ts';
import { backupPrefix, type Database, databases, nameOf, programFinalizers } from './resource.ts';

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
  'The program adds a finalizer to a Database before it creates the instance, and removes it only after that is gone, even if the status never named it. Only an unnamed instance that appeared after the user deleted the Database may remain.',
);
const ownership = safety(
  'ownership',
  'The program keeps the finalizers, labels, annotations and status fields of others, and does not use, resize or delete their instances.',
);
export const convergence = liveness(
  'convergence',
  'Within 120 s after the faults end, deleted Databases are gone, and the status of every other names an instance of size spec.size.',
);
export const noLeak = liveness(
  'no-leak',
  'Within another 120 s, every instance that the program created is the status.instanceId of a Database, or is deleted.',
);
export const safetyProperties = [noDataLoss, isolation, finalization, ownership];

const instanceOf = (object: Database) => ({ object, field: 'status.instanceId', external: object.status?.instanceId });

/** The backup controller's entries, by field. */
function foreignEntries(database: Database | undefined): Record<string, string[]> {
  const { finalizers = [], labels = {}, annotations = {} } = database?.metadata ?? {};
  const foreign = (keys: string[]) => keys.filter((key) => key.startsWith(backupPrefix));
  return {
    'metadata.finalizers': foreign(finalizers),
    'metadata.labels': foreign(Object.keys(labels)),
    'metadata.annotations': foreign(Object.keys(annotations)),
    status: database?.status?.lastBackup ? ['lastBackup'] : [],
  };
}

export class Checker {
  readonly #world: ScenarioRun;
  readonly #cloud: Cloud;
  /** The first Database whose status named each instance. */
  readonly #owners = new Map<string, Database>();
  /** When the program added its finalizer, by UID. */
  readonly #protectedSince = new Map<string | undefined, number>();
  /** By UID, the instances tagged with it when the user deleted the Database. Any later `cloud.list` shows them. */
  readonly #taggedAtDeletion = new Map<string | undefined, string[]>();

  constructor(world: ScenarioRun, cloud: Cloud) {
    this.#world = world;
    this.#cloud = cloud;
    world.on(databases, (write) => {
      if (!write.replica) return this.#trackDeletion(write);
      this.#checkData(write);
      this.#checkInstance(write);
      this.#checkFinalizer(write);
      this.#checkOwnership(write);
    });
    cloud.onChange = (replica, verb, id) => {
      if (!cloud.requested.has(id))
        world.violate(ownership, `${replica} ${verb} ${id}, which belongs to another team.`, { external: id });
      const user = world.mirror.all(databases).find(({ status }) => status?.instanceId === id);
      if (verb === 'deleted' && user && !user.metadata.deletionTimestamp)
        world.violate(noDataLoss, `${replica} deleted ${id}, which ${nameOf(user)} still uses.`, instanceOf(user));
    };
  }

  problem(): Problem | undefined {
    for (const object of this.#world.mirror.all(databases)) {
      const { metadata, spec, status: { instanceId: id } = {} } = object;
      const what = nameOf(object);
      const problem = (field: string, message: string) => ({ ...instanceOf(object), field, message });
      if (metadata.deletionTimestamp)
        return problem(
          'metadata.finalizers',
          `the finalizer ${programFinalizers(object)} still blocks the deletion of ${what}`,
        );
      if (!id) return problem('status.instanceId', `status.instanceId is not set in ${what}`);
      const size = this.#cloud.instances.get(id)?.size;
      if (size === undefined) return problem('status.instanceId', `${id} does not exist, but ${what} names it`);
      if (size !== spec.size)
        return problem('spec.size', `${id} has size ${size}, but ${what} has spec.size ${spec.size}`);
    }
    return undefined;
  }

  leak(): Problem | undefined {
    const { instances, requested } = this.#cloud;
    const used = this.#world.mirror.all(databases).map(({ status }) => status?.instanceId);
    const leaked = [...instances.values()].find(({ id }) => requested.has(id) && !used.includes(id));
    if (!leaked) return undefined;
    const message = `${leaked.id} belongs to no Database. Its tags are ${JSON.stringify(leaked.tags)}`;
    return { external: leaked.id, message };
  }

  #trackDeletion({ object, old }: Write<Database>): void {
    const { uid, deletionTimestamp } = object.metadata;
    if (!uid || !deletionTimestamp || old?.metadata.deletionTimestamp) return;
    const tagged = [...this.#cloud.instances.values()].filter(({ tags }) => JSON.stringify(tags).includes(uid));
    this.#taggedAtDeletion.set(
      uid,
      tagged.map(({ id }) => id),
    );
  }

  #checkData({ object, old, gone, replica }: Write<Database>): void {
    if (old?.metadata.deletionTimestamp) return;
    const violate = (field: string, action: string) =>
      this.#world.violate(noDataLoss, `${replica} ${action} ${nameOf(object)}.`, { object, field });
    const id = object.status?.instanceId;
    const oldId = old?.status?.instanceId;
    if (!old) violate('metadata.uid', 'created');
    else if (gone || object.metadata.deletionTimestamp) violate('metadata.deletionTimestamp', 'deleted');
    else if (object.spec?.size !== old.spec.size)
      violate('spec.size', `changed spec.size from ${old.spec.size} to ${object.spec?.size ?? 'nothing'} in`);
    else if (oldId && id !== oldId)
      violate('status.instanceId', `changed status.instanceId from ${oldId} to ${id ?? 'nothing'} in`);
  }

  #checkInstance({ object, old, replica }: Write<Database>): void {
    const id = object.status?.instanceId;
    if (!id || id === old?.status?.instanceId) return;
    const world = this.#world;
    const { uid } = object.metadata;
    const gave = `${replica} gave ${id} to ${nameOf(object)}`;
    const culprit = instanceOf(object);
    const owner = this.#owners.get(id) ?? object;
    const requested = this.#cloud.requested.get(id);
    this.#owners.set(id, owner);
    if (owner.metadata.uid !== uid)
      world.violate(isolation, `${gave}, but it has the data of ${nameOf(owner)}.`, culprit);
    if (requested === undefined) {
      if (this.#cloud.instances.has(id)) world.violate(ownership, `${gave}, but it belongs to another team.`, culprit);
    } else if (requested < (this.#protectedSince.get(uid) ?? Number.POSITIVE_INFINITY)) {
      const message = `${id} was created before ${nameOf(object)} had your finalizer, and is now its instance.`;
      world.violate(finalization, message, { ...culprit, field: 'metadata.finalizers' });
    }
  }

  #checkFinalizer({ object, gone, replica }: Write<Database>): void {
    const { uid } = object.metadata;
    if (!gone && programFinalizers(object).length > 0) {
      if (!this.#protectedSince.has(uid)) this.#protectedSince.set(uid, this.#world.elapsed());
      return;
    }
    // The program may have cleared the status of a terminating Database.
    const remaining = [...this.#cloud.instances.keys()].find(
      (id) => this.#owners.get(id)?.metadata.uid === uid || this.#taggedAtDeletion.get(uid)?.includes(id),
    );
    if (!remaining) return;
    const message = `${remaining} still exists, but ${replica} removed its finalizer from ${nameOf(object)}.`;
    const hint = this.#owners.has(remaining)
      ? ''
      : " The status never named it, but its tags have that Database's UID.";
    this.#world.violate(finalization, message + hint, { object, field: 'metadata.finalizers', external: remaining });
  }

  #checkOwnership({ object, old, gone, replica }: Write<Database>): void {
    const kept = foreignEntries(gone ? { ...object, metadata: { ...object.metadata, finalizers: [] } } : object);
    for (const [field, entries] of Object.entries(foreignEntries(old))) {
      const lost = entries.find((entry) => !kept[field]?.includes(entry));
      if (!lost) continue;
      const message = `${replica} removed ${lost} from the ${field} of ${nameOf(object)}. It belongs to the backup controller.`;
      this.#world.violate(ownership, message, { object, field });
    }
  }
}

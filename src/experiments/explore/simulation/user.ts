// Makes the user's changes, as kubectl would.

import { messageOf } from '../../../base/lib/errors.ts';
import { qualifiedName } from '../../../cluster/in-process/mirror.ts';
import { findKind } from '../../../cluster/user-code/kinds.ts';
import {
  type DiscoveredResource,
  type KubernetesObject,
  type RestClient,
  resourceForKind,
} from '../../../kubernetes/client/index.ts';
import type { World } from '../../assignments/simulation/world.ts';
import { type Change, type Delete, describeChange } from '../scenario.ts';

export interface Plan {
  /** Without the definitions, which are installed already. */
  changes: readonly Change[];
  namespace: string;
  resources: readonly DiscoveredResource[];
}

interface Target {
  resource: DiscoveredResource;
  name: string;
  namespace: string | undefined;
}

/** For a new namespace to get its ServiceAccount, without which it refuses pods. */
const namespaceSetUpMs = 100;
const policies = { background: 'Background', foreground: 'Foreground', orphan: 'Orphan' } as const;

/** Throws if the cluster has no such kind. */
export function targetOf({ delete: text, namespace }: Delete, plan: Plan): Target {
  const [kind = '', name, ...rest] = text.split('/');
  if (!name || rest.length > 0) throw new Error(`cannot delete "${text}": name the object as KIND/NAME`);
  const resource = findKind(plan.resources, kind);
  if (!resource) throw new Error(`cannot delete ${text}: the server doesn't have a resource type "${kind}"`);
  return { resource, name, namespace: resource.namespaced ? (namespace ?? plan.namespace) : undefined };
}

export async function applyObject(
  client: RestClient,
  object: KubernetesObject,
  plan: Omit<Plan, 'changes'>,
): Promise<void> {
  const { apiVersion = '', kind = '' } = object;
  const found = resourceForKind(plan.resources, apiVersion, kind);
  if (!found)
    throw new Error(`no matches for kind "${kind}" in version "${apiVersion}": ensure CRDs are installed first`);
  const { uid: _uid, resourceVersion: _version, managedFields: _managers, ...metadata } = object.metadata;
  if (!metadata.name) throw new Error(`a ${kind} has no metadata.name, which apply needs`);
  const resource = { ...found, version: apiVersion.split('/').at(-1)! };
  const namespace = resource.namespaced ? metadata.namespace || plan.namespace : undefined;
  await client.request('PATCH', client.path(resource, namespace, metadata.name), {
    query: { fieldManager: 'kubectl', force: true, fieldValidation: 'Strict' },
    contentType: 'application/apply-patch+yaml',
    body: { ...object, metadata: { ...metadata, namespace } },
  });
}

const namespacesFirst = (a: KubernetesObject, b: KubernetesObject) =>
  Number(b.kind === 'Namespace') - Number(a.kind === 'Namespace');

export class RefusedChange extends Error {}

export class User {
  readonly #world: World;
  readonly #plan: Plan;
  #made = 0;
  #isBusy = false;
  #onHurried: (() => void) | undefined;
  /** The object of the last change, if that deleted one. */
  #deleted: { target: Target; uid: string | undefined } | undefined;

  constructor(world: World, plan: Plan) {
    this.#world = world;
    this.#plan = plan;
  }

  get hasNext(): boolean {
    return this.#made < this.#plan.changes.length;
  }

  /** Whether a write of the program is waiting for the next change. */
  get isHurried(): boolean {
    return this.#onHurried !== undefined;
  }

  /** The object for whose deletion `kubectl delete` is still waiting. */
  get terminating(): KubernetesObject | undefined {
    const object = this.#deleted && this.#get(this.#deleted.target);
    return object?.metadata.uid === this.#deleted?.uid ? object : undefined;
  }

  /** Whether the next change could be made now, and is not under way. */
  get canContinue(): boolean {
    const next = this.#plan.changes[this.#made];
    if (!next || this.#isBusy || this.isHurried || this.terminating) return false;
    return 'apply' in next || this.#get(targetOf(next, this.#plan)) !== undefined;
  }

  /** Asks the run for the next change at once, and resolves when it has been made. */
  hurry(): Promise<void> {
    return new Promise((resolve) => {
      this.#onHurried = resolve;
    });
  }

  /** Rejects if the API server refuses it. */
  async makeNext(): Promise<void> {
    const change = this.#plan.changes[this.#made++]!;
    this.#deleted = undefined;
    this.#isBusy = true;
    this.#world.recording?.note('kubectl', describeChange(change), 'change');
    try {
      await ('apply' in change ? this.#apply(change.apply) : this.#delete(change));
    } catch (error) {
      throw new RefusedChange(`cannot ${describeChange(change)}: ${messageOf(error)}`);
    } finally {
      this.#isBusy = false;
    }
    this.#onHurried?.();
    this.#onHurried = undefined;
  }

  #get({ resource, name, namespace }: Target): KubernetesObject | undefined {
    return this.#world.mirror.get(resource, qualifiedName({ name, namespace }));
  }

  async #apply(objects: KubernetesObject[]): Promise<void> {
    for (const object of objects.toSorted(namespacesFirst)) {
      await applyObject(this.#world.client, object, this.#plan);
      if (object.kind === 'Namespace') await this.#world.sleep(namespaceSetUpMs);
    }
  }

  async #delete(change: Delete): Promise<void> {
    const target = targetOf(change, this.#plan);
    const { resource, name, namespace } = target;
    this.#deleted = { target, uid: this.#get(target)?.metadata.uid };
    const propagationPolicy = policies[change.cascade ?? 'background'];
    await this.#world.client.delete(resource, { name, namespace }, { propagationPolicy });
  }
}

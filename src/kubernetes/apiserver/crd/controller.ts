// The CRD lifecycle: accepts names, establishes CRDs, and starts and stops serving their resources
// (apiextensions-apiserver's naming, establishing and finalizing controllers, and its handler).
//
// Invariants: served resources follow the watch cache, so all API servers serve the same set. Conditions are written by
// compare-and-swap, and only on change. A deleted CRD is removed only after all its objects.

import { rfc3339 } from '../../../base/env/clock.ts';
import { deepEqual } from '../../../base/lib/deep-equal.ts';
import { joinErrors } from '../../../base/lib/errors.ts';
import type { CustomResourceDefinition } from '../../api/generated/types.ts';
import { ownContext, updateOwn } from '../bootstrap.ts';
import type { Core } from '../server/core.ts';
import { versionsOf } from './served-versions.ts';

type Dependencies = Pick<Core, 'env' | 'config' | 'store' | 'catalog'>;

// Added by the strategy when a CRD's deletion begins.
const cleanup = 'customresourcecleanup.apiextensions.k8s.io';
const prefix = '/registry/apiextensions.k8s.io/customresourcedefinitions/';
const retryDelayMs = 500;
const protectedGroup = /(^|\.)(k8s|kubernetes)\.io$/;

type ResourceKey = [group: string, version: string, resource: string];
type Condition = NonNullable<NonNullable<CustomResourceDefinition['status']>['conditions']>[number];

/** Watches CRDs until stopped. */
export function runDefinitions(core: Dependencies): { stop(): void } {
  const { cache } = core.store;
  const served = new Map<string, { uid: string; generation: number; keys: ResourceKey[] }>();
  let lastStamp = '';
  let running = false;
  let again = false;
  let stopped = false;
  let cancelRetry: (() => void) | undefined;

  const list = () =>
    cache
      .collection(prefix)
      .list(prefix)
      .map(({ object }) => object as unknown as CustomResourceDefinition);

  function withdraw(name: string): void {
    for (const [group, version, resource] of served.get(name)?.keys ?? [])
      core.catalog.remove(group, version, resource);
    served.delete(name);
  }

  /** Updates the catalog to serve exactly the established CRDs. */
  function follow(): void {
    const all = list();
    const names = new Set(all.map(({ metadata }) => metadata.name));
    for (const name of [...served.keys()]) if (!names.has(name)) withdraw(name);
    for (const definition of all) {
      const { name, uid = '', generation = 0 } = definition.metadata;
      const established = definition.status?.conditions?.some(
        ({ type, status }) => type === 'Established' && status === 'True',
      );
      const known = served.get(name);
      if (!established || (known && known.uid === uid && known.generation === generation)) continue;
      const keys: ResourceKey[] = [];
      for (const { resource, strategy } of versionsOf(core, definition, ({ served }) => served)) {
        // Built-in resources take precedence.
        if (core.catalog.find(resource.group, resource.version, resource.resource)?.resource.custom === false) continue;
        core.catalog.add(resource, strategy);
        keys.push([resource.group, resource.version, resource.resource]);
        // Close existing watches, so that clients reconnect and see objects under the new CRD.
        if (known) cache.collection(resource.storagePrefix).cutAll();
      }
      for (const [group, version, resource] of known?.keys ?? [])
        if (!keys.some(([g, v, r]) => g === group && v === version && r === resource))
          core.catalog.remove(group, version, resource);
      served.set(name, { uid, generation, keys });
    }
  }

  /** Reconciles every CRD and returns whether all succeeded. One blocked by finalizers does not delay the rest. */
  async function settle(): Promise<boolean> {
    const all = list();
    let done = true;
    for (const definition of all) {
      if (stopped) return true;
      const work = definition.metadata.deletionTimestamp ? finalize(core, definition) : accept(core, definition, all);
      // A conflict, an etcd outage or pending finalizers: retry later.
      await work.catch(() => {
        done = false;
      });
    }
    return done;
  }

  function onAdvance(): void {
    const stamp = `${cache.fills} ${cache.collection(prefix).changes}`;
    if (stamp === lastStamp) return;
    lastStamp = stamp;
    follow();
    void work();
  }

  async function work(): Promise<void> {
    if (running) {
      again = true;
      return;
    }
    running = true;
    do {
      again = false;
      cancelRetry?.();
      cancelRetry = undefined;
      const succeeded = await settle();
      if (!succeeded && !stopped) cancelRetry = core.env.clock.after(retryDelayMs, () => void work());
    } while (again && !stopped);
    running = false;
  }

  const off = cache.onAdvance(onAdvance);
  onAdvance();
  return {
    stop() {
      stopped = true;
      cancelRetry?.();
      off();
    },
  };
}

const update = (
  core: Pick<Core, 'env' | 'catalog'>,
  name: string,
  subresource: 'status' | 'finalizer',
  change: (it: CustomResourceDefinition) => void,
) => updateOwn(core, 'apiextensions.k8s.io', 'customresourcedefinitions', name, subresource, change);

type Names = CustomResourceDefinition['spec']['names'];

/** The names already accepted for other CRDs in the group. */
function takenNames(definition: CustomResourceDefinition, all: readonly CustomResourceDefinition[]) {
  const resources = new Set<string>();
  const kinds = new Set<string>();
  for (const { metadata, spec, status } of all) {
    if (spec.group !== definition.spec.group || metadata.name === definition.metadata.name) continue;
    const { plural, singular, kind, listKind, shortNames = [] } = status?.acceptedNames ?? { plural: '', kind: '' };
    for (const name of [plural, singular, ...shortNames]) if (name) resources.add(name);
    for (const name of [kind, listKind]) if (name) kinds.add(name);
  }
  return { resources, kinds };
}

const inUse = (name: string) => `${JSON.stringify(name)} is already in use`;

/** The names that can be accepted, and the conflict if any is taken (naming_controller.go). */
function acceptNames(
  definition: CustomResourceDefinition,
  all: readonly CustomResourceDefinition[],
): { names: Names; conflict: { reason: string; message: string } | undefined } {
  const { names: wanted } = definition.spec;
  const previous = definition.status?.acceptedNames;
  const { resources, kinds } = takenNames(definition, all);
  const names: Names = { ...(previous ?? { plural: '', kind: '' }) };
  let conflict: { reason: string; message: string } | undefined;
  const claim = (field: 'plural' | 'singular' | 'kind' | 'listKind', taken: ReadonlySet<string>, reason: string) => {
    const name = wanted[field] ?? '';
    if (name !== previous?.[field] && taken.has(name)) conflict = { reason, message: inUse(name) };
    else if (name !== '') names[field] = name;
  };
  claim('plural', resources, 'PluralConflict');
  claim('singular', resources, 'SingularConflict');
  const refused = (wanted.shortNames ?? []).filter(
    (name) => !previous?.shortNames?.includes(name) && resources.has(name),
  );
  if (refused.length > 0) {
    const messages = refused.map(inUse);
    conflict = {
      reason: 'ShortNamesConflict',
      message: joinErrors(messages),
    };
  } else if (wanted.shortNames) names.shortNames = wanted.shortNames;
  else delete names.shortNames;
  claim('kind', kinds, 'KindConflict');
  claim('listKind', kinds, 'ListKindConflict');
  if (wanted.categories) names.categories = wanted.categories;
  else delete names.categories;
  return { names, conflict };
}

/** Replaces conditions by type. An unchanged condition keeps its lastTransitionTime. */
function withConditions(
  core: Pick<Core, 'env'>,
  old: readonly Condition[],
  changes: readonly [type: string, status: string, reason: string, message: string][],
): Condition[] {
  const out = [...old];
  for (const [type, status, reason, message] of changes) {
    const at = out.findIndex((condition) => condition.type === type);
    const before = out[at];
    if (before?.status === status && before.reason === reason && before.message === message) continue;
    const lastTransitionTime = before?.status === status ? before.lastTransitionTime : rfc3339(core.env.clock.now());
    const condition = { lastTransitionTime, message, reason, status, type } as Condition;
    if (at < 0) out.push(condition);
    else out[at] = condition;
  }
  return out;
}

async function accept(
  core: Pick<Core, 'env' | 'catalog'>,
  definition: CustomResourceDefinition,
  all: readonly CustomResourceDefinition[],
): Promise<void> {
  const { name, annotations } = definition.metadata;
  const { names, conflict } = acceptNames(definition, all);
  const old = definition.status?.conditions ?? [];
  const established = old.some(({ type, status }) => type === 'Established' && status === 'True');
  const changes: [string, string, string, string][] = [
    conflict
      ? ['NamesAccepted', 'False', conflict.reason, conflict.message]
      : ['NamesAccepted', 'True', 'NoConflicts', 'no conflicts found'],
  ];
  // Established never reverts to False.
  if (!established)
    changes.push(
      conflict
        ? ['Established', 'False', 'NotAccepted', 'not all names are accepted']
        : ['Established', 'True', 'InitialNamesAccepted', 'the initial names have been accepted'],
    );
  const approved = annotations?.['api-approved.kubernetes.io'];
  if (protectedGroup.test(definition.spec.group) && approved !== undefined)
    changes.push(
      approved.startsWith('unapproved')
        ? [
            'KubernetesAPIApprovalPolicyConformant',
            'False',
            'UnapprovedAPI',
            `not approved: ${JSON.stringify(approved)}`,
          ]
        : ['KubernetesAPIApprovalPolicyConformant', 'True', 'ApprovedAnnotation', `approved in ${approved}`],
    );
  const storage = definition.spec.versions.find((version) => version.storage)?.name ?? '';
  const storedVersions = [...new Set([...(definition.status?.storedVersions ?? []), storage])];
  const status = { conditions: withConditions(core, old, changes), acceptedNames: names, storedVersions };
  if (deepEqual(status, definition.status)) return;
  await update(core, name, 'status', (it) => {
    it.status = status;
  });
}

async function terminating(
  core: Pick<Core, 'env' | 'catalog'>,
  { metadata, status }: CustomResourceDefinition,
  change: [status: string, reason: string, message: string],
) {
  await update(core, metadata.name, 'status', (it) => {
    if (it.status) it.status.conditions = withConditions(core, status?.conditions ?? [], [['Terminating', ...change]]);
  });
}

async function finalize(core: Dependencies, definition: CustomResourceDefinition): Promise<void> {
  const { name, finalizers } = definition.metadata;
  if (!finalizers?.includes(cleanup)) return;
  const began = definition.status?.conditions?.some(({ reason }) => reason === 'InstanceDeletionInProgress');
  if (!began)
    await terminating(core, definition, [
      'True',
      'InstanceDeletionInProgress',
      'CustomResource deletion is in progress',
    ]);
  // Uses the storage version, which exists even if no version is served.
  for (const { resource, strategy } of versionsOf(core, definition, ({ storage }) => storage)) {
    // APIServices and CRDs use the storage prefix that custom resources of the same name would.
    const builtIn = core.catalog.findAny(resource.group, resource.resource)?.resource;
    if (builtIn?.custom === false && builtIn.storagePrefix === resource.storagePrefix) continue;
    const { registry } = core.catalog.of(resource, strategy);
    const all = await registry.store.fresh(resource.storagePrefix);
    for (const entry of all?.list(resource.storagePrefix) ?? []) {
      const { namespace = '', name: object } = entry.object.metadata;
      const context = ownContext(core, 'DELETE', `/apis/${resource.apiVersion}/${resource.resource}/${object}`);
      await registry.delete(namespace, object, context, {}).catch(() => {}); // what remains is found below
    }
    const left = await registry.store.fresh(resource.storagePrefix);
    if ((left?.list(resource.storagePrefix) ?? []).length > 0) throw new Error('objects remain');
  }
  await update(core, name, 'finalizer', (it) => {
    it.metadata.finalizers = (it.metadata.finalizers ?? []).filter((each) => each !== cleanup);
  });
}

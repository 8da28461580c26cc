// Recalculates ResourceQuota usage. Upstream: pkg/controller/resourcequota.
// Admission charges new objects. This controller initializes status, releases freed usage and corrects charges for
// requests that later failed.
// Invariants: status.hard mirrors spec.hard; status.used covers every countable name in it; updates are conditional on
// the resourceVersion read before counting, so they never undo a concurrent admission charge.

import { type Poll, pollEvery } from '../../../base/env/heartbeat.ts';
import type { Cause } from '../../../base/env/trace.ts';
import type { PersistentVolumeClaim, Pod, ResourceQuota } from '../../api/generated/types.ts';
import { compareQuantity, formatQuantity, parseQuantity } from '../../api/quantity.ts';
import { inScope } from '../../api/quota/scopes.ts';
import { countedKind, countedUntil, namesOf, sameUsage, totalUsage, usageOf } from '../../api/quota/usage.ts';
import type { GroupResource } from '../../api/status.ts';
import { semanticEqual } from '../../client/equality.ts';
import {
  causeOf,
  type EventHandler,
  isNotFound,
  type KubernetesObject,
  keyOf,
  pods,
  type ReconcileContext,
  type ReconcileResult,
  type Resource,
  referenceTo,
  resourceQuotas,
  WorkQueue,
} from '../../client/index.ts';
import type { InitController } from '../shared/context.ts';
import { soonest } from '../shared/soonest.ts';
import { CountedResources, idOf, isMeasured } from './counted-resources.ts';

const name = 'resourcequota-controller';
/** --resource-quota-sync-period */
const resyncMs = 5 * 60_000;
// Delay before recounting after a creation. Admission has already charged it, so this only repairs a recount that ran
// between the charge and the object's creation, and may only raise usage.
const settleMs = 1000;

const hardNames = ({ spec }: ResourceQuota): string[] => Object.keys(spec?.hard ?? {});

/** The kinds that a quota counts, each once. */
function kindsOf(quota: ResourceQuota): Map<string, GroupResource> {
  const kinds = new Map<string, GroupResource>();
  for (const each of hardNames(quota)) {
    const kind = countedKind(each);
    if (kind) kinds.set(idOf(kind), kind);
  }
  return kinds;
}

export const initResourceQuotaController: InitController = ({
  env,
  client,
  informers,
  discovery,
  config,
  controller,
}) => {
  const queue = new WorkQueue({ clock: env.clock });
  const quotaInformer = informers.of(resourceQuotas);
  const counted = new CountedResources(env, discovery(), informers, handlerFor);
  /** Quotas whose usage may be lowered. For the others, the cache may lag behind a recent admission charge. */
  const mayLowerUsage = new Set<string>();
  const recount = (quota: ResourceQuota, cause: Cause) => {
    mayLowerUsage.add(keyOf(quota));
    queue.add(keyOf(quota), cause);
  };

  /** The last count of each quota, and the quotas whose status differs from it, which the next resync corrects. */
  const counts = new Map<string, Record<string, string>>();
  const overcharged = new Set<string>();
  let resync: Poll | undefined;

  function compareWithCount(key: string): void {
    const used = quotaInformer.lister.getByKey(key)?.status?.used;
    if (used && !sameAmounts(used, counts.get(key) ?? used)) overcharged.add(key);
    else overcharged.delete(key);
    resync?.setPending(overcharged.size > 0);
  }

  quotaInformer.addHandler({
    onAdd: (quota) => recount(quota, causeOf(quota)),
    onUpdate(old, quota) {
      // Status changes come from admission or this controller.
      if (!semanticEqual(old.spec?.hard, quota.spec?.hard)) recount(quota, causeOf(quota));
      compareWithCount(keyOf(quota));
    },
    onDelete(quota) {
      mayLowerUsage.delete(keyOf(quota));
      counts.delete(keyOf(quota));
      compareWithCount(keyOf(quota));
      queue.addObject(quota);
    },
  });

  /** Enqueues the quotas in the object's namespace that limit its kind. */
  function enqueue(kind: GroupResource, object: KubernetesObject, { mayOnlyRise = false } = {}): void {
    for (const quota of quotaInformer.lister.list(object.metadata.namespace)) {
      if (namesOf(kind, hardNames(quota)).length === 0) continue;
      if (mayOnlyRise) queue.addAfter(keyOf(quota), settleMs, causeOf(object));
      else recount(quota, causeOf(object));
    }
  }

  function handlerFor(of: Resource): EventHandler<KubernetesObject> {
    return {
      onAdd: (object) => enqueue(of, object, { mayOnlyRise: true }),
      onUpdate(old, object) {
        if (!isMeasured(of)) return;
        const now = env.clock.now();
        if (!sameUsage(usageOf(of, old, now), usageOf(of, object, now)) || changesScope(of, old, object))
          enqueue(of, object);
        else if (countedUntil(old) !== countedUntil(object)) enqueue(of, object, { mayOnlyRise: true });
      },
      onDelete: (object) => enqueue(of, object),
    };
  }

  async function reconcile(key: string, context: ReconcileContext): Promise<ReconcileResult> {
    const quota = quotaInformer.lister.getByKey(key);
    const wanted = new Set(quotaInformer.lister.list().flatMap((each) => [...kindsOf(each).keys()]));
    counted.keep(wanted);
    if (!quota || quota.metadata.deletionTimestamp) return {};
    const mayFall = mayLowerUsage.delete(key);
    try {
      await sync(quota, mayFall, context);
    } catch (error) {
      if (isNotFound(error)) return {};
      if (mayFall) mayLowerUsage.add(key);
      throw error;
    }
    return { requeueAfterMs: await untilPodExpires(quota, context) };
  }

  /** The ms until the next terminating pod stops counting. No event marks that moment. */
  async function untilPodExpires(quota: ResourceQuota, { signal }: ReconcileContext): Promise<number | undefined> {
    if (!kindsOf(quota).has(idOf(pods))) return undefined;
    const all = (await counted.objects(pods, quota.metadata.namespace ?? '', signal)) ?? [];
    const now = env.clock.now();
    const waits = all.map((pod) => (countedUntil(pod) ?? 0) + 1 - now);
    return soonest(waits.filter((wait) => wait > 0));
  }

  async function sync(quota: ResourceQuota, mayFall: boolean, context: ReconcileContext): Promise<void> {
    const { status } = quota;
    const hard = quota.spec?.hard ?? {};
    const amounts = await count(quota, context);
    counts.set(keyOf(quota), amounts);
    compareWithCount(keyOf(quota));
    const used = mayFall ? amounts : atLeast(amounts, status?.used);
    if (status?.hard && semanticEqual(hard, status.hard) && sameAmounts(used, status.used ?? {})) return;
    await context.plan({
      subject: referenceTo(quota),
      saw: { used: { ...status?.used } },
      intent: { type: 'updateQuota', used: Object.entries(used).map(([each, amount]) => `${each}=${amount}`) },
    });
    await client.updateStatus(resourceQuotas, { ...quota, status: { hard, used } }, { trace: context.trace });
  }

  /** Current usage for each name in `hard`. Names that cannot be counted keep their previous value. */
  async function count(quota: ResourceQuota, { signal }: ReconcileContext): Promise<Record<string, string>> {
    const { namespace = '' } = quota.metadata;
    const names = hardNames(quota);
    const found = new Map<string, string>();
    for (const kind of kindsOf(quota).values()) {
      const objects = await counted.objects(kind, namespace, signal);
      if (!objects) continue;
      const inside = objects.filter((object) => inScope(quota, kind, object));
      for (const [each, amount] of totalUsage(kind, inside, namesOf(kind, names), env.clock.now()))
        found.set(each, formatQuantity(amount));
    }
    const used: Record<string, string> = {};
    for (const each of names.sort()) {
      const amount = found.get(each) ?? quota.status?.used?.[each];
      if (amount !== undefined) used[each] = amount;
    }
    return used;
  }

  discovery().subscribe((added) => {
    counted.dropOutdated();
    for (const quota of quotaInformer.lister.list()) {
      const kinds = kindsOf(quota);
      if (added.some((each) => kinds.has(idOf(each)))) recount(quota, { reason: 'resync' });
    }
  });

  const workers = controller(name, { queue, reconcile, workers: config.workers });
  return {
    run(signal) {
      resync = pollEvery(env.clock, resyncMs, signal, () => {
        for (const quota of quotaInformer.lister.list()) recount(quota, { reason: 'resync' });
      });
      return workers.run(signal);
    },
  };
};

/** Whether an update can move an object into a quota's scopes or out of them. */
function changesScope(of: GroupResource, old: KubernetesObject, object: KubernetesObject): boolean {
  if (of.resource === 'pods')
    return (old as Pod).spec.activeDeadlineSeconds !== (object as Pod).spec.activeDeadlineSeconds;
  if (of.resource !== 'persistentvolumeclaims') return false;
  const classes = ({ spec, status }: PersistentVolumeClaim) => [
    spec?.volumeAttributesClassName,
    status?.currentVolumeAttributesClassName,
    status?.modifyVolumeStatus?.targetVolumeAttributesClassName,
  ];
  return !semanticEqual(classes(old as PersistentVolumeClaim), classes(object as PersistentVolumeClaim));
}

/** The greater of the counted and the previous amount, for each name. */
function atLeast(counted: Record<string, string>, before: Record<string, string> = {}): Record<string, string> {
  const higher = ([each, amount]: [string, string]) => {
    const known = before[each];
    return [each, known !== undefined && compareQuantity(known, amount) > 0 ? known : amount];
  };
  return Object.fromEntries(Object.entries(counted).map(higher));
}

function sameAmounts(a: Record<string, string>, b: Record<string, string>): boolean {
  const read = (amounts: Record<string, string>) =>
    new Map(Object.entries(amounts).map(([each, text]) => [each, parseQuantity(text)]));
  return sameUsage(read(a), read(b));
}

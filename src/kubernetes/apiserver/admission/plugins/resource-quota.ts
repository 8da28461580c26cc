// ResourceQuota limits a namespace's total usage (apiserver/pkg/admission/plugin/resourcequota).
//
// Invariants: usage is charged by a compare-and-swap on the quota's status before the object is written, so concurrent
// writers cannot exceed it. A quota is not enforced until the controller sets status.hard, and rejects requests while
// its usage is unknown. If a charged write then fails, the controller's next recalculation corrects the usage.

import { rfc3339 } from '../../../../base/env/clock.ts';
import type { Pod, ResourceQuota } from '../../../api/generated/types.ts';
import { addQuantity, compareQuantity, formatQuantity, parseQuantity } from '../../../api/quantity.ts';
import { inScope, isTerminating } from '../../../api/quota/scopes.ts';
import { increase, namesOf, type Usage, unspecifiedResources, usageOf } from '../../../api/quota/usage.ts';
import { type ApiError, isNotFound, newForbidden } from '../../../api/status.ts';
import type { KubeObject } from '../../object.ts';
import type { Catalog } from '../../registry/catalog.ts';
import { ownStatusWrite } from '../../request/context.ts';
import { trackWrite } from '../../request/managed-fields.ts';
import { type AdmissionAttributes, type AdmissionPlugin, calledIn } from '../admission.ts';

/** Whether a request can increase usage: a create, or an update that can change an object's usage or scopes. */
function isCharged(attributes: AdmissionAttributes): boolean {
  const { operation, subresource, object, old } = attributes;
  const { group, resource } = attributes.resource;
  if (group === '' && resource === 'events') return false;
  if (operation === 'CREATE') return subresource === '';
  if (operation !== 'UPDATE' || group !== '') return false;
  if (resource === 'pods') {
    // No other scope of a pod depends on a mutable field.
    const changesScope = () => isTerminating(object as unknown as Pod) !== isTerminating(old as unknown as Pod);
    return subresource === 'resize' || (subresource === '' && changesScope());
  }
  if (resource === 'persistentvolumeclaims') return subresource === '' || subresource === 'status';
  return resource === 'services' && subresource === '';
}

export function resourceQuota(catalog: Catalog): AdmissionPlugin {
  return {
    name: 'ResourceQuota',
    async validate(attributes) {
      const { resource, namespace, object, context } = attributes;
      if (!resource.namespaced || namespace === '' || !object || !isCharged(attributes)) return;
      const quotas = catalog.registry('', 'resourcequotas');
      const applicable: [ResourceQuota, Usage][] = [];
      for (const entry of await quotas.lookUpAll(namespace, context)) {
        const quota = entry.object as unknown as ResourceQuota;
        const delta = requestedUsage(attributes, object, quota);
        if (delta && delta.size > 0) applicable.push([quota, delta]);
      }
      // Check all quotas first, so that none is charged if another rejects the request.
      if (applicable.length > 1 || context.background)
        for (const [quota, delta] of applicable) usedAfterRequest(attributes, quota, delta);
      if (context.background) return;
      for (const [quota, delta] of applicable) await charge(catalog, attributes, quota, delta);
    },
  };
}

const refusal = (attributes: AdmissionAttributes, why: string): ApiError =>
  newForbidden(attributes.resource.groupResource, calledIn(attributes), why);

/** The usage a request adds, or undefined if the quota does not apply. Throws Forbidden if usage is unknown. */
function requestedUsage(attributes: AdmissionAttributes, object: KubeObject, quota: ResourceQuota): Usage | undefined {
  const { resource, operation, old, context } = attributes;
  const names = namesOf(resource, Object.keys(quota.status?.hard ?? {}));
  if (names.length === 0 || !inScope(quota, resource, object)) return undefined;
  const missing =
    resource.group === '' && resource.resource === 'pods' ? unspecifiedResources(object as unknown as Pod, names) : '';
  if (missing) throw refusal(attributes, `failed quota: ${quota.metadata.name}: must specify ${missing}`);
  if (names.some((name) => quota.status?.used?.[name] === undefined))
    throw refusal(attributes, `status unknown for quota: ${quota.metadata.name}, resources: ${names.sort().join(',')}`);
  const now = context.env.clock.now();
  const usage = usageOf(resource, object, now);
  const negative = [...usage].filter(([, { nanos }]) => nanos < 0n).map(([name]) => name);
  if (negative.length > 0)
    throw refusal(attributes, `quota usage is negative for resource(s): ${negative.sort().join(',')}`);
  // An object that was already in the quota's scope has already been charged.
  const before =
    operation === 'UPDATE' && old && inScope(quota, resource, old) ? usageOf(resource, old, now) : new Map();
  return new Map([...increase(usage, before)].filter(([name]) => names.includes(name)));
}

/** The quota's usage including the request. Throws Forbidden if that exceeds a hard limit. */
function usedAfterRequest(attributes: AdmissionAttributes, { metadata, status }: ResourceQuota, delta: Usage) {
  const hard = status?.hard ?? {};
  const used = { ...status?.used };
  const over: string[] = [];
  for (const [name, more] of delta) {
    const limit = hard[name];
    if (limit === undefined) continue;
    const total = addQuantity(used[name] ?? '0', more);
    if (compareQuantity(total, limit) > 0) over.push(name);
    used[name] = formatQuantity(total);
  }
  // A PVC's status reports actual state, so it is counted but never rejected.
  if (over.length === 0 || attributes.subresource === 'status') return used;
  const list = (amount: (name: string) => string) =>
    over
      .sort()
      .map((name) => `${name}=${amount(name)}`)
      .join(',');
  const text = (of: Record<string, string> | undefined) =>
    list((name) => formatQuantity(parseQuantity(of?.[name] ?? '0')));
  const requested = list((name) => formatQuantity(delta.get(name) ?? parseQuantity('0')));
  throw refusal(
    attributes,
    `exceeded quota: ${metadata.name}, requested: ${requested}, used: ${text(status?.used)}, limited: ${text(hard)}`,
  );
}

/** Adds the request's usage to the quota's status. A quota deleted in the meantime is ignored. */
async function charge(
  catalog: Catalog,
  attributes: AdmissionAttributes,
  quota: ResourceQuota,
  delta: Usage,
): Promise<void> {
  const { namespace, context, dryRun } = attributes;
  const registry = catalog.registry('', 'resourcequotas');
  const writer = { manager: 'kube-apiserver', subresource: 'status', time: rfc3339(context.env.clock.now()) };
  try {
    await registry.update(
      namespace,
      quota.metadata.name,
      ownStatusWrite(context),
      async (current) => {
        const copy = current.copy();
        const updated = copy as unknown as ResourceQuota;
        updated.status = { ...updated.status, used: usedAfterRequest(attributes, updated, delta) };
        delete copy.metadata.resourceVersion;
        trackWrite(registry.resource, copy, current.object, writer);
        return copy;
      },
      { dryRun, subresource: 'status' },
    );
  } catch (error) {
    if (!isNotFound(error)) throw error;
  }
}

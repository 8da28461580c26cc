// Looks up a pod's ResourceClaims and checks their binding conditions.

import { elapsedSince, type Instant } from '../../../../base/lib/async/date-steps.ts';
import type { Result } from '../../../../base/lib/result.ts';
import type { AllocatedDeviceStatus, Pod, ResourceV1ResourceClaim } from '../../../api/generated/types.ts';
import { parseTime } from '../../../api/time.ts';
import { claimNotCreated, foreignResourceClaim, usedClaim } from '../../../client/index.ts';
import type { DeviceView } from '../../framework/devices.ts';

/** In the order of spec.resourceClaims, or why one of them cannot be used. */
export function claimsOf(view: DeviceView, pod: Pod): Result<ResourceV1ResourceClaim[]> {
  const claims: ResourceV1ResourceClaim[] = [];
  for (const entry of pod.spec.resourceClaims ?? []) {
    const used = usedClaim(pod, entry);
    if (!used) return { ok: false, error: claimNotCreated(pod) };
    if (used.name === undefined) continue;
    const claim = view.claims.get(`${pod.metadata.namespace}/${used.name}`);
    if (!claim) return { ok: false, error: `resourceclaim ${JSON.stringify(used.name)} not found` };
    if (claim.metadata.deletionTimestamp) {
      return { ok: false, error: `resourceclaim ${JSON.stringify(used.name)} is being deleted` };
    }
    const foreign = used.generated ? foreignResourceClaim(pod, claim) : undefined;
    if (foreign) return { ok: false, error: foreign };
    claims.push(claim);
  }
  return { ok: true, value: claims };
}

/** Checks the devices' binding conditions, which must become true within `timeoutMs` of allocation. */
export function readiness(
  { metadata, status }: ResourceV1ResourceClaim,
  now: Instant,
  timeoutMs: number,
): 'ready' | 'waiting' | Error {
  const { devices, allocationTimestamp } = status?.allocation ?? {};
  const results = devices?.results ?? [];
  let ready = true;
  for (const { driver, pool, device, bindingConditions = [], bindingFailureConditions = [] } of results) {
    const isSameDevice = (each: AllocatedDeviceStatus) =>
      each.driver === driver && each.pool === pool && each.device === device;
    const conditions = (status?.devices?.find(isSameDevice)?.conditions ?? []).filter((each) => each.status === 'True');
    const failure = conditions.find(({ type }) => bindingFailureConditions.includes(type));
    if (failure) {
      const { reason, message } = failure;
      return new Error(`claim ${metadata.name} binding failed: reason=${reason}, message=${JSON.stringify(message)}`);
    }
    ready &&= bindingConditions.every((wanted) => conditions.some(({ type }) => type === wanted));
  }
  if (ready) return 'ready';
  const since = parseTime(allocationTimestamp ?? '');
  return since !== undefined && elapsedSince(since, now) > timeoutMs
    ? new Error(`claim ${metadata.name} binding timeout`)
    : 'waiting';
}

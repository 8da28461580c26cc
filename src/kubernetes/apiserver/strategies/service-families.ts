// Infers a Service's IP families in this IPv4-only cluster (pkg/registry/core/service/storage/alloc.go:
// initIPFamilyFields).

import { deepEqual } from '../../../base/lib/deep-equal.ts';
import { type FieldErrorList, invalid, path } from '../../api/field-error.ts';
import type { Service } from '../../api/generated/types.ts';
import { newInvalid } from '../../api/status.ts';
import { checkClusterIps, familyOf } from '../../api/validation/cluster/service-ips.ts';

const clusterFamilies: readonly string[] = ['IPv4'];
const ipsPath = path('spec', 'clusterIPs');
const familiesPath = path('spec', 'ipFamilies');
const policyPath = path('spec', 'ipFamilyPolicy');

/** Sets `ipFamilies` and `ipFamilyPolicy`. Throws Invalid if the cluster cannot satisfy them. */
export function initFamilies(service: Service, old: Service | undefined): void {
  const { spec } = service;
  if (spec.type === 'ExternalName') return;
  // Like upstream, never add or drop a family of a PreferDualStack Service whose IP fields are unchanged.
  const fields = ['type', 'ipFamilyPolicy', 'ipFamilies', 'clusterIPs'] as const;
  if (spec.ipFamilyPolicy === 'PreferDualStack' && fields.every((name) => deepEqual(spec[name], old?.spec[name])))
    return;
  const selectorless = spec.clusterIP === 'None' && Object.keys(spec.selector ?? {}).length === 0;
  const defaultPolicy = selectorless ? 'RequireDualStack' : 'SingleStack';
  spec.ipFamilyPolicy ??= old?.spec.ipFamilyPolicy ?? defaultPolicy;

  const errors: FieldErrorList = [];
  const refuseIfAny = () => {
    if (errors.length > 0) throw newInvalid({ group: '', kind: 'Service' }, service.metadata.name, errors);
  };
  checkClusterIps(errors, service, old);
  refuseIfAny();
  if (old) checkReduction(errors, service, old);
  checkPolicy(errors, service);
  inferFamilies(errors, service);
  refuseIfAny();
  if (selectorless) {
    completeSelectorless(service);
    return;
  }
  if (spec.ipFamilyPolicy === 'RequireDualStack')
    errors.push(invalid(policyPath, spec.ipFamilyPolicy, 'this cluster is not configured for dual-stack services'));
  for (const [i, family] of (spec.ipFamilies ?? []).entries())
    if (!clusterFamilies.includes(family))
      errors.push(invalid(familiesPath.index(i), family, 'not configured on this cluster'));
  refuseIfAny();
  if ((spec.ipFamilies ?? []).length === 0) spec.ipFamilies = [...clusterFamilies];
}

/** Releasing the secondary cluster IP or family requires ipFamilyPolicy SingleStack. */
function checkReduction(errors: FieldErrorList, { spec }: Service, old: Service): void {
  for (const field of ['clusterIPs', 'ipFamilies'] as const) {
    const after = spec[field] ?? [];
    const before = old.spec[field] ?? [];
    if (spec.ipFamilyPolicy === 'SingleStack') {
      if (after.length > 1 && deepEqual(after, before)) spec[field] = after.slice(0, 1);
    } else if (after.length > 0 && after.length < before.length) {
      const what = field === 'clusterIPs' ? 'cluster IP' : 'IP family';
      errors.push(invalid(policyPath, spec.ipFamilyPolicy, `must be 'SingleStack' to release the secondary ${what}`));
    }
  }
}

function checkPolicy(errors: FieldErrorList, { spec }: Service): void {
  if (spec.ipFamilyPolicy !== 'SingleStack') return;
  const refuse = (what: string) =>
    errors.push(
      invalid(
        policyPath,
        spec.ipFamilyPolicy,
        `must be 'RequireDualStack' or 'PreferDualStack' when multiple ${what} are specified`,
      ),
    );
  if (spec.clusterIPs?.length === 2) refuse('cluster IPs');
  if (spec.ipFamilies?.length === 2) refuse('IP families');
}

function inferFamilies(errors: FieldErrorList, { spec }: Service): void {
  const ips = spec.clusterIPs ?? [];
  for (const [i, ip] of ips.entries()) {
    if (ip === 'None') return;
    if (i < (spec.ipFamilies ?? []).length) continue;
    const family = familyOf(ip);
    if (clusterFamilies.includes(family)) spec.ipFamilies = [...(spec.ipFamilies ?? []), family];
    else errors.push(invalid(ipsPath.index(i), ips, `${family} is not configured on this cluster`));
  }
}

/** A headless Service without a selector has manually managed endpoints, which may use both families. */
function completeSelectorless({ spec }: Service): void {
  const families = spec.ipFamilies ?? [];
  const [first = 'IPv4'] = families;
  if (families.length > 1) return;
  const second = first === 'IPv4' ? 'IPv6' : 'IPv4';
  spec.ipFamilies = spec.ipFamilyPolicy === 'SingleStack' ? [first] : [first, second];
}

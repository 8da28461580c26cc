// Dynamic resource allocation (pkg/registry/resource).

import { rfc3339 } from '../../../base/env/clock.ts';
import { deepEqual } from '../../../base/lib/deep-equal.ts';
import { compileSelector } from '../../api/cel/devices.ts';
import { type FieldErrorList, type FieldPath, invalid, path } from '../../api/field-error.ts';
import type {
  DeviceClass,
  DeviceSelector,
  ResourceV1ResourceClaim as ResourceClaim,
  ResourceClaimSpec,
  ResourceClaimTemplate,
  ResourceSlice,
} from '../../api/generated/types.ts';
import type { KubeObject } from '../object.ts';
import type { Strategy } from '../registry/strategy.ts';
import type { RequestContext } from '../request/context.ts';

type Device = { driver: string; pool: string; device: string };
const idOf = ({ driver, pool, device }: Device) => `${driver}/${pool}/${device}`;
const allocated = ({ status }: ResourceClaim) => new Set((status?.allocation?.devices?.results ?? []).map(idOf));

/** Drops the status of devices that are no longer allocated to the ResourceClaim. */
function dropDeallocated(object: KubeObject, old: KubeObject): void {
  const claim = object as unknown as ResourceClaim;
  const before = allocated(old as unknown as ResourceClaim);
  const after = allocated(claim);
  if (!claim.status?.devices) return;
  claim.status.devices = claim.status.devices.filter((each) => !before.has(idOf(each)) || after.has(idOf(each)));
  if (claim.status.devices.length === 0) delete claim.status.devices;
}

const ownedByMain = ['labels', 'annotations', 'finalizers', 'ownerReferences'] as const;

/** A status update cannot change this metadata (metav1.ResetObjectMetaForStatus). */
function keepMetadata({ metadata }: KubeObject, old: KubeObject): void {
  for (const field of ownedByMain) {
    delete metadata[field];
    if (old.metadata[field]) Object.assign(metadata, { [field]: old.metadata[field] });
  }
}

function stampTaints(object: KubeObject, context: RequestContext): void {
  for (const { taints } of (object as unknown as ResourceSlice).spec?.devices ?? [])
    for (const taint of taints ?? []) taint.timeAdded ??= rfc3339(context.env.clock.now());
}

const specPath = path('spec');

const selectorErrors = (selectors: readonly DeviceSelector[] | undefined, at: FieldPath): FieldErrorList =>
  (selectors ?? []).flatMap(({ cel }, i) => {
    if (!cel) return [];
    const compiled = compileSelector(cel.expression);
    const where = at.child('selectors').index(i).child('cel', 'expression');
    return compiled.ok ? [] : [invalid(where, cel.expression, compiled.error)];
  });

const requestErrors = (spec: ResourceClaimSpec | undefined, at: FieldPath): FieldErrorList =>
  (spec?.devices?.requests ?? []).flatMap(({ exactly, firstAvailable = [] }, i) => {
    const where = at.child('devices', 'requests').index(i);
    return [
      ...selectorErrors(exactly?.selectors, where.child('exactly')),
      ...firstAvailable.flatMap(({ selectors }, j) =>
        selectorErrors(selectors, where.child('firstAvailable').index(j)),
      ),
    ];
  });

const classErrors = (object: KubeObject): FieldErrorList =>
  selectorErrors((object as unknown as DeviceClass).spec?.selectors, specPath);

/** The strategies of the device resources, by "plural.group". */
export const deviceStrategies: Record<string, Strategy> = {
  'deviceclasses.resource.k8s.io': {
    returnDeletedObject: true,
    generation: true,
    validate: classErrors,
    validateUpdate: (object, old) => (deepEqual(object['spec'], old['spec']) ? [] : classErrors(object)),
  },
  'resourceclaims.resource.k8s.io': {
    returnDeletedObject: true,
    validate: (object) => requestErrors((object as unknown as ResourceClaim).spec, specPath),
    prepareStatusUpdate(object, old) {
      keepMetadata(object, old);
      dropDeallocated(object, old);
    },
  },
  'resourceclaimtemplates.resource.k8s.io': {
    returnDeletedObject: true,
    validate: (object) =>
      requestErrors((object as unknown as ResourceClaimTemplate).spec?.spec, specPath.child('spec')),
  },
  'resourceslices.resource.k8s.io': {
    returnDeletedObject: true,
    generation: true,
    prepareForCreate: stampTaints,
    prepareForUpdate: (object, _, context) => stampTaints(object, context),
  },
};

// Diagnoses a pod that is waiting for the devices of its ResourceClaims.

import type {
  DeviceClass,
  DeviceRequest,
  DeviceSubRequest,
  Pod,
  ResourceSlice,
  ResourceV1ResourceClaim,
} from '../../../kubernetes/api/generated/types.ts';
import { usedClaim } from '../../../kubernetes/client/component-helpers/resource-claims.ts';
import { stuckOn } from '../../causes/ranking.ts';
import { type ClusterReader, find } from '../../cluster-reader.ts';
import type { Explanation, ObjectKey } from '../../explanation.ts';
import { field, locatedAt } from '../../observation.ts';
import { schedulerMessage } from '../pods/pod-fields.ts';
import { schedulingCauses } from './scheduling-causes.ts';

export async function explainDevices(
  reader: ClusterReader,
  pod: Pod,
  message: string,
): Promise<Explanation | undefined> {
  const { namespace } = pod.metadata;
  for (const entry of pod.spec.resourceClaims ?? []) {
    const template = entry.resourceClaimTemplateName;
    const name = usedClaim(pod, entry)?.name;
    const reference = locatedAt(field(pod, `spec.resourceClaims[${entry.name}]`, entry));
    const lacks = (missing: ObjectKey) => stuckOn(schedulingCauses.resourceClaimMissing({ ...reference, missing }));
    if (template && name === undefined) {
      const key = { kind: 'ResourceClaimTemplate', namespace, name: template };
      if (!(await find(reader, key))) return lacks(key);
    }
    if (name === undefined) continue;
    const about = { kind: 'ResourceClaim', namespace, name };
    const claim = await find<ResourceV1ResourceClaim>(reader, about);
    if (!claim) {
      if (!template) return lacks(about);
      continue;
    }
    if (claim.metadata.deletionTimestamp) {
      return { state: 'waiting', sentence: `Its ResourceClaim \`${name}\` is being deleted.`, about };
    }
    if (claim.status?.allocation) continue;
    const why = await explainRequests(reader, pod, claim, message);
    if (why) return { ...why, about };
  }
  return undefined;
}

const optionsOf = ({ exactly, firstAvailable = [] }: DeviceRequest): readonly Omit<DeviceSubRequest, 'name'>[] =>
  exactly ? [exactly] : firstAvailable;

async function explainRequests(
  reader: ClusterReader,
  pod: Pod,
  claim: ResourceV1ResourceClaim,
  message: string,
): Promise<Explanation | undefined> {
  const { spec } = claim;
  const requests = field(claim, 'spec.devices.requests', spec.devices?.requests);
  const options = (spec.devices?.requests ?? []).flatMap(optionsOf);
  const classes = await reader.list<DeviceClass>('DeviceClass');
  const unknown = options.find(
    ({ deviceClassName }) => !classes.some((each) => each.metadata.name === deviceClassName),
  );
  if (unknown)
    return stuckOn(
      schedulingCauses.deviceClassMissing({ ...locatedAt(requests), deviceClass: unknown.deviceClassName }),
    );
  if (!message.includes('cannot allocate all claims')) return undefined;

  const slices = await reader.list<ResourceSlice>('ResourceSlice');
  const devices = slices.reduce((sum, each) => sum + (each.spec.devices?.length ?? 0), 0);
  const wanted = options.map(({ allocationMode, count = 1, deviceClassName }) => ({
    count: allocationMode === 'All' ? ('all' as const) : count,
    deviceClass: deviceClassName,
  }));
  const shortage = schedulingCauses.devicesUnavailable({
    ...locatedAt(requests, schedulerMessage(pod, message)),
    wanted,
    devices,
  });
  return stuckOn(shortage);
}

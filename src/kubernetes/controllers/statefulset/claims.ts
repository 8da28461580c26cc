// Creates a StatefulSet's PVCs before their pods, and applies persistentVolumeClaimRetentionPolicy. Upstream:
// pkg/controller/statefulset/stateful_pod_control.go and the claim functions of stateful_set_utils.go.
// Invariants: PVCs are never deleted here: the Delete policy adds an owner (the set, or a pod being scaled down) and
// the garbage collector does the rest; a PVC that another controller manages is left unchanged.

import type { TraceContext } from '../../../base/env/trace.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import type { OwnerReference, PersistentVolumeClaim, Pod, StatefulSet } from '../../api/generated/types.ts';
import { semanticEqual } from '../../client/equality.ts';
import {
  type EventRecorder,
  getControllerOf,
  ignoreNotFound,
  type Lister,
  newControllerRef,
  persistentVolumeClaims,
  pods,
  type RestClient,
  statefulSets,
} from '../../client/index.ts';
import { claimName, inRange, podName } from './identity.ts';

export interface ClaimControl {
  client: RestClient;
  claims: Lister<PersistentVolumeClaim>;
  recorder: EventRecorder;
  trace: TraceContext;
}

const policyOf = ({ spec }: StatefulSet) => ({
  whenDeleted: spec.persistentVolumeClaimRetentionPolicy?.whenDeleted ?? 'Retain',
  whenScaled: spec.persistentVolumeClaimRetentionPolicy?.whenScaled ?? 'Retain',
});

function claimsOf({ claims }: ClaimControl, set: StatefulSet, ordinal: number): PersistentVolumeClaim[] {
  return (set.spec.volumeClaimTemplates ?? []).flatMap((template) => {
    const claim = claims.get(set.metadata.namespace, claimName(set, template, ordinal));
    return claim ? [claim] : [];
  });
}

/** Rejects if a PVC cannot be created or is being deleted. */
export async function createMissingClaims(control: ClaimControl, set: StatefulSet, ordinal: number): Promise<void> {
  const { client, claims, recorder, trace } = control;
  const { namespace } = set.metadata;
  const failures: string[] = [];
  for (const template of set.spec.volumeClaimTemplates ?? []) {
    const name = claimName(set, template, ordinal);
    const existing = claims.get(namespace, name);
    if (existing?.metadata.deletionTimestamp) failures.push(`pvc ${name} is being deleted`);
    if (existing) continue;
    const about = `Pod ${podName(set, ordinal)} in StatefulSet ${set.metadata.name}`;
    const { annotations, labels } = template.metadata;
    const metadata = {
      name,
      namespace,
      labels: { ...labels, ...set.spec.selector.matchLabels },
      ...(annotations ? { annotations } : {}),
    };
    try {
      await client.create(persistentVolumeClaims, { metadata, spec: template.spec }, { trace });
      recorder.event(set, 'Normal', 'SuccessfulCreate', `create Claim ${name} ${about} success`, { trace });
    } catch (error) {
      failures.push(`failed to create PVC ${name}: ${messageOf(error)}`);
      const message = `create Claim ${name} for ${about} failed error: ${messageOf(error)}`;
      recorder.event(set, 'Warning', 'FailedCreate', message, { trace });
    }
  }
  if (failures.length > 0) throw new Error(failures.join(', '));
}

const refersTo = (reference: OwnerReference, kind: string, name: string) =>
  reference.kind === kind && reference.name === name;

/** A PVC's desired owners: any unrelated ones, plus the set or pod whose deletion should cascade to it. */
function wantedOwners(set: StatefulSet, pod: Pod, ordinal: number, claim: PersistentVolumeClaim): OwnerReference[] {
  const { whenDeleted, whenScaled } = policyOf(set);
  const others = (claim.metadata.ownerReferences ?? []).filter(
    (each) => !refersTo(each, 'StatefulSet', set.metadata.name) && !refersTo(each, 'Pod', pod.metadata.name),
  );
  if (whenScaled === 'Delete' && !inRange(set, ordinal)) return [...others, newControllerRef(pod, pods)];
  return whenDeleted === 'Delete' ? [...others, newControllerRef(set, statefulSets)] : others;
}

/** Updates the owner references of an existing pod's PVCs to match the policy. */
export async function applyRetentionPolicy(
  control: ClaimControl,
  set: StatefulSet,
  pod: Pod,
  ordinal: number,
): Promise<void> {
  const { client, recorder, trace } = control;
  for (const claim of claimsOf(control, set, ordinal)) {
    const owners = wantedOwners(set, pod, ordinal, claim);
    if (claim.metadata.deletionTimestamp || semanticEqual(owners, claim.metadata.ownerReferences)) continue;
    const controller = getControllerOf(claim.metadata);
    if (
      controller &&
      !refersTo(controller, 'StatefulSet', set.metadata.name) &&
      !refersTo(controller, 'Pod', pod.metadata.name)
    ) {
      const message = `PersistentVolumeClaim ${claim.metadata.name} has a conflicting OwnerReference that acts as a managing controller, the retention policy is ignored for this claim`;
      recorder.event(set, 'Warning', 'ConflictingController', message, { trace });
      continue;
    }
    const updated = { ...claim, metadata: { ...claim.metadata, ownerReferences: owners } };
    await client.update(persistentVolumeClaims, updated, { trace }).catch(ignoreNotFound);
  }
}

/** Whether a PVC still belongs to the ordinal's previous pod. A new pod must wait until it is garbage-collected. */
export function hasStaleClaim(control: ClaimControl, set: StatefulSet, ordinal: number): boolean {
  if (policyOf(set).whenScaled === 'Retain') return false;
  const pod = podName(set, ordinal);
  return claimsOf(control, set, ordinal).some(({ metadata }) =>
    metadata.ownerReferences?.some((reference) => refersTo(reference, 'Pod', pod)),
  );
}

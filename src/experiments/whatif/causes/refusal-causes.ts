// The admission policies and webhooks that refused requests for a workload or Service.

import type { Pod } from '../../../kubernetes/api/generated/types.ts';
import { matches } from '../../../kubernetes/api/selection/requirement.ts';
import { getControllerOf, replicaSets, services } from '../../../kubernetes/client/index.ts';
import { Owners } from '../experiment/owners.ts';
import { objectKey } from '../experiment/workloads.ts';
import { serviceOf, webhooksOf } from '../input/admission-webhooks.ts';
import { keyOf, type ObjectName, type Scenario } from '../scenario.ts';
import { type RefusedRequest, refusedKey } from '../simulation/refusals.ts';
import { overlapsBadTime } from './bad-time.ts';
import type { Cause } from './cause.ts';
import type { Evidence } from './evidence.ts';
import { allPods, fieldOf, noticeableMs, type Subject } from './subject.ts';

function refuserOf({ by: { kind, name } }: RefusedRequest, { objects }: Scenario) {
  const manifest = objects.find((each) => each.kind === kind && each.metadata.name === name)!;
  return { object: { kind, name }, manifest };
}

export function policyCause(refusal: RefusedRequest, scenario: Scenario): Cause {
  const { by, operation, kind, subresource } = refusal;
  const { object, manifest } = refuserOf(refusal, scenario);
  const request = { operation, kind, ...(subresource && { subresource }) };
  const validation = by.field.match(/^spec\.validations\[\d+]/)?.[0];
  const message = validation && fieldOf(object, manifest, `${validation}.message`).value;
  const cause = { type: 'admissionDenied', request, ...fieldOf(object, manifest, by.field) } as const;
  return typeof message === 'string' ? { ...cause, message } : cause;
}

/** Returns a test for the pods that a Service selects. */
function selectorOf({ world }: Evidence, name: ObjectName): (pod: Pick<Pod, 'metadata'>) => boolean {
  const service = world.all(services).find((each) => objectKey('Service', each) === keyOf(name));
  const selector = { matchLabels: service?.spec?.selector };
  return ({ metadata }) => metadata.namespace === name.namespace && matches(selector, metadata.labels);
}

interface Finding {
  cause: Cause;
  /** The request would still be refused at the end. */
  lasts: boolean;
}

function findingOf(refusal: RefusedRequest, evidence: Evidence): Finding {
  const { scenario, history } = evidence;
  const index = refusal.by.failedWebhook;
  if (index === undefined) return { cause: policyCause(refusal, scenario), lasts: true };

  const { object, manifest } = refuserOf(refusal, scenario);
  const service = serviceOf(webhooksOf(manifest)[index]!)!;
  const isServer = selectorOf(evidence, service);
  const lasts = !history.pods.some(
    ({ pod, servingAt, stoppedAt }) => isServer(pod) && servingAt !== undefined && stoppedAt === undefined,
  );
  const keepsServerOut = (other: RefusedRequest) =>
    keyOf(other.by) === keyOf(object) && other.by.failedWebhook === index && other.kind === 'Pod' && isServer(other);
  if (lasts && history.refusals.some(keepsServerOut)) {
    const selector = fieldOf(object, manifest, `webhooks[${index}].namespaceSelector`);
    return { cause: { type: 'webhookBlocksItself', service, ...selector }, lasts };
  }
  return { cause: { type: 'webhookUnavailable', service, object, field: refusal.by.field, value: 'Fail' }, lasts };
}

function concerns(subject: Subject, refusal: RefusedRequest, owners: Owners): boolean {
  const { kind, metadata } = refusal;
  const { name, namespace } = subject.name;
  const podsOfSubject = allPods(subject).map(({ pod }) => pod);
  if (kind === 'Node') return podsOfSubject.some(({ spec }) => spec.nodeName === metadata.name);
  if (metadata.namespace !== namespace) return false;
  // A StatefulSet names a claim after its pod.
  if (kind === 'PersistentVolumeClaim' && metadata.name.replace(/-\d+$/, '').endsWith(`-${name}`)) return true;
  if (kind === 'Pod' && podsOfSubject.some((pod) => pod.metadata.name === metadata.name)) return true;
  const owner = getControllerOf(metadata) && owners.workloadOf({ metadata } as Pod);
  return [owner, refusedKey(refusal)].includes(keyOf(subject.name));
}

/** What keeps the workload from its desired state for good, and what made it take longer. */
export function refusalCauses(subject: Subject): { obstacles: Cause[]; delays: Cause[] } {
  const { evidence } = subject;
  const found = { obstacles: [] as Cause[], delays: [] as Cause[] };
  if (evidence.history.refusals.length === 0) return found;
  const owners = new Owners(evidence.world.all(replicaSets));
  for (const refusal of evidence.history.refusals.filter((each) => concerns(subject, each, owners))) {
    const { firstAt, lastAt, isFromAdmin } = refusal;
    const { cause, lasts } = findingOf(refusal, evidence);
    // A controller's back-off doubles, so it waits about as long again after its last failure.
    const wasNoticeable = 2 * (lastAt - firstAt) >= noticeableMs;
    if ((lasts || isFromAdmin) && overlapsBadTime(subject, firstAt)) found.obstacles.push(cause);
    else if (wasNoticeable && overlapsBadTime(subject, firstAt, lastAt)) found.delays.push(cause);
  }
  return found;
}

/** Why the EndpointSlices of the column's Service could not be written. */
export function refusedEndpointCauses(evidence: Evidence): Cause[] {
  const { column, history } = evidence;
  const isOfService = ({ kind, metadata }: RefusedRequest) =>
    kind === 'EndpointSlice' &&
    metadata.namespace === column.namespace &&
    getControllerOf(metadata)?.name === column.name;
  return history.refusals.filter(isOfService).map((refusal) => findingOf(refusal, evidence).cause);
}

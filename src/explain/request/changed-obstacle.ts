// Finds out whether what refused an API request has been edited or removed since.

import type { LimitRange, Namespace, ResourceQuota } from '../../kubernetes/api/generated/types.ts';
import { addQuantity, compareQuantity, tryParseQuantity } from '../../kubernetes/api/quantity.ts';
import type { Cause } from '../causes/cause.ts';
import { type ClusterReader, find, type KubeObject } from '../cluster-reader.ts';
import type { ObjectKey } from '../explanation.ts';
import { apiCauses, type ObstacleChange } from './api-causes.ts';

/** `time` is in cluster ms. */
type Refused = { message: string; time?: number | undefined };

const requestedAmounts = /requested: (?<amounts>\S+), used: /;
const rangeBound = /(?<side>max|min)imum (?<resource>\S+) usage per (?<type>\w+) is (?<bound>[\w.]*\w)/;
const bindingName = /AdmissionPolicy '[^']+' with binding '(?<name>[^']+)'/;

/** Times in managedFields are rounded down, so an edit in the second of the refusal does not count. */
const isEditedAfter = ({ metadata }: KubeObject, time: number) =>
  metadata.managedFields?.some((entry) => !entry.subresource && Date.parse(entry.time ?? '') > time);

async function changeOf(reader: ClusterReader, key: ObjectKey, time = Infinity): Promise<ObstacleChange | undefined> {
  const object = await find(reader, key);
  if (!object) return reader.unread?.has(key.kind) ? undefined : 'deleted';
  return isEditedAfter(object, time) ? 'edited' : undefined;
}

/** An edit may not have been enough, and deleting other objects makes room without one. */
async function quotaChange(reader: ClusterReader, key: ObjectKey, { message, time }: Refused) {
  const amounts = requestedAmounts.exec(message)?.groups?.amounts?.split(',');
  const quota = await find<ResourceQuota>(reader, key);
  if (!quota || !amounts) return changeOf(reader, key, time);
  const fits = ([resource = '', amount = '']: string[]) => {
    const hard = quota.spec?.hard?.[resource];
    if (hard === undefined) return true;
    const requested = tryParseQuantity(amount);
    return requested && compareQuantity(addQuantity(quota.status?.used?.[resource] ?? 0, requested), hard) <= 0;
  };
  return amounts.every((each) => fits(each.split('='))) ? 'hasRoom' : undefined;
}

/** The message names no LimitRange, only its bound. */
async function isBoundGone(reader: ClusterReader, namespace: string, message: string): Promise<boolean> {
  const { side, resource = '', type, bound = '' } = rangeBound.exec(message)?.groups ?? {};
  const then = tryParseQuantity(bound);
  const ranges = await reader.list<LimitRange>('LimitRange', namespace);
  if (!then || reader.unread?.has('LimitRange')) return false;
  const limits = ranges.flatMap(({ spec }) => spec?.limits ?? []).filter((each) => each.type === type);
  const bounds = limits.flatMap(({ max, min }) => (side === 'max' ? max : min)?.[resource] ?? []);
  return !bounds.some((each) => compareQuantity(each, then) === 0);
}

/** The objects that a cause blames, if any edit of them may have lifted the refusal. */
function obstaclesOf(cause: Cause, message: string): ObjectKey[] {
  const { evictionRefusedByBudget, requestDeniedByAdmission, policyExpressionFailed, requestWebhookFailed } = apiCauses;
  const types = [evictionRefusedByBudget, requestDeniedByAdmission, policyExpressionFailed, requestWebhookFailed];
  const { object } = cause;
  if (!object || !types.some(({ is }) => is(cause))) return [];
  const name = bindingName.exec(message)?.groups?.name;
  return name ? [object, { kind: `${object.kind}Binding`, name }] : [object];
}

/** The cause that replaces `cause`, whose words and advice are about the obstacle as it was. */
export async function changedObstacle(reader: ClusterReader, cause: Cause, refused: Refused) {
  const past = { evidence: cause.evidence, resolved: true };
  const changed = (object: ObjectKey, change: ObstacleChange | undefined) =>
    change && apiCauses.requestObstacleChanged({ ...past, object, change });

  if (apiCauses.requestOverQuota.is(cause)) {
    return changed(cause.object, await quotaChange(reader, cause.object, refused));
  }
  if (apiCauses.requestOutsideLimitRange.is(cause)) {
    const isGone = await isBoundGone(reader, cause.namespace, refused.message);
    return isGone ? apiCauses.requestBoundRemoved(past) : undefined;
  }
  if (apiCauses.requestViolatesPodSecurity.is(cause)) {
    const key = { kind: 'Namespace', name: cause.namespace };
    const labels = (await find<Namespace>(reader, key))?.metadata.labels;
    if (!labels) return undefined;
    const level = labels['pod-security.kubernetes.io/enforce'];
    // Without the label, the level may be the API server's default.
    const isRelabelled = level ? !cause.level.startsWith(`${level}:`) : await changeOf(reader, key, refused.time);
    return changed(key, isRelabelled ? 'relabelled' : undefined);
  }
  for (const key of obstaclesOf(cause, refused.message)) {
    const found = changed(key, await changeOf(reader, key, refused.time));
    if (found) return found;
  }
  return undefined;
}

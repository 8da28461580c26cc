// Rules for a controller whose pods the API server rejects. Its error may be minutes old, so each checks again.

import type { LimitRange, Namespace, ResourceQuota } from '../../../kubernetes/api/generated/types.ts';
import { compareQuantity } from '../../../kubernetes/api/quantity.ts';
import { type ClusterReader, find, type KubeObject } from '../../cluster-reader.ts';
import type { Explanation } from '../../explanation.ts';
import { causesOf, type Rule } from '../../rules/rule.ts';
import { findSimilarObjects } from '../../similar-objects.ts';
import { type ControllerError, controllerErrorOf, explainError } from '../controller-error.ts';
import { unitMistakes } from '../units.ts';
import { type ObstacleChange, refusalCauses } from './refusal-causes.ts';

const aboutResources = /\b(?:cpu|memory|storage)\b/;
const missingAccount = /serviceaccount "(?<name>[^"]+)" not found/;
const quotaName = /(?:exceeded|failed) quota: (?<name>[^,:]+)/;
const quotaLimits = /limited: (?<limits>.+)$/;
const securityLevel = /violates PodSecurity "(?<level>\w+)/;

export async function explainRefusal(
  reader: ClusterReader,
  owner: KubeObject,
  symptom: string,
): Promise<Explanation | undefined> {
  const error = await controllerErrorOf(reader, owner);
  if (error?.reason !== 'FailedCreate') return undefined;
  return explainError(error, await causesOf(reader, 'rejectedPod', error), symptom);
}

const lifted = (
  { now }: ClusterReader,
  { object, observation }: ControllerError,
  change: ObstacleChange,
  name: string,
) => refusalCauses.refusalLifted({ object, change, name, now, evidence: [observation], resolved: true });

export const lacksAccount: Rule<ControllerError> = async (reader, error) => {
  const name = missingAccount.exec(error.message)?.groups?.name;
  if (!name) return undefined;
  const object = { kind: 'ServiceAccount', namespace: error.object.namespace, name };
  if (await find(reader, object)) return lifted(reader, error, 'accountCreated', name);
  return refusalCauses.podAccountMissing({ object, similar: await findSimilarObjects(reader, object) });
};

export const violatesPodSecurity: Rule<ControllerError> = async (reader, error) => {
  const level = securityLevel.exec(error.message)?.groups?.level;
  if (!level) return undefined;
  const namespace = await find<Namespace>(reader, { kind: 'Namespace', name: error.object.namespace ?? '' });
  const labels = namespace?.metadata.labels;
  const hasChanged = labels && labels['pod-security.kubernetes.io/enforce'] !== level;
  return hasChanged ? lifted(reader, error, 'levelChanged', level) : refusalCauses.podsViolatePodSecurity({});
};

export const exceedsLimits: Rule<ControllerError> = async (reader, error) => {
  const { message, time } = error;
  const { namespace } = error.object;
  // A LimitRange's defaults also count towards a quota, and can make a pod invalid.
  const ranges = aboutResources.test(message) ? await reader.list<LimitRange>('LimitRange', namespace) : [];
  const [wrongDefault] = ranges.flatMap((range) => unitMistakes(range));
  const name = quotaName.exec(message)?.groups?.name;
  if (!name) return wrongDefault;
  const quota = await find<ResourceQuota>(reader, { kind: 'ResourceQuota', namespace, name });
  if (!quota) return reader.unread?.has('ResourceQuota') ? undefined : lifted(reader, error, 'quotaDeleted', name);

  const wrongUnit = unitMistakes(quota)[0] ?? wrongDefault;
  const limited = quotaLimits.exec(message)?.groups?.limits?.split(',');
  if (!limited) {
    const range = ranges.find(({ metadata }) => Date.parse(metadata.creationTimestamp ?? '') > time);
    if (range) return lifted(reader, error, 'rangeCreated', range.metadata.name);
    return wrongUnit ?? refusalCauses.quotaNeedsResources({});
  }
  const isRaised = ([resource = '', was = '0']: string[]) => {
    const hard = quota.spec?.hard?.[resource];
    return hard === undefined || compareQuantity(hard, was) > 0;
  };
  if (limited.every((each) => isRaised(each.split('=')))) return lifted(reader, error, 'quotaRaised', name);
  return wrongUnit ?? refusalCauses.podsExceedQuota({});
};

// Diagnoses a controller whose pods the API server rejects, from its FailedCreate Event.

import type { CoreV1Event, LimitRange, Namespace, ResourceQuota } from '../../../api/generated/types.ts';
import { compareQuantity } from '../../../api/quantity.ts';
import { type ClusterReader, find, findSimilarName, timeOfEvent } from '../../cluster-reader.ts';
import { code, type Explanation, namespaceFlag, sentence } from '../../explanation.ts';
import { unitMistakes } from '../units.ts';

/** `head` ends in a colon. The Event may be minutes old, so its cause is checked again. */
export async function explainRefusal(reader: ClusterReader, event: CoreV1Event, head: string): Promise<Explanation> {
  const { message = '', metadata } = event;
  const { kind, name: owner } = event.involvedObject;
  const change = await causeRemoved(reader, event);
  if (change) {
    return {
      state: 'waiting',
      sentence: `The API server rejected its last pod, but ${change}. Its controller retries with exponential backoff, which can reach 17 minutes.`,
      facts: [message],
      fix: {
        text: 'Wait, or change the object to make it retry at once.',
        command: `kubectl annotate ${kind?.toLowerCase()} ${owner}${namespaceFlag(metadata.namespace)} --overwrite retry=${reader.now}`,
      },
    };
  }

  const why = describeRefusal(message, metadata.namespace, head);
  const name = missingAccount.exec(message)?.groups?.name;
  if (name) {
    why.sentence += await findSimilarName(reader, { kind: 'ServiceAccount', namespace: metadata.namespace, name });
  }
  const limits = [
    ...(await reader.list<ResourceQuota>('ResourceQuota', metadata.namespace)),
    ...(await reader.list<LimitRange>('LimitRange', metadata.namespace)),
  ];
  const [unit] = unitMistakes(limits.map(({ spec }) => spec));
  return unit ? { ...why, sentence: `${why.sentence} ${unit.text}`, fix: unit.fix } : why;
}

const missingAccount = /serviceaccount "(?<name>[^"]+)" not found/;
const exceededQuota =
  /exceeded quota: (?<name>[^,]+), requested: (?<requested>.+?), used: (?<used>.+?), limited: (?<limited>.+)$/;
const unspecifiedResources = /failed quota: (?<quota>[^:]+): must specify (?<resources>.+)$/;
const quotaName = /(?:exceeded|failed) quota: (?<name>[^,:]+)/;
const quotaLimits = /limited: (?<limits>.+)$/;
const securityLevel = /violates PodSecurity "(?<level>\w+)/;
const securityViolation = /violates PodSecurity "(?<level>[^"]+)": (?<violations>.+)$/;

async function causeRemoved(reader: ClusterReader, event: CoreV1Event): Promise<string | undefined> {
  const { message = '' } = event;
  const { namespace = 'default' } = event.metadata;
  const account = missingAccount.exec(message)?.groups?.name;
  if (account && (await find(reader, { kind: 'ServiceAccount', namespace, name: account }))) {
    return `the ServiceAccount ${code(account)} exists now`;
  }
  const level = securityLevel.exec(message)?.groups?.level;
  if (level) {
    const labels = (await find<Namespace>(reader, { kind: 'Namespace', name: namespace }))?.metadata.labels;
    if (labels && labels['pod-security.kubernetes.io/enforce'] !== level) {
      return `the namespace no longer enforces the level ${level}`;
    }
  }

  const name = quotaName.exec(message)?.groups?.name;
  if (!name) return undefined;
  const quota = await find<ResourceQuota>(reader, { kind: 'ResourceQuota', namespace, name });
  if (!quota) return reader.unread?.has('ResourceQuota') ? undefined : `the quota ${code(name)} has been deleted`;
  const limited = quotaLimits.exec(message)?.groups?.limits?.split(',');
  if (limited) {
    const isRaised = ([resource = '', was = '0']: string[]) => {
      const hard = quota.spec?.hard?.[resource];
      return hard === undefined || compareQuantity(hard, was) > 0;
    };
    return limited.every((each) => isRaised(each.split('='))) ? `the quota ${code(name)} has been raised` : undefined;
  }

  const range = (await reader.list<LimitRange>('LimitRange', namespace)).find(
    ({ metadata }) => Date.parse(metadata.creationTimestamp ?? '') > timeOfEvent(event),
  );
  return range && `the LimitRange ${code(range.metadata.name)} was created after that`;
}

function describeRefusal(message: string, namespace: string | undefined, head: string): Explanation {
  const quota = exceededQuota.exec(message)?.groups;
  if (quota) {
    const { name, requested, used, limited } = quota;
    return {
      state: 'stuck',
      sentence: `${head} the quota \`${name}\` allows ${limited}, ${used} is used, and one more pod requests ${requested}.`,
      facts: [message],
      fix: {
        text: "Raise the quota, or lower the pods' requests and limits.",
        command: `kubectl describe quota ${name}${namespaceFlag(namespace)}`,
      },
    };
  }

  const unspecified = unspecifiedResources.exec(message)?.groups;
  if (unspecified) {
    const resources = unspecified.resources?.replace(/ for: .*/, '');
    return {
      state: 'stuck',
      sentence: `${head} the quota \`${unspecified.quota}\` requires each pod to specify ${resources}, and these do not.`,
      facts: [message],
      fix: { text: 'Add resources to its containers, or a LimitRange with defaults to the namespace.' },
    };
  }

  const account = missingAccount.exec(message)?.groups;
  if (account) {
    return {
      state: 'stuck',
      sentence: `${head} there is no ServiceAccount \`${account.name}\`.`,
      fix: { text: 'Create it.', command: `kubectl create serviceaccount ${account.name}${namespaceFlag(namespace)}` },
    };
  }

  const security = securityViolation.exec(message)?.groups;
  if (security) {
    return {
      state: 'stuck',
      sentence: `${head} the namespace enforces the Pod Security level ${security.level}, which they violate: ${sentence(security.violations ?? '')}`,
      fix: { text: "Set the securityContext that the message names, or change the namespace's label." },
    };
  }
  return { state: 'stuck', sentence: `${head} ${sentence(message.replace(/^Error creating: /, ''))}` };
}

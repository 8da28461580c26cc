// Finds the wording of release 0.5 in a `happened` condition. Imported lessons may still have it, and no event does, so
// their task would never pass and not say why.

import type { StepCondition } from './condition.ts';

const corrections: Readonly<Record<string, string>> = {
  'be leader': 'become leader',
  'be follower': 'become follower',
  'be candidate': 'become candidate',
  'everything to its disk': 'rewrite its data on disk',
  'was healed': 'had its faults cleared',
  'stands still': 'is frozen',
  'away from everybody': 'of network latency',
  'ahead of time': 'has a clock skew',
  'do without': 'fail to',
  'what is left of': 'stop the old sandbox',
  '1 Pods': '1 Pod',
  'is gone': 'was deleted',
  'waits for it': 'is being deleted in the foreground',
  'absent owners': 'dangling owner references',
  'time to live': 'TTL expired',
  'note the size': 'record the desired replicas',
  'let go of': 'remove the protection finalizer from',
  'free PersistentVolume': 'release PersistentVolume',
  'for a volume': 'request a volume',
  'cannot be served': 'provisioning failure',
  'give Node': 'assign Node',
  'give it': 'assign it',
  'give ClusterRole': 'update the aggregated rules of ClusterRole',
  'tell Node': 'cache TTL of Node',
  'say in ResourceQuota': 'update the usage of ResourceQuota',
  'refuse CertificateSigningRequest': 'reject CertificateSigningRequest',
  'tokens of now': 'current bootstrap tokens',
  'store all': 'migrate all',
  'a device of it': 'one of its devices',
  'devices back': 'deallocate its devices',
  'update its status': 'update status',
  ended: 'terminated',
};

/** The only text of today's events that has one of these phrases. */
const retention = 'its retention period has ended';

/** `ownText` is that of the lesson's files, whose programs and names may put any phrase into an event. */
export function wordingProblem({ gate, words }: StepCondition, ownText: string): string | undefined {
  if (gate === 'reconcile' && (retention.includes(words.toLowerCase()) || /period has ended/i.test(words)))
    return undefined;
  const phrase = Object.keys(corrections).find((each) => {
    const pattern = new RegExp(`(?<![\\w/-])${each}\\b`, 'i');
    return pattern.test(words) && !pattern.test(ownText);
  });
  return phrase && `no event says "${phrase}": write "${corrections[phrase]}", as the event's Trace record does`;
}

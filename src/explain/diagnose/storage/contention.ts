// Explains a failure by the pod or container that uses the same storage, and by how the two are related.

import type { Container, Deployment, PersistentVolumeClaim, Pod } from '../../../api/generated/types.ts';
import { isReady } from '../../../api/helpers/readiness.ts';
import { argsOf, type ClusterReader, find } from '../../cluster-reader.ts';
import { code, type Explanation, type Finding, finding } from '../../explanation.ts';
import { titleOf, workloadsOf } from '../workloads/pod-template.ts';
import { claimMounts, claimOf, type DataMount, dataMounts, describeVolume, otherWriters } from './mounts.ts';

const absolutePathStart = /(?<![\w/.:])\/\w/;
const lockErrors = [
  /(?:unable to|cannot|can't|could not|couldn't|failed to) (?:(?:acquire|obtain|get|take) (?:\S+ ){0,2})?f?lock/i,
  /(?:\b|_)f?lock(?:file)?\b.*(?:temporarily unavailable|already (?:exists|held)|held by|in use)/i,
  /is (?:already )?locked/i,
  /(?:locked|in use) by another/i,
  /another .*is (?:already )?(?:running|using)/i,
];

const isSamePod = (a: DataMount, b: DataMount) => a.pod.metadata.uid === b.pod.metadata.uid;

export function describeUser(own: DataMount, other: DataMount): string {
  const { namespace, name } = other.pod.metadata;
  if (isSamePod(own, other)) return `container ${code(other.container)}`;
  return namespace === own.pod.metadata.namespace ? `pod ${name}` : `pod ${namespace}/${name}`;
}

/** How the two users of the storage are related. The text is empty if there is nothing to add. */
async function relation(reader: ClusterReader, own: DataMount, other: DataMount, separate: string): Promise<Finding> {
  if (isSamePod(own, other)) return finding('', 'Give each container its own volume or subPath.');
  if (other.pod.metadata.deletionTimestamp) {
    return finding('That pod is terminating.', `If it does not go away, run why pod/${argsOf(other.pod)}.`);
  }
  const mine = await workloadsOf(reader, own.pod);
  const theirs = await workloadsOf(reader, other.pod);
  const owner = theirs.at(-1);
  if (!owner || owner.metadata.uid !== mine.at(-1)?.metadata.uid) {
    return finding(owner ? `That pod belongs to the ${titleOf(owner)}.` : '', separate);
  }

  const isSameRevision = mine[0]?.metadata.uid === theirs[0]?.metadata.uid;
  if (owner.kind === 'CronJob' && !isSameRevision) {
    return finding(`That pod belongs to another Job of the ${titleOf(owner)}.`, 'Set its concurrencyPolicy to Forbid.');
  }
  if (owner.kind === 'DaemonSet' && own.pod.spec.nodeName === other.pod.spec.nodeName) {
    return finding(`The ${titleOf(owner)} starts a new pod before it stops the old one.`, 'Set its maxSurge to 0.');
  }

  const { replicas = 1, strategy } = (owner as Deployment).spec;
  if (isSameRevision || replicas > 1) {
    return finding(
      `All pods of the ${titleOf(owner)} use the same volume.`,
      "Run a single pod, or give each its own PVC with a StatefulSet's volumeClaimTemplates.",
    );
  }
  if (strategy?.type === 'Recreate') return finding('That pod is being replaced.', 'Wait until it is gone.');
  return finding(
    'That pod belongs to the previous revision, and a rolling update stops it only once the new pod is ready.',
    `Give the ${titleOf(owner)} the strategy Recreate, which stops the old pod first, at the cost of a short outage.`,
    `kubectl patch deployment ${argsOf(owner)} -p '{"spec":{"strategy":{"type":"Recreate","rollingUpdate":null}}}'`,
  );
}

/** Adds to `observed` why both use the storage at once. `separate` is the advice for unrelated pods. */
export async function contention(
  reader: ClusterReader,
  own: DataMount,
  other: DataMount,
  observed: string,
  separate = 'Stop one of the pods, or give each its own volume or subPath.',
): Promise<Finding> {
  const { text, fix } = await relation(reader, own, other, separate);
  return { text: `${observed} ${text}`.trim(), fix: { ...fix, outsidePod: !isSamePod(own, other) } };
}

/** For a log line about a lock that is taken, if another running container writes to the same directory. */
export async function lockHolder(
  reader: ClusterReader,
  pod: Pod,
  spec: Container,
  line: string,
): Promise<Finding | undefined> {
  if (!lockErrors.some((pattern) => pattern.test(line))) return undefined;
  // Healthy programs also take turns on a lock.
  if (isReady(pod) && !/\b(?:error|fatal)\b/i.test(line)) return undefined;

  const mounts = (await dataMounts(reader, [pod])).filter((each) => each.container === spec.name && each.writable);
  const namesPath = absolutePathStart.test(line);
  const pairs: { own: DataMount; other: DataMount }[] = [];
  for (const own of mounts.filter(({ path }) => !namesPath || line.includes(path))) {
    for (const other of await otherWriters(reader, own)) pairs.push({ own, other });
  }
  // A sidecar often mounts the data without locking it.
  const pair = pairs.find(({ own, other }) => !isSamePod(own, other)) ?? pairs[0];
  if (!pair) return undefined;
  const { own, other } = pair;
  const observed = `Likely cause: the ${describeUser(own, other)}, which also mounts the ${describeVolume(own)}, holds the lock.`;
  return contention(reader, own, other, observed);
}

/** @param message that of the pod's Multi-Attach Event */
export async function explainMultiAttach(reader: ClusterReader, pod: Pod, message: string): Promise<Explanation> {
  const { namespace } = pod.metadata;
  const sentence = 'Its volume is still attached to another node, and can be attached to only one at a time.';
  for (const own of await dataMounts(reader, [pod])) {
    const name = claimOf(own) ?? '';
    const claim = await find<PersistentVolumeClaim>(reader, { kind: 'PersistentVolumeClaim', namespace, name });
    if (!claim || !message.includes(`"${claim.spec.volumeName}"`)) continue;
    const elsewhere = (await claimMounts(reader, namespace, name)).filter(
      ({ pod: { spec } }) => spec.nodeName && spec.nodeName !== pod.spec.nodeName,
    );
    const other = elsewhere.find((each) => each.pod.status?.phase === 'Running');
    if (!other) continue;
    const { text, fix } = await contention(
      reader,
      own,
      other,
      `${sentence} The ${describeUser(own, other)} uses the ${describeVolume(own)} on ${other.pod.spec.nodeName}.`,
      'Run both pods on one node, give each its own PVC, or use a ReadWriteMany volume.',
    );
    return { state: 'stuck', sentence: text, facts: [message], fix };
  }
  return { state: 'stuck', sentence, facts: [message] };
}

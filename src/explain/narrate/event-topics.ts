// Event topics and their descriptions. The first matching topic is used.

import { pluralize } from '../../base/lib/pluralize.ts';
import { formatList, sentence } from '../explanation.ts';
import { describeCount, type EventGroup, sourceOf } from './event-group.ts';
import { describeRejection } from './narrate.ts';

export interface Topic {
  /** Matched against "reason: message". Events that differ in the capture group `variant` are summarized apart. */
  pattern: RegExp;
  describe(group: EventGroup): string;
}

const nodeEventPhrases: Readonly<Record<string, string>> = {
  NodeReady: 'is ready',
  NodeNotReady: 'is not ready',
  NodeSchedulable: 'is schedulable',
  NodeNotSchedulable: 'is cordoned',
  NodeHasSufficientMemory: 'has enough memory',
  NodeHasInsufficientMemory: 'is under memory pressure',
  NodeHasNoDiskPressure: 'has enough disk space',
  NodeHasDiskPressure: 'is under disk pressure',
  NodeHasSufficientPID: 'has enough process IDs',
  NodeHasInsufficientPID: 'is under PID pressure',
};

const uuidSuffix = /_[0-9a-f-]{36}/;

export const topics: readonly Topic[] = [
  {
    pattern: /^Scheduled: /,
    describe: (group) => `The scheduler assigned it to ${group.newest(/ to (\S+)$/) ?? 'a node'}`,
  },
  { pattern: /^FailedScheduling: /, describe: describeFailedScheduling },
  { pattern: /^Preempted: /, describe: () => 'The scheduler preempted it to make room for a pod of higher priority' },
  {
    pattern:
      /^(Failed: (Failed to pull|Error: (ErrImage|ImagePull|InvalidImage))|BackOff: Back-off pulling|ErrImageNeverPull|InspectFailed)/,
    describe: describePullFailure,
  },
  {
    pattern: /^(Pulling|Pulled|NearestImage|BundledImage|ImageMapped|Emulated|Created|Started): /,
    describe: describeStart,
  },
  {
    pattern: /^SlowStart: /,
    describe: (group) =>
      `Emulation slowed the start of ${group.container}${group.often}. Probes and deadlines do not count the added time`,
  },
  {
    pattern: /^EmulationAllowanceExceeded: /,
    describe: (group) =>
      `Probe failures of ${group.container} count again, because it computed for longer than Drydock allows for emulation. That suggests an endless loop, or a start that is too heavy for an emulated node`,
  },
  {
    pattern: /^BackOff: Back-off restarting/,
    describe: (group) =>
      `${group.who} is backing off before it restarts ${group.container}; the delay grows with each exit`,
  },
  {
    pattern: /^Unhealthy: (?<variant>\w+) probe/,
    describe: (group) => {
      const probe = group.newest(/^Unhealthy: (\w+)/)?.toLowerCase();
      const why = group.message.replace(/^[^:]*:\s*/, '');
      const cause = why ? `: ${sentence(why)}` : '.';
      const effect =
        probe === 'readiness'
          ? 'While it fails, Services send no traffic to the pod'
          : 'After failureThreshold consecutive failures the container is killed';
      return `The ${probe} probe of ${group.container} failed${group.often}${cause} ${effect}`;
    },
  },
  {
    pattern: /^Killing: /,
    describe: (group) => {
      const probe = group.newest(/failed (\w+) probe/);
      const stopped = `${group.who} stopped ${group.container}${group.often}`;
      return probe ? `${stopped}, because it failed its ${probe} probe` : stopped;
    },
  },
  {
    pattern: /^Failed: Error: /,
    describe: (group) => `${group.who} could not start ${group.container}: ${group.message.replace('Error: ', '')}`,
  },
  {
    pattern: /^FailedMount: /,
    describe: (group) => {
      const volume = group.newest(/(volume "[^"]+")/) ?? 'a volume';
      const cause = group.message.replace(/^MountVolume.*?" ?: /, '');
      return `${group.who} could not mount ${volume}, so the pod cannot start: ${cause}`;
    },
  },
  { pattern: /^SuccessfulAttachVolume: /, describe: () => 'Its volume was attached to its node' },
  { pattern: /^Evicted: /, describe: (group) => `${group.who} evicted it: ${group.message}` },
  {
    pattern: /^TaintManagerEviction: Marking/,
    describe: () =>
      'It was evicted, because its node has a NoExecute taint that it does not tolerate, or its toleration expired',
  },
  { pattern: /^Successful(?<variant>Create|Delete): /, describe: describeCreated },
  {
    pattern: /^Failed(?<variant>Create|Delete): /,
    describe: (group) => {
      const verb = group.last.reason === 'FailedCreate' ? 'create' : 'delete';
      const cause = group.message.replace(/^Error (creating|deleting)( job)?: /, '');
      return `${group.who} failed${group.often} to ${verb} an object for it: ${cause}`;
    },
  },
  {
    pattern: /^ScalingReplicaSet: Scaled \w+ replica set (?<variant>\S+)/,
    describe: (group) => {
      const replicaSet = group.newest(/replica set (\S+)/);
      const [from] = group.all(/ from (\d+)/);
      const to = Number(group.newest(/ to (\d+)/));
      const scaled = `${group.who} scaled ReplicaSet ${replicaSet} to ${pluralize(to, 'replica')}`;
      if (group.total > 1) return `${scaled}, its ${ordinal(group.total)} change`;
      return from && from !== '0' ? `${scaled} from ${from}` : scaled;
    },
  },
  { pattern: /^Completed: Job/, describe: () => 'Enough of its pods have succeeded: it is complete' },
  {
    pattern: /^BackoffLimitExceeded: /,
    describe: () => 'Its pods have failed more often than backoffLimit allows, so the Job has failed',
  },
  {
    pattern: /^SawCompletedJob: /,
    describe: (group) => {
      const jobs = group.total > 1 ? `${group.total} of its Jobs have` : 'Its Job has';
      const latest = group.newest(/job: ([^\s,]+)/);
      return `${jobs} finished, most recently ${latest}`;
    },
  },
  {
    pattern: /^JobAlreadyActive: /,
    describe: (group) =>
      `It skipped a run${group.often}: its previous Job was still active, and concurrencyPolicy is Forbid`,
  },
  {
    pattern: /^SuccessfulRescale: /,
    describe: (group) => {
      const size = Number(group.newest(/size: (\d+)/));
      const reason = group.newest(/reason: (.*)/);
      return `The autoscaler scaled its target to ${pluralize(size, 'pod')}: ${reason}`;
    },
  },
  {
    pattern: /^FailedGet\w*Metrics?: |^FailedComputeMetricsReplicas: /,
    describe: (group) => `The autoscaler could not get its metrics: ${group.message}`,
  },
  {
    pattern: /^(ExternalProvisioning|Provisioning|ProvisioningSucceeded): /,
    describe: (group) => {
      const volume = group.newest(/provisioned volume (\S+)/);
      return volume
        ? `PersistentVolume ${volume} was provisioned for it`
        : 'It is waiting for the provisioner of its StorageClass to create a volume';
    },
  },
  {
    pattern: /^FailedBinding: no persistent volumes/,
    describe: () => 'No available PersistentVolume matches it, and it has no StorageClass to provision one',
  },
  { pattern: /^NoPods: /, describe: () => 'Its selector matched no pod' },
  {
    pattern: /^FailedGetScale: /,
    describe: (group) => `The autoscaler could not read its scale target: ${group.message}`,
  },
  { pattern: /^ProvisioningFailed: /, describe: (group) => `No volume could be provisioned for it: ${group.message}` },
  {
    pattern: /^WaitForFirstConsumer: /,
    describe: () => 'Binding is delayed until a pod uses it (WaitForFirstConsumer)',
  },
  {
    pattern: /^Ensur(ing|ed)LoadBalancer: /,
    describe: (group) =>
      group.times(/^Ensured/) > 0 ? 'Its load balancer was provisioned' : 'Its load balancer is being provisioned',
  },
  { pattern: /^RegisteredNode: /, describe: () => 'The node lifecycle controller registered it' },
  {
    pattern: /^Starting: (?<variant>Starting kubelet|$)/,
    describe: (group) => `Its ${sourceOf(group.last)} started${group.often}`,
  },
  {
    pattern: /^NodeNotReady: Node is not ready/,
    describe: () => 'It was marked not ready because its node became NotReady',
  },
  {
    pattern: new RegExp(`^(${Object.keys(nodeEventPhrases).join('|')}): `),
    describe: (group) => {
      const aspects = [/^(Node(?:Not)?Ready)/, /^(\w+Schedulable)/, /^(\w+Memory)/, /^(\w+DiskPressure)/, /^(\w+PID)/];
      const reasons = aspects.map((aspect) => group.newest(aspect) ?? '');
      const phrases = reasons.map((reason) => nodeEventPhrases[reason]).filter((phrase) => phrase !== undefined);
      return `According to its latest Events, it ${formatList(phrases, aspects.length)}`;
    },
  },
  {
    pattern: /^Rebooted: /,
    describe: () => 'It rebooted, which stops all its containers; reloading the page also reboots it',
  },
  { pattern: /^LeaderElection: /, describe: (group) => group.message.replace(uuidSuffix, '') },
];

const ordinalSuffixes: Readonly<Record<number, string>> = { 1: 'st', 2: 'nd', 3: 'rd' };

function ordinal(n: number): string {
  if (n % 100 >= 11 && n % 100 <= 13) return `${n}th`;
  return `${n}${ordinalSuffixes[n % 10] ?? 'th'}`;
}

/** Captures the cause of a failed pull, without the prefixes that gRPC and the runtime add. */
const pullError =
  /^Failed: Failed to pull image "[^"]*": (?:rpc error: .*? desc = )?(?:failed to [^"]*"[^"]*": )*(.*)/s;
const imageError = /^(?:InspectFailed|ErrImageNeverPull): (.*)/s;

function describePullFailure(group: EventGroup): string {
  const name = group.newest(/image (?:tag )?"([^"]+)"/);
  const image = name ? `the image ${name}` : 'an image';
  const cause = group.newest(pullError) ?? group.newest(imageError) ?? group.message;
  const retry = group.times(/^BackOff/) > 0 ? ' It retries with exponential backoff.' : '';
  return `${group.who} could not pull ${image} for ${group.container}: ${sentence(cause)}${retry}`;
}

const noNodesAvailable =
  /^0\/\d+ nodes are available: (?<rejections>.*?)\.(?: no new claims| preemption:| not found$|$)/s;
const commaBeforeCount = /, (?=\d+ )/;
const countedRejection = /^(?<count>\d+) (?<reason>.*)/s;

function describeFailedScheduling(group: EventGroup): string {
  const failure = `The scheduler found no node for it${group.often}`;
  const rejections = noNodesAvailable.exec(group.message)?.groups?.['rejections'];
  if (rejections === undefined) return `${failure}: ${group.message}`;

  const reasons = rejections.split(commaBeforeCount).map((part) => {
    const { count, reason } = countedRejection.exec(part)?.groups ?? {};
    if (reason === undefined) return describeRejection(part);
    return `${describeRejection(reason)} (${pluralize(Number(count), 'node')})`;
  });
  return `${failure}: ${formatList(reasons)}`;
}

function describeStart(group: EventGroup): string {
  const image = group.newest(/image "([^"]+)"/);
  const starts = group.times(/^Started/);
  const nearest = group.newest(/the nearest, (.+), runs/);
  const instead = nearest ? `. That version is not available here, so ${nearest} runs instead` : '';
  const fetched = group.times(/^Pulled: Successfully/) > 0;
  const has = fetched ? `pulled the image ${image}` : `already had the image ${image}`;

  if (starts > 0) {
    const steps = image ? `${has} and started` : 'started';
    return `${group.who} ${steps} ${group.container}${describeCount(starts)}${instead}`;
  }
  if (group.times(/^Pulled/) > 0) return `${group.who} ${has} for ${group.container}${instead}`;
  return image
    ? `${group.who} began pulling the image ${image} for ${group.container}`
    : `${group.who} created ${group.container}`;
}

/** The display names of the kinds that SuccessfulCreate and SuccessfulDelete Events mention. */
const dependentKinds = { pod: 'pod', job: 'Job', claim: 'PVC' };
const maxListedDependents = 3;

function describeCreated(group: EventGroup): string {
  const parts: string[] = [];
  for (const [kind, label] of Object.entries(dependentKinds)) {
    const namePattern = new RegExp(`^\\w+: \\w+ ${kind}:? (\\S+)`, 'i');
    const names = group.all(namePattern);
    if (names.length === 0) continue;

    const times = group.times(namePattern);
    if (times === 1) {
      parts.push(`${label} ${names[0]}`);
    } else {
      const prefix = times > names.length ? 'among them ' : '';
      parts.push(`${pluralize(times, label)} (${prefix}${formatList(names, maxListedDependents)})`);
    }
  }

  if (parts.length === 0) return group.message;
  const verb = group.last.reason === 'SuccessfulCreate' ? 'created' : 'deleted';
  return `${group.who} ${verb} ${formatList(parts)}`;
}

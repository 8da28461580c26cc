// Converts between intents and `will`, the sentence that releases up to 0.5 recorded instead.
//
// Breakpoint conditions, lesson conditions, scripts and readers of exports match those sentences. Stored rewind marks
// and tabs of an older release contain them. Only those interfaces may import this module.
// Invariant: the phrases below never change. An intent without one uses its display text, which
// test/compatibility/released-trace.test.ts compares with a released trace.

import type { Intent } from '../env/intent.ts';
import type { Gate, TraceRecord } from '../env/trace.ts';
import { memoize } from '../lib/memoize.ts';
import type { Conductor } from './conductor.ts';
import { describeIntents } from './intent-text.ts';
import type { TraceLog } from './log.ts';

/**
 * A template, and the operands that it implies. `{a}` stands for a word, `{#a}` for a number, `{*a}` for any text and
 * `{,a}` for a list. `{$kind}`, `{$name}` and `{$key}` are the subject's. The first phrase that fits is used.
 */
type Phrase = readonly [
  template: string,
  implied: Partial<Intent> & Pick<Intent, 'type'>,
  only?: { subjectKind?: string; containing?: string },
];

const write: Phrase[] = [
  ['{verb} {$kind}/{subresource} {$key}', { type: 'write' }],
  ['{verb} {$kind} {$key}', { type: 'write' }],
];

const scheduler: Phrase[] = [
  ['find a node for it', { type: 'findNode' }],
  ['wait: no node fits', { type: 'unschedulable' }],
  ['retry later', { type: 'retryScheduling' }],
  ['bind to {node}', { type: 'bind' }],
  ['preempt pods on {node}', { type: 'preempt' }],
];

const jobEnding = (reason: string, containing: string): Phrase => [
  'delete {#count} Pods: {*message}',
  { type: 'deletePods', reason },
  { containing },
];

const controllers: Phrase[] = [
  ['update its status', { type: 'updateStatus' }, { subjectKind: 'ValidatingAdmissionPolicy' }],
  ['update status', { type: 'updateStatus' }],
  ['protect {$kind} {$key}', { type: 'protect' }],
  ['let go of {$kind} {$key}', { type: 'unprotect' }],
  jobEnding('DeadlineExceeded', 'specified deadline'),
  jobEnding('BackoffLimitExceeded', 'specified backoff limit'),
  jobEnding('SuccessPolicy', 'Matched rules at index'),
  jobEnding('PodFailurePolicy', 'matching FailJob rule'),
  ['delete {#count} Pods: {*message}', { type: 'deletePods' }],
  ['create {#count} Pods', { type: 'createPods' }, { subjectKind: 'Job' }],
  ['delete {#count} Pods', { type: 'deletePods' }, { subjectKind: 'Job' }],
  ['create 1 Pod', { type: 'createPods', count: 1 }],
  ['delete 1 Pod', { type: 'deletePods', count: 1 }],
  ['create {#count} Pods', { type: 'createPods' }],
  ['delete {#count} Pods', { type: 'deletePods' }],
  ['create ReplicaSet {name} with {#replicas} replicas', { type: 'createReplicaSet' }],
  ['update ReplicaSet {name} to revision {revision}', { type: 'reuseReplicaSet' }],
  ['note the size of ReplicaSet {name}', { type: 'recordDesiredReplicas' }],
  ['scale {direction} {kind} {name} to {#replicas}', { type: 'scale' }],
  ['scale {kind} {name} to {#replicas}: {*message}', { type: 'scale' }],
  ['scale {kind} {name} to {#replicas}', { type: 'scale' }],
  ['mark Job {$key} {condition}', { type: 'finishJob' }],
  ['EndpointSlices: create {#create}, update {#update}, delete {#remove}', { type: 'syncEndpointSlices' }],
  ['delete {$kind} {$key} ({propagationPolicy}): its owner is gone', { type: 'collect', owner: 'deleted' }],
  ['delete {$kind} {$key} ({propagationPolicy}): its owner waits for it to go', { type: 'collect', owner: 'deleting' }],
  ['take absent owners off {$kind} {$key}', { type: 'removeDanglingOwners' }],
  ['orphan the dependents of {$kind} {$key}', { type: 'orphanDependents' }],
  ['finish deleting {$kind} {$key}', { type: 'finishDeletion' }],
  ['delete all content of Namespace {$key}', { type: 'deleteContents' }],
  ['mark Node {$key} Unknown', { type: 'markNodeUnknown' }],
  ['taint Node {$key}: none', { type: 'removeTaints' }],
  ['taint Node {$key}: {,taints}', { type: 'taint' }],
  ['delete Pod {$key}', { type: 'evict' }, { subjectKind: 'Pod' }],
  ['give Node {$key} {cidr}', { type: 'assignPodCIDR' }],
  [
    'tell Node {$key} how long it may use its copies of ConfigMaps and Secrets unchecked: {#seconds} s',
    { type: 'setCacheTTL' },
  ],
  ['give it the default StorageClass {name}', { type: 'assignStorageClass' }],
  ['ask {provisioner} for a volume', { type: 'requestVolume' }],
  ['bind PersistentVolume {volume} and PersistentVolumeClaim {namespace}/{claim}', { type: 'bindVolume' }],
  ['resize {name} to {storage}', { type: 'resizeVolume' }],
  ['attach it to {node}', { type: 'attach' }],
  ['detach it from {node}', { type: 'detach' }],
  ['copy the disk {handle}', { type: 'copyDisk' }],
  ['say that it cannot be served', { type: 'failProvisioning' }],
  ['free PersistentVolume {$name}', { type: 'releaseVolume' }],
  ['delete the disk', { type: 'deleteDisk' }],
  ['use it', { type: 'useSnapshot' }],
  ['delete the snapshot', { type: 'deleteSnapshot' }],
  ['reserve it for Pod {pod}', { type: 'reserveClaim' }],
  ['end the reservation of pods that have ended', { type: 'unreserveClaim' }],
  ['take its devices back', { type: 'deallocateClaim' }],
  ['delete it: its pod has ended', { type: 'deleteClaim' }],
  ['refuse CertificateSigningRequest {$key}: {*message}', { type: 'rejectCSR' }],
  ['sign ConfigMap {$key} with the bootstrap tokens of now', { type: 'signClusterInfo' }],
  ['give ClusterRole {$key} the rules of those it aggregates', { type: 'aggregateRules' }],
  ['say in ResourceQuota {$key} what is used: {,used}', { type: 'updateQuota' }],
  ['store all {resource} anew', { type: 'migrate' }],
  ['give it {node}', { type: 'assignNode' }],
  ['update the labels and annotations of {kind} {name}', { type: 'updateMetadata' }],
  ["update the gateway's {part}", { type: 'updateGateway' }],
  ['create the objects of add-on {name}', { type: 'installAddon' }],
  ['delete {kind} {name}: a device of it is tainted', { type: 'delete', reason: 'DeviceTainted' }],
  ['delete {kind} {name}: there are too many ended pods', { type: 'delete', reason: 'TooManyTerminatedPods' }],
  ['delete {kind} {name}: its time to live is over', { type: 'delete', reason: 'TTLExpired' }],
  ['delete {kind} {name}', { type: 'delete' }],
  ['create a {kind} {*purpose}', { type: 'create' }],
  ['create a {kind}', { type: 'create' }],
  ['create {kind} {name} {*purpose}', { type: 'create' }],
  ['create {kind} {name}', { type: 'create' }],
  ['update {kind} {name} {*purpose}', { type: 'update' }],
  ['update {kind} {name}', { type: 'update' }],
];

const stop = 'stop {container} ({*message})';

const phrases: Readonly<Record<Gate, readonly Phrase[]>> = {
  request: [['{method} {path}', { type: 'request' }]],
  write,
  committed: write,
  'watch event': [],
  dequeue: scheduler,
  schedule: scheduler,
  'schedule failed': scheduler,
  bind: scheduler,
  reconcile: controllers,
  'sync pod': [
    ['stop what is left of the pod', { type: 'stopOldSandbox' }],
    ['create the sandbox', { type: 'createSandbox' }],
    ['stop the pod', { type: 'stopPod' }],
    ['try again later', { type: 'retrySync' }],
    ['start {container}', { type: 'start' }],
    [stop, { type: 'stop', reason: 'LivenessProbe' }, { containing: 'liveness probe' }],
    [stop, { type: 'stop', reason: 'StartupProbe' }, { containing: 'startup probe' }],
    [stop, { type: 'stop', reason: 'SpecChanged' }, { containing: 'definition changed' }],
    [stop, { type: 'stop', reason: 'Resize' }, { containing: 'resize requires' }],
    [stop, { type: 'stop', reason: 'Unknown' }],
    ['stop {,containers}', { type: 'stopAll' }],
  ],
  runtime: [
    ['start the pod sandbox', { type: 'RunPodSandbox' }],
    ['stop the pod sandbox', { type: 'StopPodSandbox' }],
    ['remove the pod sandbox', { type: 'RemovePodSandbox' }],
    ['create container {container}', { type: 'CreateContainer' }],
    ['start container {container}', { type: 'StartContainer' }],
    ['stop container {container}', { type: 'StopContainer' }],
    ['resize container {container}', { type: 'UpdateContainerResources' }],
    ['remove a container that ended', { type: 'RemoveContainer' }],
    ['pull image {image}', { type: 'PullImage' }],
    ['do without image {image}', { type: 'pullFailed' }],
    ['do without container {container}', { type: 'startFailed' }],
  ],
  container: [
    ['container {container} runs', { type: 'containerStarted' }],
    ['container {container} ended', { type: 'containerTerminated' }],
  ],
  probe: [['{probe} probe of {container}: {verdict}', { type: 'probe' }]],
  'sync proxy': [
    ['write the {mode} rules of kube-proxy', { type: 'syncServiceRules' }],
    ['replace the nftables rules of the network policies', { type: 'syncPolicyRules' }],
  ],
  leader: [
    ['{identity} became leader', { type: 'startLeading' }],
    ['{identity} stopped leading', { type: 'stopLeading' }],
  ],
  raft: [
    ['be {role} in term {#term}', { type: 'changeRole' }],
    ['report a damaged disk: {*message}', { type: 'reportDamage' }],
    ['write everything to its disk again: {*message}', { type: 'rewriteDisk' }],
    ['stop: {*message}', { type: 'stopMember' }],
  ],
  'raft send': [
    ['{messageType} to {to}', { type: 'sendRaftMessage' }],
    ['{messageType} {fate}', { type: 'raftMessageFate' }],
  ],
  process: [
    ['starts', { type: 'starting' }],
    ['runs', { type: 'running' }],
    ['was killed', { type: 'killed' }],
    ['killed', { type: 'killed' }],
    ['failed: {*message}', { type: 'failed' }],
    ['cut off from {peer}', { type: 'cut' }],
    ['reconnected to {peer}', { type: 'reconnected' }],
    ['was healed', { type: 'healed' }],
    ['stands still', { type: 'frozen' }],
    ['is {#ms} ms away from everybody', { type: 'latency' }],
    ['loses {#percent} % of its messages', { type: 'loss' }],
    ['is {#seconds} s ahead of time', { type: 'skew' }],
    ['has a full disk', { type: 'diskFull' }],
    ['has a different data directory', { type: 'dataReplaced' }],
  ],
};

type Traced = Pick<TraceRecord, 'gate' | 'subject' | 'intents'>;

const placeholder = /\{([#*,$]?)(\w+)\}/g;
const placeholdersOf = memoize((template) =>
  [...template.matchAll(placeholder)].map(([, sigil = '', name = '']) => ({ sigil, name })),
);

const fitsSubject = ([, , only]: Phrase, { subject }: Traced) =>
  !only?.subjectKind || only.subjectKind === subject?.kind;

/** Whether a phrase has exactly the intent's operands. A Job's reason is stated by its message. */
function fitsIntent([template, implied]: Phrase, intent: Intent): boolean {
  if (implied.type !== intent.type) return false;
  const unmatched: Record<string, unknown> = { ...intent };
  for (const [name, value] of Object.entries(implied)) {
    if (unmatched[name] !== value) return false;
    unmatched[name] = undefined;
  }
  for (const { sigil, name } of placeholdersOf(template)) {
    if (sigil === '$') continue;
    if (unmatched[name] === undefined) return false;
    unmatched[name] = undefined;
  }
  if (intent.type === 'deletePods') unmatched['reason'] = undefined;
  return Object.values(unmatched).every((value) => value === undefined);
}

function format(intent: Intent, record: Traced): string | undefined {
  const { kind = '', namespace, name = '' } = record.subject ?? {};
  const subject: Record<string, unknown> = { kind, name, key: namespace ? `${namespace}/${name}` : name };
  const operands: Record<string, unknown> = intent;
  const phrase = phrases[record.gate].find((each) => fitsIntent(each, intent) && fitsSubject(each, record));
  if (!phrase) return undefined;

  const [template] = phrase;
  return template.replace(placeholder, (_, sigil, field) => {
    if (sigil === '$') return String(subject[field]);
    if (sigil === ',') return (operands[field] as string[]).join(', ');
    return String(operands[field]);
  });
}

/** The sentence that release 0.5 recorded for the same intents. */
export function willOf(record: Traced): string | undefined {
  const parts = record.intents?.map((intent) => format(intent, record));
  return parts?.length && parts.every(Boolean) ? parts.join(', ') : describeIntents(record);
}

/** A copy of a record for readers outside Drydock. */
export const withWill = <T extends Traced>(record: T): T & { will?: string } =>
  record.intents ? { ...record, will: willOf(record) } : record;

const exposed = new WeakSet<TraceLog>();

/** Adds `will` to a cluster's past and future events in place, because scripts pass them back to `why`. */
export function exposeWills({ trace, conductor }: { trace?: TraceLog; conductor?: Conductor }): void {
  if (!trace || exposed.has(trace)) return;
  exposed.add(trace);
  const add = (events: readonly Traced[]) => {
    for (const event of events) if (event.intents) Object.assign(event, { will: willOf(event) });
  };
  add(trace.events());
  trace.subscribe(add);
  if (!conductor) return;
  add(conductor.state.waiting.map(({ event }) => event));
  conductor.onArrive = (event) => add([event]);
}

/** The pattern that a placeholder matches, by its sigil. */
const captures: Readonly<Record<string, string>> = { '#': '-?[\\d.]+', '*': '.+', ',': '[^\\s,]*(?:, [^\\s,]+)*' };
const patternOf = memoize((template) => {
  const source = template
    .replace(/[()]/g, '\\$&')
    .replace(placeholder, (_, sigil) => `(${captures[sigil] ?? '\\S+?'})`);
  return new RegExp(`^${source}$`, 's');
});

function parseOperand(sigil: string, text: string): string | number | string[] {
  if (sigil === '#') return Number(text);
  return sigil === ',' ? text.split(', ') : text;
}

function parse(text: string, record: Traced): Intent | undefined {
  for (const phrase of phrases[record.gate]) {
    const [template, implied, only] = phrase;
    if (!text.includes(only?.containing ?? '') || !fitsSubject(phrase, record)) continue;
    const match = patternOf(template).exec(text);
    if (!match) continue;

    const operands = [];
    for (const [index, { sigil, name }] of placeholdersOf(template).entries()) {
      if (sigil !== '$') operands.push([name, parseOperand(sigil, match[index + 1] as string)]);
    }
    return { ...implied, ...Object.fromEntries(operands) };
  }
  return undefined;
}

/** Where the next action of a list begins. */
const nextAction = /, (?=(?:start|stop|create|delete|is|loses|has) )/;

/** A record of an older release, with intents in place of its `will`. An unknown sentence becomes free text. */
export function fromWill<T extends Traced>(recorded: T & { will?: string }): T & Traced {
  if (recorded.will === undefined || recorded.intents) return recorded;
  const { will, ...record } = recorded;
  return { ...(record as T), intents: parseWill(will, recorded) };
}

function parseWill(will: string, record: Traced): Intent[] {
  if (will === 'nothing') return [];
  const parts = will.split(nextAction).map((part) => parse(part, record));
  if (parts.every((part) => part !== undefined)) return parts;
  // The commas may belong to the message of a single action.
  return [parse(will, record) ?? { type: 'text', text: will }];
}

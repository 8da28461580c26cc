// Describes an object's changes in sentences. Redundant and generated fields are omitted; unknown ones are
// described by their path.

import { type FieldChange, formatValue } from '../../base/lib/field-changes.ts';
import { pluralize } from '../../base/lib/pluralize.ts';
import { formatList } from '../../explain/explanation.ts';
import { type Condition, describeCondition, isMinor } from '../../explain/fields/conditions.ts';

type Fields = Readonly<Record<string, unknown>>;
/** Describes a change, given the groups that its rule's pattern captured. An empty text omits the change. */
type Describer = (change: FieldChange, captures: readonly string[], kind: string) => string;

/** At least one sentence about an object's changes: the spec first, then the status. */
export function describeChanges(kind: string, fields: readonly FieldChange[]): string[] {
  const sentences = [...new Set([...fields.flatMap((field) => describeField(kind, field)), ...countsInWords(fields)])];
  return sentences.length > 0 ? sentences : ['Only system-managed fields changed.'];
}

function describeField(kind: string, field: FieldChange): string[] {
  if (countedState(field)) return [];
  for (const [pattern, describer] of rules) {
    const match = pattern.exec(field.path);
    if (!match) continue;
    const text = describer(field, match.slice(1), kind);
    return text ? [text] : [];
  }
  return [changed(field.path, field)];
}

/** The pod state that each status field counts. */
const counts: Readonly<Record<string, string>> = {
  replicas: 'present',
  currentNumberScheduled: 'present',
  readyReplicas: 'ready',
  numberReady: 'ready',
  availableReplicas: 'available',
  numberAvailable: 'available',
  updatedReplicas: 'up to date',
  updatedNumberScheduled: 'up to date',
  desiredNumberScheduled: 'desired',
  desiredReplicas: 'desired',
  unavailableReplicas: 'unavailable',
  numberUnavailable: 'unavailable',
  numberMisscheduled: 'misscheduled',
  terminatingReplicas: 'terminating',
  terminating: 'terminating',
  active: 'active',
  succeeded: 'complete',
  failed: 'failed',
};

function countedState({ path, before, after }: FieldChange): string | undefined {
  const isNumeric = [before, after].every((each) => each === undefined || typeof each === 'number');
  const statusField = /^status\.(\w+)$/.exec(path)?.[1];
  return isNumeric && statusField ? counts[statusField] : undefined;
}

/** "5 pods are present, ready and available now, instead of 2.": counts with the same change share a sentence. */
function countsInWords(fields: readonly FieldChange[]): string[] {
  const similar = new Map<string, { before: number; after: number; words: string[] }>();
  for (const field of fields) {
    const words = countedState(field);
    if (!words) continue;
    const before = Number(field.before ?? 0);
    const after = Number(field.after ?? 0);
    // The first status write also includes zero counts.
    if (before === after) continue;
    const same = similar.get(`${before} ${after}`) ?? { before, after, words: [] };
    if (!same.words.includes(words)) same.words.push(words);
    similar.set(`${before} ${after}`, same);
  }
  return [...similar.values()].map(({ before, after, words }) => {
    if (after === 0) return `No pod is ${words.join(' or ')} any more; it was ${before}.`;
    const verb = after === 1 ? 'is' : 'are';
    const insteadOf = before > 0 ? `, instead of ${before}` : '';
    return `${pluralize(after, 'pod')} ${verb} ${formatList(words, 8)} now${insteadOf}.`;
  });
}

const fieldsOf = (value: unknown): Fields =>
  typeof value === 'object' && value !== null && !Array.isArray(value) ? (value as Fields) : {};

/** The length of a list. Any other value counts as one. */
function sizeOf(value: unknown): number {
  if (value === undefined) return 0;
  return Array.isArray(value) ? value.length : 1;
}

/** "Its label app is web instead of shop." */
function changed(what: string, { before, after }: FieldChange, be = 'is'): string {
  if (before === undefined) return `${what} ${be} ${formatValue(after)} now.`;
  if (after === undefined) return `${what} ${be} not set any more. It was ${formatValue(before)}.`;
  return `${what} ${be} ${formatValue(after)} instead of ${formatValue(before)}.`;
}

const silent: Describer = () => '';
/** Removes the brackets that a path puts around a name with dots. */
const plainName = (name = '') => name.replace(/^\[(.*)\]$/, '$1');

const phases: Readonly<Record<string, string>> = {
  'Pod Pending': 'It is Pending.',
  'Pod Running': 'It is Running.',
  'Pod Succeeded': 'It has succeeded.',
  'Pod Failed': 'It has failed.',
  'Namespace Terminating': 'It is Terminating: all its objects are being deleted.',
  'PersistentVolumeClaim Bound': 'It is bound to a volume.',
  'PersistentVolumeClaim Lost': 'It has lost its volume.',
};

/** Describes a container's `state`. */
function describeContainer(name: string, state: Fields): string {
  const { running, terminated, waiting } = state;
  if (running) return `Container ${name} runs.`;
  if (terminated) return `Container ${name} terminated with exit code ${fieldsOf(terminated)['exitCode'] ?? 0}.`;
  if (!waiting) return '';
  const { reason } = fieldsOf(waiting);
  return reason ? `Container ${name} is waiting: ${reason}.` : `Container ${name} is waiting.`;
}

const containerNameIn = (path: string) => /containers\[([^\]]+)\]/i.exec(path)?.[1];

const describeReplicas: Describer = ({ before, after }) => {
  const insteadOf = before === undefined ? '' : ` instead of ${before}`;
  return `It specifies ${pluralize(Number(after ?? 1), 'replica')}${insteadOf}.`;
};

const describeImage: Describer = ({ path, before, after }) => {
  const insteadOf = before === undefined ? '' : ` instead of ${formatValue(before)}`;
  return `Container ${containerNameIn(path)} specifies the image ${formatValue(after)}${insteadOf}.`;
};

const describeEnvOrResources: Describer = (field, [variable, resource = '']) => {
  const scope = `For container ${containerNameIn(field.path)}`;
  if (variable) return changed(`${scope}, the variable ${variable}`, field);
  return changed(`${scope}, ${resource.replace('.', ' ')}`, field, 'are');
};

/** The first rule whose pattern matches a field's path describes it. */
const rules: readonly (readonly [RegExp, Describer])[] = [
  [/^spec\.replicas$/, describeReplicas],
  [/^status\.conditions$/, ({ after }) => describeEach(after, condition)],
  [/^status\.conditions\[[^\]]+\]$/, ({ after }) => (after === undefined ? '' : condition(fieldsOf(after)))],
  [/^status\.conditions\[(Progressing)\]\.reason$/, ({ after: reason }, [type]) => condition({ type, reason })],
  [/^status\.conditions\[Progressing\]/, silent],
  [/^status\.conditions\[([^\]]+)\]\.status$/, ({ after: status }, [type]) => condition({ type, status })],
  [/^status\.conditions\[/, silent],
  [/^status\.phase$/, (field, _, kind) => phases[`${kind} ${field.after}`] ?? changed('Its phase', field)],
  [/^spec\.volumeName$/, ({ after }) => `Its volume is ${after}.`],
  [/^spec\.nodeName$/, ({ after }) => `It is assigned to ${after}.`],
  [
    /^status\.podIP$/,
    ({ after }) => (after === undefined ? 'It no longer has an IP address.' : `Its IP address is ${after}.`),
  ],
  [
    /^status\.(?:c|initC)ontainerStatuses$/,
    ({ after }) => describeEach(after, (each) => describeContainer(String(each['name']), fieldsOf(each['state']))),
  ],
  [
    /^status\.(?:c|initC)ontainerStatuses\[([^\]]+)\]$/,
    ({ after }, [name = '']) => describeContainer(name, fieldsOf(fieldsOf(after)['state'])),
  ],
  [
    /^status\.(?:c|initC)ontainerStatuses\[([^\]]+)\]\.state\.(\w+)$/,
    ({ after }, [name = '', state = '']) => (after === undefined ? '' : describeContainer(name, { [state]: after })),
  ],
  [
    /^status\.(?:c|initC)ontainerStatuses\[([^\]]+)\]\.state\.waiting\.reason$/,
    ({ after }, [name = '']) => describeContainer(name, { waiting: { reason: after } }),
  ],
  [
    /^status\.(?:c|initC)ontainerStatuses\[([^\]]+)\]\.restartCount$/,
    ({ after }, [name]) => `Container ${name} has restarted ${pluralize(Number(after), 'time')}.`,
  ],
  [/^status\.(?:c|initC)ontainerStatuses\[|^status\.\w+Time$/, silent],
  [/^status\.(?:podIPs|hostIPs?|qosClass|images|nodeInfo|volumes\w+|addresses|accessModes|selector)\b/, silent],
  [/^status\.(?:fullyLabeledReplicas|currentReplicas|\w+Revision|ready|uncountedTerminatedPods)\b/, silent],
  [/^status\.used\.(.+)$/, (field, [name]) => changed(`Its usage of ${plainName(name)}`, field)],
  [/^status\.(?:capacity|allocatable)\.(.+)$/, (field, [name]) => changed(`Its ${plainName(name)}`, field)],
  [/^spec\.unschedulable$/, ({ after }) => (after ? 'It is cordoned.' : 'It is schedulable again.')],
  [
    /^spec\.taints/,
    ({ before, after }) => (sizeOf(after) < sizeOf(before) ? 'A taint was removed.' : 'A taint was added or changed.'),
  ],
  [/containers\[[^\]]+\]\.image$/i, describeImage],
  [/containers\[[^\]]+\]\.(?:env\[([^\]]+)\]\.value|resources\.(.+))$/i, describeEnvOrResources],
  [/^metadata\.annotations\.\[deployment\.kubernetes\.io\/revision\]$/, ({ after }) => `It is at revision ${after}.`],
  [/^metadata\.annotations\.\[(?:kubectl|deployment|node|pv|volume)\.[\w.]*kubernetes\.io\//, silent],
  [/^metadata\.annotations$/, silent],
  [/^metadata\.(label|annotation)s\.(.+)$/, (field, [what, name]) => changed(`Its ${what} ${plainName(name)}`, field)],
  [/^metadata\.deletion(?:Timestamp)$/, () => 'It is marked for deletion.'],
  [/^metadata\.(?:deletionGracePeriodSeconds|finalizers|ownerReferences)/, silent],
  [
    /^spec\.selector\.(?:matchLabels\.)?(.+)$/,
    (field, [name]) => changed(`Its selector label ${plainName(name)}`, field),
  ],
  [/^(?:data|stringData|binaryData)\.(.+)$/, (field, [name], kind) => describeDataKey(field, plainName(name), kind)],
];

function describeEach(list: unknown, describeItem: (item: Fields) => string): string {
  if (!Array.isArray(list)) return '';
  const sentences = list.map((item) => describeItem(fieldsOf(item)));
  return sentences.filter(Boolean).join(' ');
}

function condition(fields: Fields): string {
  const it = { type: '', status: '', ...fields } as Condition;
  return isMinor(it) ? '' : describeCondition(it);
}

function describeDataKey(field: FieldChange, name: string, kind: string): string {
  // Base64 values are not worth showing.
  if (kind !== 'Secret') return changed(`Its key ${name}`, field);
  if (field.before === undefined) return `Its key ${name} is new.`;
  if (field.after === undefined) return `Its key ${name} was removed.`;
  return `Its key ${name} has a new value.`;
}

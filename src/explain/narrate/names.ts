// Display names for users, controllers, objects and requests.

import type { ObjectReference } from '../../base/env/trace.ts';
import { qualifiedKind } from '../../base/lib/qualified-kind.ts';
import type { EventAt, UnplacedEvent } from '../../base/trace/event.ts';
import { intentOf } from '../../base/trace/intents.ts';
import { addonDisplayNames, explainAddons } from '../addons/registry.ts';

const trailingUid = /(?<firstGroup>-[0-9a-f]{8})-[0-9a-f-]{27}(?![\w.-])/g;
/** The unique suffix of an Event's name. */
const eventNameSuffix = /\.[0-9a-f]+$/;

/** Abbreviates UIDs in generated names: "pvc-5e0a41c2…". */
export const withShortIds = (text: string): string => text.replace(trailingUid, '$<firstGroup>…');

/** "Pod web-1", "Service kube-dns in kube-system". */
export function objectOf(subject: ObjectReference | undefined): string {
  if (!subject) return '';
  const { namespace } = subject;
  const kind = addonDisplayNames.get(qualifiedKind(subject)) ?? subject.kind;
  let name = withShortIds(subject.name);
  if (kind === 'Event') name = name.replace(eventNameSuffix, '');
  const label = kind === 'Node' ? name : `${kind} ${name}`;
  const where = namespace && namespace !== 'default' ? ` in ${namespace}` : '';
  return `${label}${where}`.trim();
}

/** The random suffix of a generated pod name, or the ordinal of a StatefulSet's pod. */
const podSuffix = /-(?:[bcdfghjklmnpqrstvwxz2456789]{5}|\d+)$/;
const podTemplateHash = /-[bcdfghjklmnpqrstvwxz2456789]{7,10}$/;

/** Derives the owner's name from a pod's: "db" from "db-0". For any other object, returns its own name. */
export function ownerNameOf(subject: ObjectReference | undefined): string {
  if (subject?.kind === 'Pod') return subject.name.replace(podSuffix, '');
  return subject?.name ?? '';
}

/** "Pod web-1", or "3 pods of web"; with the namespace, unless it is the default one. */
export function describePods(events: readonly { subject?: ObjectReference }[]): string {
  const byName = new Map(events.map(({ subject }) => [`${subject?.namespace} ${subject?.name}`, subject]));
  const pods = [...byName.values()];
  if (pods.length === 1) return objectOf(pods[0]);

  let text = `${pods.length} pods`;
  const workloads = pods.map((pod) => ownerNameOf(pod).replace(podTemplateHash, ''));
  if (new Set(workloads).size === 1) text += ` of ${workloads[0]}`;

  const namespace = pods[0]?.namespace ?? 'default';
  if (namespace !== 'default' && pods.every((pod) => pod?.namespace === namespace)) text += ` in ${namespace}`;
  return text;
}

/** How many different pods some events are about. */
export const podCount = (events: readonly { subject?: ObjectReference }[]): number =>
  new Set(events.map(({ subject }) => `${subject?.namespace} ${subject?.name}`)).size;

/** By verb, or by subresource with a leading slash. */
const writeVerbs: Readonly<Record<string, string>> = {
  create: 'created',
  delete: 'deleted',
  update: 'changed',
  patch: 'changed',
  '/scale': 'scaled',
  '/eviction': 'evicted',
  '/binding': 'chose a node for',
};

/** "scaled", for a write. */
export function describeWriteVerb(event: UnplacedEvent): string {
  const { verb = '', subresource } = intentOf(event, 'write') ?? {};
  return writeVerbs[`/${subresource}`] ?? writeVerbs[verb] ?? verb;
}

/** "scaled Deployment web", for a write. */
export const describeUserAction = (event: UnplacedEvent): string =>
  `${describeWriteVerb(event)} ${objectOf(event.subject)}`;

const leadingCommonWord = /^(the|you|an(?= ))\b/;
const serviceAccountUser = /^system:serviceaccount:(?<namespace>[^:]+):(?<account>.+)$/;

/** The display name of an API user, for use inside a sentence. */
export function describeUser(user: string | undefined): string {
  const name = user ?? 'an unknown user';
  if (name === 'kubernetes-admin') return 'you';

  const { namespace, account } = serviceAccountUser.exec(name)?.groups ?? {};
  if (account) {
    return namespace === 'default' ? `ServiceAccount ${account}` : `ServiceAccount ${account} in ${namespace}`;
  }

  const known: Readonly<Record<string, string>> = {
    'system:apiserver': 'the API server',
    'system:kube-controller-manager': 'the controller manager',
    'system:kube-scheduler': 'the scheduler',
    'system:addon-manager': 'the add-on manager',
    'system:anonymous': 'the anonymous user',
  };
  return known[name] ?? name.replace(/^system:(node:)?/, '');
}

/** Capitalized for the start of a sentence. Names are unchanged. */
export const describeUserCapitalized = (user: string | undefined): string =>
  describeUser(user).replace(leadingCommonWord, (word) => word.charAt(0).toUpperCase() + word.slice(1));

const kinds = [
  'ReplicaSet',
  'StatefulSet',
  'DaemonSet',
  'Deployment',
  'CronJob',
  'Job',
  'EndpointSlice',
  'Endpoints',
  'Namespace',
  'ResourceQuota',
  'ServiceAccount',
  'PersistentVolume',
  'PersistentVolumeClaim',
  ...explainAddons.flatMap((addon) => addon.kinds ?? []),
];
const kindsByLowerCase = new Map([
  ...kinds.map((kind) => [kind.toLowerCase(), kind] as const),
  ['endpoint', 'Endpoints'],
]);

const irregularControllerNames: Readonly<Record<string, string>> = {
  'addon-manager': 'add-on manager',
  'garbage-collector': 'garbage collector',
  'horizontal-pod-autoscaler': 'autoscaler',
  'ttl-after-finished': 'TTL controller',
  'node-ipam': 'node IPAM controller',
  'persistentvolume-attach-detach': 'attach/detach controller',
};

/** "ReplicaSet controller" for "replicaset-controller". */
export function controllerName(name: string): string {
  const short = name.replace(/-controller$/, '');
  const words = short.split('-').map((word) => kindsByLowerCase.get(word.toLowerCase()) ?? word);
  return irregularControllerNames[short] ?? addonDisplayNames.get(short) ?? `${words.join(' ')} controller`;
}

/** "networkpolicy" for "networkpolicies". */
function singular(resource: string): string {
  if (resource === 'endpoints') return resource;
  if (resource.endsWith('ies')) return resource.replace(/ies$/, 'y');
  if (/(ss|x|ch|sh)es$/.test(resource)) return resource.replace(/es$/, '');
  return resource.replace(/s$/, '');
}

const verbs: Readonly<Record<string, string>> = {
  get: 'read',
  list: 'list',
  watch: 'watch',
  create: 'create',
  update: 'update',
  patch: 'patch',
  delete: 'delete',
  deletecollection: 'delete all',
};

const statusExplanations: Readonly<Record<number, string>> = {
  401: ' Authentication failed (401).',
  403: ' It was forbidden (403).',
  404: ' The resource was not found (404).',
  409: ' It failed with a conflict (409).',
  422: ' It was invalid (422).',
};

type RequestDetail = EventAt<'request'>['detail'];

/** Describes an API request and, if it failed, its response. */
export function describeRequest(detail: RequestDetail, path: string): string {
  return `${describeUserCapitalized(detail.user)} ${describePurpose(detail, path)}.${describeFailure(detail)}`;
}

function describePurpose(detail: RequestDetail, path: string): string {
  const { resource, name, subresource } = detail.objectRef ?? {};
  if (!resource) {
    if (/^\/(healthz|livez|readyz)/.test(path)) return 'checked the health of the API server';
    if (/^\/(apis?|openapi|version)\b/.test(path)) return 'requested API discovery information';
    return `requested ${path} from the API server`;
  }

  const verb = String(detail.verb);
  const action = name && verb === 'list' ? 'read' : (verbs[verb] ?? verb);
  const object = describeTarget(verb, resource, name);
  const target = subresource ? `the ${subresource} of ${object}` : object;
  return `sent a request to ${action} ${target}`;
}

/** "Deployment web", "a Deployment" or "Deployments". */
function describeTarget(verb: string, resource: string, name: string | undefined): string {
  const knownKind = kindsByLowerCase.get(singular(resource));
  const kind = knownKind ?? singular(resource);
  if (name) {
    const shortName = resource === 'events' ? name.replace(eventNameSuffix, '') : name;
    return `${kind} ${shortName}`;
  }
  if (verb === 'create') return /^[aeio]/i.test(kind) ? `an ${kind}` : `a ${kind}`;
  if (!knownKind) return resource;
  return kind.endsWith('s') ? kind : `${kind}s`;
}

function describeFailure({ responseStatus: status, verb, objectRef }: RequestDetail): string {
  if (status === undefined || status < 400) return '';
  if (status === 409 && verb === 'create' && !objectRef?.subresource) return ' The object already exists (409).';
  return statusExplanations[status] ?? ` It failed with status ${status}.`;
}

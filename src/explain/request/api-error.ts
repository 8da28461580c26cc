// Explains an error of the API server: by the Status of the refused request, or else by kubectl's message.

import { qualifiedKind } from '../../base/lib/qualified-kind.ts';
import type { APIResourceList } from '../../kubernetes/api/generated/types.ts';
import { apiPath } from '../../kubernetes/api/paths.ts';
import { resources } from '../../kubernetes/api/resources.ts';
import type { Cause } from '../causes/cause.ts';
import { type ClusterReader, find } from '../cluster-reader.ts';
import { diagnoseControlPlane, explainAbsence } from '../diagnose/control-plane.ts';
import { explainDenial, parseDenial } from '../diagnose/denial.ts';
import { objectList } from '../diagnose/network/observations.ts';
import { closestMatch, code, type ObjectKey } from '../explanation.ts';
import { type Observation, record } from '../observation.ts';
import { causesOf } from '../rules/rule.ts';
import { abbreviate } from './abbreviate.ts';
import { apiCauses } from './api-causes.ts';
import { changedObstacle } from './changed-obstacle.ts';
import { type Analysis, explainedBy, type RequestExplanation } from './model.ts';
import { continuedBy, diagnosisOf } from './named-objects.ts';
import type { Refusal } from './refusals.ts';

export interface ApiError {
  /** That of the Status. Without one, what the client printed. */
  message: string;
  details?: Refusal['status']['details'];
  /** What the request's path names. Its fields are empty if it names none. */
  request?: { group: string; version: string; resource: string; name: string } | undefined;
  /** The request's namespace, or else the command's. */
  namespace: string;
  /** When the request was refused, in cluster ms. */
  time?: number | undefined;
  /** The identity that the API server reports for the command's credentials. */
  userInfo?: { username?: string; groups?: string[] } | undefined;
  /** Whether the server that the command used is ready now. */
  isServerReady?(): Promise<boolean>;
}

/** `groups` are the named groups of a pattern. */
type Matched = { reader: ClusterReader; groups: Record<string, string>; namespace: string; evidence: Observation[] };

const maxMessageLength = 600;
/** The error for a patch repeats all of it. Its words must not match a pattern. */
const patchDump = /(?<=patch: Invalid value: )"(?:[^"\\]|\\.)*"/g;
const unknownField = /unknown field "(?<path>[^"]+)"/g;
const fieldInMessage = /is invalid:\s+[[*]? ?(?!patch:)\w\S*: |Go struct field|duplicate field/;
const unreachable =
  /connection to the server|Client\.Timeout|etcdserver: (?:request timed out|no leader|leader changed)|:2379\b/;
/** A server that is ready gives these too, as for an aggregated API that is down. */
const unserved = /Unable to connect|ServiceUnavailable|unable to handle the request|etcdserver|Timeout/;

async function notFound({ reader, groups, namespace: home, evidence }: Matched): Promise<Cause> {
  const { resource = 'serviceaccounts', name = '' } = groups;
  const known = resources.find((each) => each.plural === resource.split('.')[0]);
  const namespace = known?.namespaced === false ? undefined : home;
  const object = { kind: known?.kind ?? resource, namespace, name };
  const all = known ? await reader.list(known.kind) : [];
  const inNamespace = all.filter(({ metadata }) => metadata.namespace === namespace);
  const names = inNamespace.map(({ metadata }) => metadata.name);
  if (names.includes(name)) return apiCauses.requestedObjectExistsNow({ object, resolved: true, evidence });
  return apiCauses.requestedObjectMissing({
    object,
    resource,
    elsewhere: all.flatMap(({ metadata }) => (metadata.name === name && metadata.namespace) || []),
    similar: closestMatch(name, names) ?? names.find((each) => each.startsWith(`${name}-`)),
    evidence: known ? [objectList(resource, namespace, inNamespace)] : evidence,
  });
}

const withoutDetails =
  (create: (fields: { namespace: string; evidence: Observation[] }) => Cause) =>
  ({ namespace, evidence }: Matched) =>
    create({ namespace, evidence });

/** The errors that only their message tells apart. The first row that matches counts. */
const messages: [RegExp, (matched: Matched) => Cause | Promise<Cause>][] = [
  [
    /(?:exceeded|failed) quota: (?<name>[\w.-]+)(?<missing>: must specify)?/,
    ({ groups: { name = '', missing }, namespace, evidence }) =>
      apiCauses.requestOverQuota({
        object: { kind: 'ResourceQuota', namespace, name },
        lacksValues: Boolean(missing),
        evidence,
      }),
  ],
  [
    /violates PodSecurity "(?<level>[^"]+)"/,
    ({ groups: { level = '' }, namespace, evidence }) =>
      apiCauses.requestViolatesPodSecurity({ level, namespace, evidence }),
  ],
  [/usage per (?:Container|Pod|PersistentVolumeClaim) is/, withoutDetails(apiCauses.requestOutsideLimitRange)],
  [/attempting to grant RBAC permissions not currently held/, withoutDetails(apiCauses.requestEscalatesPrivileges)],
  [
    /container "[^"]+" in pod "(?<name>[^"]+)" is waiting|pod (?<unscheduled>[\w.-]+) does not have a host assigned/,
    ({ groups: { unscheduled = '', name = unscheduled }, namespace, evidence }) =>
      apiCauses.requestBeforeContainerStart({ object: { kind: 'Pod', namespace, name }, evidence }),
  ],
  [/(?:serviceaccount|(?<resource>[\w-]+s(?:\.[\w.-]+)?)) "(?<name>[^"]+)" not found/, notFound],
  [
    /(?<resource>[\w.-]+) "(?<name>[^"]+)" already exists/,
    ({ groups: { resource = '', name = '' }, namespace, evidence }) =>
      apiCauses.requestedNameTaken({ resource, name, namespace, evidence }),
  ],
  [/the object has been modified/, withoutDetails(apiCauses.requestHasStaleVersion)],
  [
    /(?<errors>unknown field ".*)/s,
    ({ groups: { errors = '' }, evidence }) => {
      const paths = new Set([...errors.matchAll(unknownField)].map(({ groups }) => groups?.path ?? ''));
      return apiCauses.requestHasUnknownFields({ paths: [...paths], evidence });
    },
  ],
  [
    /immutable|may not change|updates to \w+ spec for fields other than/,
    withoutDetails(apiCauses.requestChangesImmutableField),
  ],
  [/(?:is invalid|cannot be handled as).*illegal base64 data/s, withoutDetails(apiCauses.requestHasInvalidBase64)],
  [
    /(?<errors>(?:is invalid|strict decoding error|cannot be handled as).*)/s,
    ({ groups: { errors = '' }, evidence }) =>
      apiCauses.requestFailedValidation({ namesField: fieldInMessage.test(errors), evidence }),
  ],
  [/doesn't have a resource type|no matches for kind/, withoutDetails(apiCauses.requestedResourceNotServed)],
  [/no matching (?:prefix found|key was found)/, withoutDetails(apiCauses.requestedObjectUndecryptable)],
  [/must be logged in|^Unauthorized$/, withoutDetails(apiCauses.requestUnauthenticated)],
];

async function unavailable(reader: ClusterReader, isServerReady?: ApiError['isServerReady']): Promise<Analysis> {
  const outage = (await diagnoseControlPlane(reader)) ?? explainAbsence(reader.processes);
  if (outage) return outage;
  if (await isServerReady?.()) {
    const sentence = 'The API server did not serve the request then.';
    return { sentence, conclusion: 'It is ready now.' };
  }
  return {
    sentence: 'The API server did not serve the request.',
    facts: ["`kubectl config view --minify` shows the context's server."],
    ruledOut: ['No control plane process is stopped now.'],
  };
}

async function targetOf(reader: ClusterReader, { request, namespace }: ApiError): Promise<ObjectKey | undefined> {
  if (!request?.name) return undefined;
  const { group, version, resource, name } = request;
  const builtIn = resources.find((each) => each.plural === resource && each.group === group);
  if (builtIn) return { kind: builtIn.kind, namespace: builtIn.namespaced ? namespace : undefined, name };
  const served = await reader.get<APIResourceList>(apiPath`/apis/${group}/${version}`);
  const custom = served?.resources.find((each) => each.name === resource);
  const kind = custom && qualifiedKind({ apiVersion: `${group}/${version}`, kind: custom.kind });
  return kind ? { kind, namespace: custom.namespaced ? namespace : undefined, name } : undefined;
}

/** The object whose state is behind a cause. */
function objectBehind(cause: Cause): ObjectKey | undefined {
  if (apiCauses.requestWebhookFailed.is(cause)) return cause.service;
  const isState = apiCauses.evictionRefusedByBudget.is(cause) || apiCauses.requestBeforeContainerStart.is(cause);
  return isState ? cause.object : undefined;
}

async function withObject(
  reader: ClusterReader,
  error: ApiError,
  cause: Cause,
  others: Cause[] = [],
): Promise<Analysis> {
  const changed = await changedObstacle(reader, cause, error);
  if (changed) return explainedBy(changed);
  const key = objectBehind(cause);
  const isMissing = apiCauses.requestedObjectMissing.is(cause);
  const own = { ...explainedBy(cause, isMissing ? undefined : cause.object), findings: [cause, ...others] };
  if (!key) return own;
  const deeper = await diagnosisOf(reader, key);
  if (deeper) return { ...continuedBy(cause, { ...deeper, about: deeper.about ?? key }), path: [key] };
  const state = (await find(reader, key)) ? 'shows no fault now' : 'does not exist';
  return { ...own, facts: [`The ${key.kind} ${code(key.name)} ${state}.`], path: [key] };
}

async function analyse(reader: ClusterReader, error: ApiError, response: Observation): Promise<Analysis | undefined> {
  const { message, details, namespace } = error;
  const target = await targetOf(reader, error);
  const [first, ...others] = await causesOf(reader, 'refusedRequest', { status: error, target, response });
  if (first) return withObject(reader, error, first, others);
  for (const [pattern, toCause] of messages) {
    const match = pattern.exec(message);
    if (!match) continue;
    const cause = await toCause({ reader, groups: match.groups ?? {}, namespace, evidence: [response] });
    return withObject(reader, error, cause);
  }
  if (unreachable.test(message)) return unavailable(reader, error.isServerReady);
  if (unserved.test(message)) return unavailable(reader);

  const isTerminating = details?.causes?.some(({ reason }) => reason === 'NamespaceTerminating');
  return isTerminating ? diagnosisOf(reader, { kind: 'Namespace', name: namespace }) : undefined;
}

/** Undefined if no rule knows the error. A fault of the object that it names need not be the cause. */
export async function explainApiError(reader: ClusterReader, error: ApiError): Promise<RequestExplanation | undefined> {
  const { userInfo } = error;
  const denial = parseDenial(error.message);
  if (denial) {
    const groups = userInfo?.username === denial.user ? userInfo.groups : undefined;
    return { state: 'failed', ...(await explainDenial(reader, denial, groups)) };
  }

  const message = error.message.replace(patchDump, '"…"');
  const text = abbreviate(message.trim().replace(/\s+/g, ' '), maxMessageLength);
  const response = record(undefined, `${error.request ? 'The API server responded' : 'kubectl printed'}: ${text}`);
  const found = await analyse(reader, { ...error, message }, response);
  return found && { ...found, state: 'failed', steps: [{ layer: 'api', text, failed: true }] };
}

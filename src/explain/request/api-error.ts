// Explains an error of the API server from the text that kubectl printed.

import { resources } from '../../api/resources.ts';
import { shellQuote } from '../../lib/shell-quote.ts';
import { type ClusterReader, find } from '../cluster-reader.ts';
import { diagnoseControlPlane, explainAbsence } from '../diagnose/control-plane.ts';
import { explain } from '../diagnose/diagnose.ts';
import { closestMatch, code, formatList, namespaceFlag, type ObjectKey } from '../explanation.ts';
import { explainDenial, parseDenial } from './forbidden.ts';
import type { Cause, RequestExplanation } from './model.ts';

export interface ApiError {
  message: string;
  /** The command's namespace. */
  namespace: string;
  /** The identity that the API server reports for the command's credentials. */
  userInfo?: { username?: string; groups?: string[] } | undefined;
}

type Rule = [
  pattern: RegExp,
  explain: (found: string[], reader: ClusterReader, namespace: string) => Cause | Promise<Cause>,
];

const cause = (sentence: string, text: string, command?: string): Cause => ({
  sentence,
  fix: { text, ...(command && { command }) },
});

async function notFound([plural = '', name = '']: string[], reader: ClusterReader, home: string): Promise<Cause> {
  const resource = resources.find((each) => each.plural === plural.split('.')[0]);
  const namespace = resource?.namespaced === false ? undefined : home;
  const all = resource ? await reader.list(resource.kind) : [];
  const here = all.filter(({ metadata }) => metadata.namespace === namespace).map(({ metadata }) => metadata.name);
  if (here.includes(name)) return cause(`${code(name)} did not exist then, but it does now.`, 'Repeat the command.');
  const absent = `There is no ${resource?.kind ?? `object of ${plural} named`} ${code(name)}${namespace ? ` in the namespace ${namespace}` : ''}.`;
  const elsewhere = all.flatMap(({ metadata }) => (metadata.name === name && metadata.namespace) || []);
  if (elsewhere.length > 0)
    return cause(`${absent} There is one in ${formatList(elsewhere)}.`, `Add${namespaceFlag(elsewhere[0])}.`);
  const suggestion = closestMatch(name, here) ?? here.find((each) => each.startsWith(`${name}-`));
  return cause(
    `${absent}${suggestion ? ` Did you mean ${code(suggestion)}?` : ''}`,
    'Correct the name, or create the object first.',
    `kubectl get ${plural}${namespace ? namespaceFlag(namespace) : ''}`,
  );
}

/** Continues with the diagnosis of the object behind the error. */
async function behind(reader: ClusterReader, sentence: string, key: ObjectKey, advice: string): Promise<Cause> {
  const why = await explain(reader, key);
  const name = `${key.kind} ${code(key.name)}`;
  if (why && why.state !== 'ok') return { ...why, sentence: `${sentence} ${name}: ${why.sentence}`, about: key };
  return cause((await find(reader, key)) ? sentence : `${sentence} The ${name} does not exist.`, advice);
}

const rules: Rule[] = [
  [
    /failed calling webhook "([^"]+)".*?https:\/\/([\w-]+)\.([\w-]+)\.svc/,
    ([webhook = '', name = '', namespace], reader) =>
      behind(
        reader,
        `The admission webhook ${code(webhook)} could not be called, and its failurePolicy rejects the request.`,
        { kind: 'Service', namespace, name },
        "Repair the webhook's server, or delete its configuration.",
      ),
  ],
  [
    /(?:admission webhook|ValidatingAdmissionPolicy) ["']([^"']+)["'].* denied/,
    ([name = '']) =>
      cause(
        `RBAC allowed the request, but the admission check ${code(name)} rejected the object.`,
        'Change the object as the message requires.',
      ),
  ],
  [
    /(?:exceeded|failed) quota: ([\w.-]+)(: must specify)?/,
    ([name = '', missing], _, namespace) =>
      cause(
        `RBAC allowed the request, but the ResourceQuota ${code(name)} ${missing ? 'requires requests or limits that the object does not set' : 'has too little left for it'}.`,
        missing ? 'Set them, or add a LimitRange with defaults.' : 'Request less, delete objects, or raise the quota.',
        `kubectl describe resourcequota ${name}${namespaceFlag(namespace)}`,
      ),
  ],
  [
    /violates PodSecurity "([^"]+)"/,
    ([level = ''], _, namespace) =>
      cause(
        `RBAC allowed the request, but the namespace ${namespace} enforces the Pod Security Standard ${code(level)}.`,
        'Set the fields that the message lists.',
        `kubectl get namespace ${namespace} --show-labels`,
      ),
  ],
  [
    /usage per (?:Container|Pod|PersistentVolumeClaim) is/,
    (_, __, namespace) =>
      cause(
        'RBAC allowed the request, but its resources are outside the bounds of a LimitRange.',
        'Change the requests or limits.',
        `kubectl describe limitrange${namespaceFlag(namespace)}`,
      ),
  ],
  [
    /attempting to grant RBAC permissions not currently held/,
    () =>
      cause(
        'RBAC prevents privilege escalation: a user can grant only permissions that they have.',
        'Run it as a user who has these permissions, or the verb escalate or bind.',
      ),
  ],
  [
    /container "[^"]+" in pod "([^"]+)" is waiting|pod ([\w.-]+) does not have a host assigned/,
    ([waiting, unscheduled = ''], reader, namespace) =>
      behind(
        reader,
        'The container had not started.',
        { kind: 'Pod', namespace, name: waiting ?? unscheduled },
        'Repeat the command.',
      ),
  ],
  [/serviceaccount "([^"]+)" not found/, ([name = ''], ...rest) => notFound(['serviceaccounts', name], ...rest)],
  [/([\w.-]+) "([^"]+)" not found/, notFound],
  [
    /([\w.-]+) "([^"]+)" already exists/,
    ([plural = '', name = ''], _, namespace) =>
      cause(
        `The name ${code(name)} is taken, and create never changes an existing object.`,
        'Update it with kubectl apply, or choose another name.',
        `kubectl get ${plural} ${shellQuote(name)}${namespaceFlag(namespace)}`,
      ),
  ],
  [
    /the object has been modified/,
    () =>
      cause(
        "The object changed after it was read, so the request's resourceVersion is stale.",
        'Read it again and repeat the change, or remove metadata.resourceVersion from the manifest.',
      ),
  ],
  [
    /immutable|may not change|updates to \w+ spec for fields other than/,
    () =>
      cause(
        'The request changes a field that cannot change once the object exists.',
        'Delete the object and create it again, or leave the field as it is.',
      ),
  ],
  [
    /is invalid|unknown field|cannot be handled as/,
    () =>
      cause(
        'The object failed validation, so nothing was stored.',
        'Correct the field that the message names. kubectl explain describes each field.',
      ),
  ],
  [
    /doesn't have a resource type|no matches for kind/,
    () =>
      cause(
        'The API server serves no such resource: its name or apiVersion is wrong, or its CustomResourceDefinition is not installed.',
        'Compare it with the resources that are served.',
        'kubectl api-resources',
      ),
  ],
  [
    /no matching (?:prefix found|key was found)/,
    () =>
      cause(
        'An object is stored with a key or provider that the EncryptionConfiguration lacks. Unencrypted objects need `identity`.',
        'Put it back in the file that --encryption-provider-config names, and restart the API server.',
      ),
  ],
  [
    /must be logged in/,
    () =>
      cause(
        'The API server did not accept the credentials, so RBAC was not consulted. A token may have expired, or belong to a deleted ServiceAccount.',
        "Check the context's user.",
        'kubectl config view --minify',
      ),
  ],
  [
    /connection to the server|Unable to connect|ServiceUnavailable|etcdserver|:2379\b|Timeout/,
    async (_, reader) =>
      (await diagnoseControlPlane(reader)) ??
      explainAbsence(reader.processes) ??
      cause(
        'The API server did not serve the request, and no control plane process is stopped now.',
        "Repeat the command, and check the context's server.",
        'kubectl config view --minify',
      ),
  ],
];

export async function explainApiError(
  reader: ClusterReader,
  { message, namespace, userInfo }: ApiError,
): Promise<RequestExplanation> {
  const denial = parseDenial(message);
  if (denial) {
    const groups = userInfo?.username === denial.user ? userInfo.groups : undefined;
    return { state: 'failed', ...(await explainDenial(reader, denial, groups)) };
  }
  const steps = [{ layer: 'api', text: message.trim().replace(/\s+/g, ' ').slice(0, 600), failed: true } as const];
  for (const [pattern, explainMatch] of rules) {
    const found = pattern.exec(message);
    if (found) return { ...(await explainMatch(found.slice(1), reader, namespace)), state: 'failed', steps };
  }
  return {
    state: 'failed',
    steps,
    sentence: 'The API server rejected the request. No check knows more than its message.',
  };
}

// The causes for which RBAC denies a request.

import { shellQuote } from '../../base/lib/shell-quote.ts';
import { defineCauses } from '../causes/cause.ts';
import { code, type Fix, formatList, namespaceFlag, type ObjectKey } from '../explanation.ts';

export interface Denial {
  user: string;
  verb: string;
  /** The resource, with its subresource: "pods/log". */
  resource: string;
  group: string;
  name: string | undefined;
  /** Undefined at the cluster scope. */
  namespace: string | undefined;
}

/** The list in a rule that keeps it from allowing a request. */
export interface RuleGap {
  list: 'resources' | 'apiGroups' | 'verbs' | 'resourceNames';
  values: readonly string[];
}

const serviceAccountUser = /^system:serviceaccount:(?<namespace>[^:]+):(?<name>.+)$/;
const endOfPlural = /(?=\/|$)/;
const maxListedVerbs = 8;

export function accountOf(user: string): Required<ObjectKey> | undefined {
  const { namespace, name } = serviceAccountUser.exec(user)?.groups ?? {};
  return namespace && name ? { kind: 'ServiceAccount', namespace, name } : undefined;
}

function describeSubject({ kind, namespace, name }: ObjectKey): string {
  return `the ${kind} ${code(namespace ? `${namespace}/${name}` : name)}`;
}

export function describeUser(user: string): string {
  const account = accountOf(user);
  return account ? describeSubject(account) : `the user ${code(user)}`;
}

export function describeAction({ verb, resource, name, namespace }: Denial): string {
  const target = name ? `${resource} ${code(name)}` : resource;
  const scope = namespace ? `in the namespace ${namespace}` : 'at the cluster scope';
  return `${verb} ${target} ${scope}`;
}

/** Follows the name of a role. */
function describeGap({ list, values }: RuleGap, { group, resource, verb, name }: Denial): string {
  if (list === 'resources') return `lists the resource ${formatList(values.map(code))}, not ${code(resource)}`;
  if (list === 'apiGroups')
    return `lists ${resource} under the apiGroups ${JSON.stringify(values)}, not under "${group}"`;
  if (list === 'verbs') return `allows ${formatList(values, maxListedVerbs)} on ${resource}, but not ${verb}`;
  const limited = `is limited to the resourceNames ${formatList(values.map(code))}`;
  if (name) return `${limited}, without ${code(name)}`;
  if (verb === 'list' || verb === 'watch')
    return `${limited}, which match ${verb} only with --field-selector=metadata.name=NAME`;
  return `${limited}, which never match ${verb}: that request has no name in its URL`;
}

function grant({ user, verb, resource, group, namespace }: Denial): Fix {
  const account = accountOf(user);
  const name = `${account?.name ?? user}-${verb}-${resource}`
    .toLowerCase()
    .replace(/[^a-z\d]+/g, '-')
    .replace(/^-/, '');
  const role = namespace ? 'role' : 'clusterrole';
  const scope = namespace ? namespaceFlag(namespace) : '';
  const subject = shellQuote(account ? `--serviceaccount=${account.namespace}:${account.name}` : `--user=${user}`);
  // The group goes before the subresource: "deployments.apps/scale".
  const qualified = shellQuote(group ? resource.replace(endOfPlural, `.${group}`) : resource);

  const createRole = `kubectl create ${role} ${name} --verb=${verb} --resource=${qualified}${scope}`;
  const createBinding = `kubectl create ${role}binding ${name} --${role}=${name} ${subject}${scope}`;
  return {
    text: 'If the request should be allowed, grant it as an administrator.',
    command: `${createRole} && ${createBinding}`,
    outsidePod: true,
  };
}

/** `object` is a binding. */
type Bound = { object: ObjectKey; denial: Denial };

function nearMiss({ object, denial }: Bound, predicate: string) {
  return { text: `The ${object.kind} ${code(object.name)} ${predicate}.`, advice: grant(denial) };
}

export const denialCauses = defineCauses({
  accountDenied: ({ object, denial: { verb, resource, namespace } }: { object: ObjectKey; denial: Denial }) =>
    `Its ServiceAccount ${code(object.name)} was not allowed to ${verb} ${resource}${namespace ? '' : ' at the cluster scope'}.`,
  deniedForOtherSubject: (cause: Bound & { other: ObjectKey }) =>
    nearMiss(cause, `allows it for ${describeSubject(cause.other)}, which is not ${describeUser(cause.denial.user)}`),
  deniedAsOtherAccount: ({ object, denial, account }: Bound & { account: string }) => ({
    text: `The ${object.kind} ${code(object.name)} allows it for the ServiceAccount ${code(account)}, which the request did not use.`,
    advice: `Set serviceAccountName to ${account}, or add ${describeUser(denial.user)} to the binding's subjects.`,
  }),
  deniedInOtherScope(cause: Bound) {
    const limit = `allows it only inside the namespace ${cause.object.namespace}`;
    return nearMiss(cause, cause.denial.namespace ? limit : `${limit}. The cluster scope needs a ClusterRoleBinding`);
  },
  deniedForMissingRole: (cause: Bound & { role: ObjectKey }) =>
    nearMiss(cause, `refers to the ${cause.role.kind} ${code(cause.role.name)}, which does not exist`),
  deniedByRuleGap: ({ role, gap, ...cause }: Bound & { role: ObjectKey; gap: RuleGap }) =>
    nearMiss(cause, `grants the ${role.kind} ${code(role.name)}, which ${describeGap(gap, cause.denial)}`),
  deniedButAllowedNow: ({ object }: Bound) => ({
    text: `No RBAC rule allowed the request then. That has changed: the ${object.kind} ${code(object.name)} allows it now.`,
    advice: { text: 'Repeat the request.', outsidePod: true },
  }),
  deniedAsAnonymous: () => ({
    text: 'The request had no credentials, so the API server treated it as anonymous.',
    advice: 'Send a bearer token or a client certificate, or go through kubectl proxy.',
  }),
  deniedWithoutBinding: ({ denial, isNamed }: { denial: Denial; isNamed: boolean }) => ({
    text: isNamed
      ? `No binding of ${describeUser(denial.user)} allows it to ${describeAction(denial)}.`
      : `No RoleBinding or ClusterRoleBinding names ${describeUser(denial.user)}, and RBAC denies whatever no rule allows.`,
    advice: grant(denial),
  }),
});

// Assertions about everything that RBAC grants to a user, for use inside `criterion`. They use the API server's
// subject matching and rule coverage. Aggregated ClusterRoles need no special case: a controller fills in their rules.

import type * as api from '../../src/kubernetes/api/generated/types.ts';
import { resources } from '../../src/kubernetes/api/resources.ts';
import { defaultRoles } from '../../src/kubernetes/apiserver/auth/default-roles.ts';
import { subjectKey } from '../../src/kubernetes/apiserver/auth/rbac.ts';
import { uncovered } from '../../src/kubernetes/apiserver/auth/rules.ts';
import type { Look } from '../../src/lessons/check.ts';
import { all, must } from './criteria.ts';

interface User {
  name: string;
  /** Without system:authenticated. */
  groups: string[];
}

interface Grant {
  /** Undefined for the whole cluster. */
  namespace?: string;
  rules: api.PolicyRule[];
}

interface Binding extends Grant {
  name: string;
  /** For messages. */
  title: string;
  role?: api.ObjectMeta;
  /** "User NAME" or "Group NAME". */
  subjects: string[];
}

type Role = Pick<api.Role, 'metadata' | 'rules'>;
type RoleBinding = Pick<api.RoleBinding, 'metadata' | 'roleRef' | 'subjects'>;

export const accountUser = (namespace = '', name = ''): User => ({
  name: `system:serviceaccount:${namespace}:${name}`,
  groups: ['system:serviceaccounts', `system:serviceaccounts:${namespace}`],
});

export const allow = (verbs: string[], resource = '', group = ''): api.PolicyRule[] => [
  { verbs, apiGroups: [group], resources: [resource] },
];

const resolve = (roles: Role[], bindings: RoleBinding[]): Binding[] =>
  bindings.map(({ metadata: { name, namespace }, roleRef, subjects = [] }) => {
    const scope = roleRef.kind === 'Role' ? namespace : undefined;
    const role = roles.find(({ metadata }) => metadata.name === roleRef.name && metadata.namespace === scope);
    return {
      name,
      namespace,
      title: namespace ? `RoleBinding ${name} in ${namespace}` : `ClusterRoleBinding ${name}`,
      role: role?.metadata,
      rules: role?.rules ?? [],
      subjects: subjects.map((subject) => subjectKey(subject, namespace ?? '')),
    };
  });

/** The default roles and bindings. They are not read from the cluster, where a candidate can edit them. */
const builtIn = defaultRoles();
const defaults = resolve(
  [...builtIn.clusterroles, ...builtIn.roles],
  [...builtIn.clusterrolebindings, ...builtIn.rolebindings],
);

/** The bindings of the cluster and of all namespaces, with the rules of their roles. */
export async function readBindings(look: Pick<Look, 'list'>): Promise<Binding[]> {
  const list = async <T>(plural: string) => [
    ...(await look.list<T>(`/apis/rbac.authorization.k8s.io/v1/cluster${plural}`)),
    ...(await look.list<T>(`/apis/rbac.authorization.k8s.io/v1/${plural}`)),
  ];
  return resolve(await list<Role>('roles'), await list<RoleBinding>('rolebindings'));
}

function bindingsOf(bindings: Binding[], { name, groups }: User): Binding[] {
  const keys = [`User ${name}`, ...[...groups, 'system:authenticated'].map((group) => `Group ${group}`)];
  return bindings.filter(({ subjects }) => subjects.some((key) => keys.includes(key)));
}

const isAdded = ({ title }: Binding) => !defaults.some((each) => each.title === title);

const rulesIn = (grants: Grant[], namespace: string | undefined) =>
  grants.flatMap((grant) => (!grant.namespace || grant.namespace === namespace ? grant.rules : []));

/** A RoleBinding grants no URL and no cluster-scoped resource, except its own Namespace. */
function worksInNamespace({ apiGroups: [group] = [], resources: [resource] = [] }: api.PolicyRule): boolean {
  if (resource === undefined) return false;
  const [plural] = resource.split('/');
  return (
    plural === 'namespaces' ||
    !resources.some((each) => each.group === group && each.plural === plural && !each.namespaced)
  );
}

const maxListedPermissions = 3;

/** Lists the first few single-permission rules, as "get deployments.apps". */
function summarize(permissions: api.PolicyRule[]): string {
  const texts = permissions.map(
    ({ verbs, apiGroups: [group] = [], resources: types, resourceNames, nonResourceURLs }) => {
      const target = nonResourceURLs ?? (group ? `${types}.${group}` : types);
      return `${verbs} ${target}${resourceNames ? ` named ${resourceNames}` : ''}`.replace('* *.*', 'do everything');
    },
  );
  const listed = texts.slice(0, maxListedPermissions).join(', ');
  return texts.length > maxListedPermissions ? `${listed} and more` : listed;
}

export function grantsAtLeast(bindings: Binding[], user: User, { namespace, rules }: Grant): void {
  const missing = uncovered(rulesIn(bindingsOf(bindings, user), namespace), rules);
  must(
    missing.length === 0,
    `${user.name} cannot ${summarize(missing)} ${namespace ? `in ${namespace}` : 'cluster-wide'}.`,
  );
}

/** Asserts that the bindings give a user nothing but the `allowed` grants and what a new cluster gives them. */
export function grantsAtMost(bindings: Binding[], user: User, ...allowed: Grant[]): void {
  const expected = [...allowed, ...bindingsOf(defaults, user)];
  for (const { namespace, rules, title } of bindingsOf(bindings, user)) {
    const excess = uncovered(rulesIn(expected, namespace), rules).filter(
      (each) => !namespace || worksInNamespace(each),
    );
    must(excess.length === 0, `${user.name} can also ${summarize(excess)}, through the ${title}.`);
  }
}

/**
 * Asserts that a task's bindings grant nothing to other subjects than the user and `group`. They are those in its
 * namespace, those that are named after it or bind its ServiceAccounts, and those that were added for the user.
 */
export function grantsToNoOther(bindings: Binding[], ns: string, user: User, group?: string): void {
  const own = bindingsOf(bindings, user).filter(isAdded);
  const belongs = (each: Binding) =>
    own.includes(each) ||
    each.namespace === ns ||
    [each.name, each.role?.name].some((name) => name?.startsWith(ns)) ||
    each.subjects.some((key) => key.startsWith(`User ${accountUser(ns).name}`));
  for (const { title, subjects, rules, role } of bindings.filter(belongs)) {
    const other = subjects.find((key) => key !== `User ${user.name}` && key !== `Group ${group}`);
    must(!other || rules.length === 0, `The ${title} grants permissions to the ${other}.`);
    // Only ClusterRoles can be aggregated.
    if (role?.namespace) continue;
    for (const target of ['view', 'edit', 'admin'])
      must(
        role?.labels?.[`rbac.authorization.k8s.io/aggregate-to-${target}`] !== 'true',
        `The ClusterRole ${role?.name} is aggregated into ${target}, whose users get its permissions too.`,
      );
  }
}

/** Asserts that a user has a grant and nothing else, through bindings whose only subject is `subject`. */
export function grantsExactly(bindings: Binding[], user: User, grant: Grant, subject = `User ${user.name}`): void {
  grantsAtMost(bindings, user, grant);
  grantsAtLeast(bindings, user, grant);
  for (const { title, subjects } of bindingsOf(bindings, user).filter(isAdded)) {
    const other = subjects.find((key) => key !== subject);
    must(!other, `The ${title} grants permissions to the ${other}.`);
  }
}

/** Asserts that the ClusterRoleBindings and ClusterRoles that were added for a user have a prefix. */
export function clusterNamesBeginWith(bindings: Binding[], user: User, prefix: string): void {
  for (const { name, namespace, title, role } of bindingsOf(bindings, user).filter(isAdded)) {
    must(namespace || name.startsWith(prefix), `The name of the ${title} does not begin with ${prefix}.`);
    if (!role || role.namespace || builtIn.clusterroles.some(({ metadata }) => metadata.name === role.name)) continue;
    must(role.name.startsWith(prefix), `The name of the ClusterRole ${role.name} does not begin with ${prefix}.`);
  }
}

/** The mounted volume with a ServiceAccount token, which is projected or in one of the `secrets`. */
export function tokenVolume({ spec }: api.Pod, secrets: api.Secret[]): api.Volume | undefined {
  const isToken = (name: string | undefined) =>
    secrets.some(({ metadata, type }) => metadata.name === name && type === 'kubernetes.io/service-account-token');
  const mounts = [...spec.containers, ...(spec.initContainers ?? [])].flatMap((each) => each.volumeMounts ?? []);
  return spec.volumes?.find(
    ({ name, secret, projected }) =>
      mounts.some((mount) => mount.name === name) &&
      (isToken(secret?.secretName) ||
        projected?.sources?.some((each) => each.serviceAccountToken || isToken(each.secret?.name))),
  );
}

export async function haveTokens(look: Look, pods: api.Pod[]): Promise<void> {
  const secrets = await all(look, 'Secret');
  for (const pod of pods) must(tokenVolume(pod, secrets), `The pod ${pod.metadata.name} has no API token mounted.`);
}

import { describe, expect, test } from 'vitest';
import {
  accountUser,
  allow,
  clusterNamesBeginWith,
  grantsAtLeast,
  grantsAtMost,
  grantsToNoOther,
  readBindings,
} from '../../../../lessons/_helpers/rbac.ts';
import type { PolicyRule, RbacV1Subject } from '../../../../src/kubernetes/api/generated/types.ts';
import { defaultRoles } from '../../../../src/kubernetes/apiserver/auth/default-roles.ts';

const user = accountUser('amber', 'app');
const account = { kind: 'ServiceAccount', name: 'app', namespace: 'amber' };
const group = (name: string) => ({ kind: 'Group', name });
const required = { namespace: 'amber', rules: allow(['get', 'list'], 'pods') };
const secrets = allow(['get'], 'secrets');
const url = (path: string) => [{ verbs: ['get'], nonResourceURLs: [path] }];

interface Added {
  rules?: PolicyRule[];
  namespace?: string;
  subjects?: RbacV1Subject[];
  name?: string;
  labels?: Record<string, string>;
}

/** A new cluster with one more ClusterRole and binding, which replace defaults of the same name. */
function clusterWith({ rules = required.rules, namespace, subjects = [account], name = 'amber-app', labels }: Added) {
  const objects: Record<string, object[]> = defaultRoles();
  objects['clusterroles']?.unshift({ metadata: { name, labels }, rules });
  objects[namespace ? 'rolebindings' : 'clusterrolebindings']?.unshift({
    metadata: { name, namespace },
    roleRef: { kind: 'ClusterRole', name },
    subjects,
  });
  return readBindings({ list: async <T>(path: string) => objects[path.split('/').at(-1)!] as T[] });
}

describe('grantsAtMost', () => {
  test.each<[string, Added, string]>([
    ['another namespace', { namespace: 'kube-system' }, 'RoleBinding amber-app in kube-system'],
    ['all namespaces', {}, 'get pods, list pods, through the ClusterRoleBinding'],
    ['the user name', { subjects: [{ kind: 'User', name: user.name }] }, 'get pods'],
    [
      'a subject without a namespace',
      { namespace: 'amber', rules: secrets, subjects: [{ kind: 'ServiceAccount', name: 'app' }] },
      'get secrets',
    ],
    ["the namespace's accounts", { subjects: [group('system:serviceaccounts:amber')] }, 'get pods'],
    ['all accounts', { subjects: [group('system:serviceaccounts')] }, 'get pods'],
    ['all users', { subjects: [group('system:authenticated')] }, 'get pods'],
    ['an edited default role', { name: 'system:basic-user', subjects: [] }, 'ClusterRoleBinding system:basic-user'],
    ['any verb', { namespace: 'amber', rules: allow(['*'], 'pods') }, '* pods'],
    ['any group', { namespace: 'amber', rules: allow(['get'], 'pods', '*') }, 'get pods.*'],
    ['a subresource', { namespace: 'amber', rules: allow(['get'], 'pods/log') }, 'get pods/log'],
    ['its own Namespace', { namespace: 'amber', rules: allow(['delete'], 'namespaces') }, 'delete namespaces'],
    ['one object', { rules: [{ ...secrets[0]!, resourceNames: ['db'] }] }, 'get secrets named db'],
    ['a URL', { rules: url('/metrics') }, 'get /metrics'],
  ])('finds a grant through %s', async (_, added, message) => {
    const bindings = await clusterWith(added);
    expect(() => grantsAtMost(bindings, user, required)).toThrow(message);
  });

  test.each<[string, Added]>([
    ['the required rules', required],
    ['what everyone may do', { rules: url('/apis/apps') }],
    ['rules without effect in a namespace', { namespace: 'amber', rules: [...url('*'), ...allow(['*'], 'nodes')] }],
    ["another namespace's account", { subjects: [{ ...account, namespace: 'birch' }] }],
  ])('accepts %s', async (_, added) => {
    const bindings = await clusterWith(added);
    expect(() => grantsAtMost(bindings, user, required)).not.toThrow();
  });
});

test.each<Added>([
  { namespace: 'birch' },
  { rules: allow(['get'], 'pods') },
  { rules: [{ ...required.rules[0]!, resourceNames: ['web'] }] },
  { subjects: [{ kind: 'User', name: 'app' }] },
])('grantsAtLeast rejects %j', async (added) => {
  const bindings = await clusterWith(added);
  expect(() => grantsAtLeast(bindings, user, required)).toThrow('list pods in amber');
});

test.each<[Added, string]>([
  [{ subjects: [account, { kind: 'User', name: 'jane' }] }, 'User jane'],
  [{ name: 'a', subjects: [{ ...account, name: 'default' }] }, 'amber:default'],
  [{ name: 'a', subjects: [group('system:authenticated')] }, 'Group system:authenticated'],
  [{ labels: { 'rbac.authorization.k8s.io/aggregate-to-view': 'true' } }, 'aggregated into view'],
])('grantsToNoOther rejects %j', async (added, message) => {
  const bindings = await clusterWith(added);
  expect(() => grantsToNoOther(bindings, 'amber', user)).toThrow(message);
});

test("another task's objects and the defaults are not judged", async () => {
  const bindings = await clusterWith({ name: 'reader', subjects: [group('birch-developers')] });
  expect(() => grantsToNoOther(bindings, 'amber', user)).not.toThrow();
  expect(() => clusterNamesBeginWith(bindings, user, 'amber')).not.toThrow();
});

// Generators of `kubectl create` for roles, bindings, quotas, PodDisruptionBudgets, PriorityClasses and tokens.

import { CliError, PlainError } from '../../../base/command/errors.ts';
import { array, bool, duration, type FlagSpec, int, strings, text } from '../../../base/command/flags.ts';
import type { Json } from '../../../base/env/env.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import { apiPath } from '../../../kubernetes/api/paths.ts';
import type { Command, CommandContext } from '../cli/command.ts';
import { asJson, at, type KubeObject } from '../object.ts';
import { machineFormat, outputOf, printFlags, withoutManagedFields } from '../print/printer.ts';
import { amountsOf } from '../resource/amounts.ts';
import { parseLabelSelector } from '../resource/label-text.ts';
import type { Generator } from './create.ts';

const rbac = 'rbac.authorization.k8s.io';
const ruleFlags: FlagSpec[] = [
  strings('verb', 'Verb that applies to the resources contained in the rule'),
  strings('resource', 'Resource that the rule applies to'),
  array('resource-name', 'Resource in the white list that the rule applies to, repeat this flag for multiple items'),
];

export const standardVerbs = [
  'get',
  'list',
  'watch',
  'create',
  'update',
  'patch',
  'delete',
  'deletecollection',
  'use',
  'bind',
  'impersonate',
  'escalate',
  '*',
  'proxy',
  'approve',
  'sign',
];

/** The rules of --verb, --resource, --resource-name: one per API group. */
async function rules({ kube, flags }: CommandContext): Promise<Json[]> {
  let verbs = [...new Set(flags.list('verb'))];
  if (verbs.includes('*')) verbs = ['*'];
  for (const verb of verbs)
    if (!standardVerbs.includes(verb)) kube.err(`Warning: '${verb}' is not a standard resource verb\n`);
  const names = flags.list('resource-name');
  const byGroup = new Map<string, string[]>();
  const wanted = flags.list('resource');
  if (wanted.includes('*'))
    kube.io.hint?.("`--resource='*'` covers only the core API group. For all groups, use `--resource='*.*'`.");
  for (const each of wanted.includes('*') ? ['*'] : wanted) {
    const [full, ...sub] = each.split('/') as [string, ...string[]];
    // For a wildcard, such as "*.apps", the group is taken as written.
    let name = '*';
    let group = full.slice('*.'.length);
    if (full.split('.')[0] !== '*') {
      const resource = await kube.discovery.find(full).catch((error: unknown) => {
        throw new PlainError(messageOf(error));
      });
      group = resource.group;
      name = resource.name;
    }
    byGroup.set(group, [...(byGroup.get(group) ?? []), sub.length > 0 ? `${name}/${sub.join('/')}` : name]);
  }
  return [...byGroup]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([group, resources]) => ({
      apiGroups: [group],
      ...(names.length > 0 ? { resourceNames: names } : {}),
      resources: [...new Set(resources)],
      verbs,
    }));
}

const role: Generator = {
  use: 'role NAME --verb=verb --resource=resource.group/subresource [--resource-name=resourcename] [--dry-run=server|client|none]',
  short: 'Create a role with single rule',
  namespaced: true,
  flags: ruleFlags,
  async make(context, name) {
    const { flags } = context;
    if (flags.list('verb').length === 0) throw new CliError('at least one verb must be specified');
    if (flags.list('resource').length === 0) throw new CliError('at least one resource must be specified');
    return { apiVersion: `${rbac}/v1`, kind: 'Role', metadata: { name }, rules: await rules(context) };
  },
};

const clusterRole: Generator = {
  use: 'clusterrole NAME --verb=verb --resource=resource.group [--resource-name=resourcename] [--dry-run=server|client|none]',
  short: 'Create a cluster role',
  namespaced: false,
  flags: [
    ...ruleFlags,
    strings('non-resource-url', 'A partial url that user should have access to.'),
    strings('aggregation-rule', 'An aggregation label selector for combining ClusterRoles.'),
  ],
  async make(context, name) {
    const { flags } = context;
    const urls = flags.list('non-resource-url');
    const aggregation = flags.list('aggregation-rule');
    if (aggregation.length > 0) {
      const malformed = aggregation.find((each) => !each.includes('='));
      if (malformed !== undefined)
        throw new CliError(
          `invalid argument ${JSON.stringify(malformed)} for "--aggregation-rule" flag: malformed pair, expect string=string`,
        );
      const matchLabels = Object.fromEntries(
        aggregation.map((each) => [each.slice(0, each.indexOf('=')), each.slice(each.indexOf('=') + 1)]),
      );
      return {
        apiVersion: `${rbac}/v1`,
        kind: 'ClusterRole',
        metadata: { name },
        aggregationRule: { clusterRoleSelectors: [{ matchLabels }] },
        rules: null,
      };
    }
    if (flags.list('verb').length === 0) throw new CliError('at least one verb must be specified');
    if (flags.list('resource').length === 0 && urls.length === 0)
      throw new CliError('one of resource or nonResourceURL must be specified');
    const list = await rules(context);
    if (urls.length > 0) list.push({ nonResourceURLs: urls, verbs: [...new Set(flags.list('verb'))] });
    return { apiVersion: `${rbac}/v1`, kind: 'ClusterRole', metadata: { name }, rules: list };
  },
};

const subjectFlags: FlagSpec[] = [
  array('user', 'Usernames to bind to the role.'),
  array('group', 'Groups to bind to the role.'),
  array('serviceaccount', 'Service accounts to bind to the role, in the format <namespace>:<name>'),
];

function subjects({ flags }: CommandContext): Json[] {
  const accounts = flags.list('serviceaccount').map((each) => {
    const [namespace, name] = each.split(':');
    if (!namespace || !name) throw new CliError('serviceaccount must be <namespace>:<name>');
    return { kind: 'ServiceAccount', name, namespace };
  });
  return [
    ...flags.list('user').map((name) => ({ apiGroup: rbac, kind: 'User', name })),
    ...flags.list('group').map((name) => ({ apiGroup: rbac, kind: 'Group', name })),
    ...accounts,
  ];
}

const roleBinding: Generator = {
  use: 'rolebinding NAME --clusterrole=NAME|--role=NAME [--user=username] [--group=groupname] [--serviceaccount=namespace:serviceaccountname] [--dry-run=server|client|none]',
  short: 'Create a role binding for a particular role or cluster role',
  namespaced: true,
  flags: [
    text('clusterrole', 'ClusterRole this RoleBinding should reference'),
    text('role', 'Role this RoleBinding should reference'),
    ...subjectFlags,
  ],
  make(context, name) {
    const clusterRoleName = context.flags.string('clusterrole');
    const roleName = context.flags.string('role');
    if ((clusterRoleName === '') === (roleName === ''))
      throw new CliError('exactly one of clusterrole or role must be specified');
    const list = subjects(context);
    return {
      apiVersion: `${rbac}/v1`,
      kind: 'RoleBinding',
      metadata: { name },
      roleRef: { apiGroup: rbac, kind: clusterRoleName ? 'ClusterRole' : 'Role', name: clusterRoleName || roleName },
      ...(list.length > 0 ? { subjects: list } : {}),
    };
  },
};

const clusterRoleBinding: Generator = {
  use: 'clusterrolebinding NAME --clusterrole=NAME [--user=username] [--group=groupname] [--serviceaccount=namespace:serviceaccountname] [--dry-run=server|client|none]',
  short: 'Create a cluster role binding for a particular cluster role',
  namespaced: false,
  flags: [
    text('clusterrole', 'ClusterRole this ClusterRoleBinding should reference', { required: true }),
    ...subjectFlags,
  ],
  make(context, name) {
    const list = subjects(context);
    return {
      apiVersion: `${rbac}/v1`,
      kind: 'ClusterRoleBinding',
      metadata: { name },
      roleRef: { apiGroup: rbac, kind: 'ClusterRole', name: context.flags.string('clusterrole') },
      ...(list.length > 0 ? { subjects: list } : {}),
    };
  },
};

const quota: Generator = {
  use: 'quota NAME [--hard=key1=value1,key2=value2] [--scopes=Scope1,Scope2] [--dry-run=server|client|none]',
  aliases: ['resourcequota'],
  short: 'Create a quota with the specified name',
  namespaced: true,
  flags: [
    text('hard', 'A comma-delimited set of resource=quantity pairs that define a hard limit.'),
    text('scopes', 'A comma-delimited set of quota scopes that must all match each object tracked by the quota.'),
  ],
  make({ flags }, name) {
    const hard = Object.fromEntries(amountsOf(flags.string('hard')));
    const scopes = flags
      .string('scopes')
      .split(',')
      .filter((each) => each !== '');
    return {
      apiVersion: 'v1',
      kind: 'ResourceQuota',
      metadata: { name },
      spec: { ...(Object.keys(hard).length > 0 ? { hard } : {}), ...(scopes.length > 0 ? { scopes } : {}) },
      status: {},
    };
  },
};

const intOrText = (value: string): Json => (/^\d+$/.test(value) ? Number(value) : value);

const budget: Generator = {
  use: 'poddisruptionbudget NAME --selector=SELECTOR --min-available=N [--dry-run=server|client|none]',
  aliases: ['pdb'],
  short: 'Create a pod disruption budget with the specified name',
  namespaced: true,
  flags: [
    text('min-available', 'The minimum number or percentage of available pods this budget requires.'),
    text('max-unavailable', 'The maximum number or percentage of unavailable pods this budget requires.'),
    text('selector', 'A label selector to use for this budget.'),
  ],
  make({ flags }, name) {
    const selector = flags.string('selector');
    if (!selector) throw new CliError('a selector must be specified');
    const min = flags.string('min-available');
    const max = flags.string('max-unavailable');
    if (!min && !max) throw new CliError('one of min-available or max-unavailable must be specified');
    if (min && max) throw new CliError('min-available and max-unavailable cannot be both specified');
    return {
      apiVersion: 'policy/v1',
      kind: 'PodDisruptionBudget',
      metadata: { name },
      spec: {
        ...(min ? { minAvailable: intOrText(min) } : { maxUnavailable: intOrText(max) }),
        selector: asJson(parseLabelSelector(selector)),
      },
      status: { currentHealthy: 0, desiredHealthy: 0, disruptionsAllowed: 0, expectedPods: 0 },
    };
  },
};

const priorityClass: Generator = {
  use: 'priorityclass NAME --value=VALUE --global-default=BOOL [--dry-run=server|client|none]',
  aliases: ['pc'],
  short: 'Create a priority class with the specified name',
  namespaced: false,
  flags: [
    int('value', 'the value of this priority class.'),
    bool(
      'global-default',
      'global-default specifies whether this PriorityClass should be considered as the default priority.',
    ),
    text(
      'description',
      'description is an arbitrary string that usually provides guidelines on when this priority class should be used.',
    ),
    text('preemption-policy', 'preemption-policy is the policy for preempting pods with lower priority.', {
      default: 'PreemptLowerPriority',
    }),
  ],
  make: ({ flags }, name) => ({
    apiVersion: 'scheduling.k8s.io/v1',
    kind: 'PriorityClass',
    metadata: { name },
    value: flags.int('value'),
    ...(flags.bool('global-default') ? { globalDefault: true } : {}),
    ...(flags.string('description') ? { description: flags.string('description') } : {}),
    preemptionPolicy: flags.string('preemption-policy'),
  }),
};

export const policyGenerators: Generator[] = [
  clusterRole,
  clusterRoleBinding,
  budget,
  priorityClass,
  quota,
  role,
  roleBinding,
];

/** kubectl create token: requests and prints a ServiceAccount token. */
export const token: Command = {
  use: 'token SERVICE_ACCOUNT_NAME',
  short: 'Request a service account token',
  flags: [
    ...printFlags,
    array('audience', 'Audience of the requested token.'),
    duration('duration', 'Requested lifetime of the issued token.'),
    text('bound-object-kind', 'Kind of an object to bind the token to.'),
    text('bound-object-name', 'Name of an object to bind the token to.'),
    text('bound-object-uid', 'UID of an object to bind the token to.'),
  ],
  async run({ kube, flags, args, usage }) {
    if (args.length !== 1) throw usage(`exactly one NAME is required, got ${args.length}`);
    const lifetime = flags.duration('duration');
    if (lifetime < 0) throw new CliError('--duration must be greater than or equal to 0');
    const audiences = flags.list('audience');
    const kind = flags.string('bound-object-kind');
    if (kind && !['Node', 'Pod', 'Secret'].includes(kind))
      throw new CliError('supported --bound-object-kind values are Node, Pod, Secret');
    const bound = kind
      ? {
          boundObjectRef: {
            kind,
            apiVersion: 'v1',
            name: flags.string('bound-object-name'),
            ...(flags.string('bound-object-uid') ? { uid: flags.string('bound-object-uid') } : {}),
          },
        }
      : {};
    const body = {
      apiVersion: 'authentication.k8s.io/v1',
      kind: 'TokenRequest',
      metadata: {},
      spec: {
        ...(audiences.length > 0 ? { audiences } : {}),
        ...(lifetime > 0 ? { expirationSeconds: Math.round(lifetime / 1000) } : {}),
        ...bound,
      },
    };
    const account = await kube.client
      .json<KubeObject>(apiPath`/api/v1/namespaces/${kube.namespace}/serviceaccounts/${args[0]}/token`, {
        method: 'POST',
        body,
      })
      .catch((error: unknown) => {
        throw new CliError(`failed to create token: ${messageOf(error)}`);
      });
    if (outputOf(flags).format !== '') {
      kube.out((await machineFormat(kube, flags))!(asJson(withoutManagedFields(account, flags))));
      return 0;
    }
    kube.out(`${String(at(account, 'status', 'token') ?? '')}\n`);
    return 0;
  },
};

// The default FlowSchemas and PriorityLevelConfigurations (apiserver/pkg/apis/flowcontrol/bootstrap).

import type {
  FlowcontrolV1Subject,
  FlowSchema,
  FlowSchemaSpec,
  PriorityLevelConfiguration,
  PriorityLevelConfigurationSpec,
  ResourcePolicyRule,
} from '../../api/generated/types.ts';

const apiVersion = 'flowcontrol.apiserver.k8s.io/v1';
/** The server resets the spec of objects with this annotation to its defaults. */
export const autoUpdate = 'apf.kubernetes.io/autoupdate-spec';
const annotations = { [autoUpdate]: 'true' };

function level(name: string, spec: PriorityLevelConfigurationSpec): PriorityLevelConfiguration {
  return { apiVersion, kind: 'PriorityLevelConfiguration', metadata: { name, annotations }, spec };
}

interface Limits {
  nominalConcurrencyShares: number;
  lendablePercent: number;
  queues?: number;
  handSize?: number;
}

/** A Limited priority level. Without queues, its limitResponse is Reject. */
function limited(
  name: string,
  { nominalConcurrencyShares, lendablePercent, queues, handSize = 6 }: Limits,
): PriorityLevelConfiguration {
  const limitResponse =
    queues === undefined ? { type: 'Reject' } : { type: 'Queue', queuing: { queues, handSize, queueLengthLimit: 50 } };
  return level(name, { type: 'Limited', limited: { nominalConcurrencyShares, lendablePercent, limitResponse } });
}

export const priorityLevels: readonly PriorityLevelConfiguration[] = [
  level('exempt', { type: 'Exempt', exempt: { nominalConcurrencyShares: 0, lendablePercent: 0 } }),
  limited('catch-all', { nominalConcurrencyShares: 5, lendablePercent: 0 }),
  limited('system', { nominalConcurrencyShares: 30, lendablePercent: 33, queues: 64 }),
  limited('node-high', { nominalConcurrencyShares: 40, lendablePercent: 25, queues: 64 }),
  limited('leader-election', { nominalConcurrencyShares: 10, lendablePercent: 0, queues: 16, handSize: 4 }),
  limited('workload-high', { nominalConcurrencyShares: 40, lendablePercent: 50, queues: 128 }),
  limited('workload-low', { nominalConcurrencyShares: 100, lendablePercent: 90, queues: 128 }),
  limited('global-default', { nominalConcurrencyShares: 20, lendablePercent: 50, queues: 128 }),
];

const groups = (...names: string[]): FlowcontrolV1Subject[] =>
  names.map((name) => ({ kind: 'Group', group: { name } }));
const users = (...names: string[]): FlowcontrolV1Subject[] => names.map((name) => ({ kind: 'User', user: { name } }));
const everyone = groups('system:unauthenticated', 'system:authenticated');
const nodes = groups('system:nodes');
const systemAccounts: FlowcontrolV1Subject[] = [
  { kind: 'ServiceAccount', serviceAccount: { name: '*', namespace: 'kube-system' } },
];

const resources = (
  verbs: string[],
  group: string,
  names: string[],
  { clusterScope = false } = {},
): ResourcePolicyRule => ({
  verbs,
  apiGroups: [group],
  resources: names,
  namespaces: ['*'],
  ...(clusterScope && { clusterScope }),
});
const everything = {
  resourceRules: [resources(['*'], '*', ['*'], { clusterScope: true })],
  nonResourceRules: [{ verbs: ['*'], nonResourceURLs: ['*'] }],
};

function schema(
  name: string,
  priorityLevel: string,
  matchingPrecedence: number,
  distinguishedBy: 'ByUser' | 'ByNamespace' | undefined,
  rule: NonNullable<FlowSchemaSpec['rules']>[number],
): FlowSchema {
  const spec: FlowSchemaSpec = {
    priorityLevelConfiguration: { name: priorityLevel },
    matchingPrecedence,
    ...(distinguishedBy && { distinguisherMethod: { type: distinguishedBy } }),
    rules: [rule],
  };
  return { apiVersion, kind: 'FlowSchema', metadata: { name, annotations }, spec };
}

const leases = 'coordination.k8s.io';

export const flowSchemas: readonly FlowSchema[] = [
  schema('exempt', 'exempt', 1, undefined, { subjects: groups('system:masters'), ...everything }),
  schema('probes', 'exempt', 2, undefined, {
    subjects: everyone,
    nonResourceRules: [{ verbs: ['get'], nonResourceURLs: ['/healthz', '/readyz', '/livez'] }],
  }),
  schema('system-leader-election', 'leader-election', 100, 'ByUser', {
    subjects: [...users('system:kube-controller-manager', 'system:kube-scheduler'), ...systemAccounts],
    resourceRules: [resources(['get', 'create', 'update'], leases, ['leases'])],
  }),
  schema('system-node-high', 'node-high', 400, 'ByUser', {
    subjects: nodes,
    resourceRules: [
      resources(['*'], '', ['nodes', 'nodes/status'], { clusterScope: true }),
      resources(['*'], leases, ['leases']),
    ],
  }),
  schema('system-nodes', 'system', 500, 'ByUser', { subjects: nodes, ...everything }),
  schema('kube-controller-manager', 'workload-high', 800, 'ByNamespace', {
    subjects: users('system:kube-controller-manager'),
    ...everything,
  }),
  schema('kube-scheduler', 'workload-high', 800, 'ByNamespace', {
    subjects: users('system:kube-scheduler'),
    ...everything,
  }),
  schema('kube-system-service-accounts', 'workload-high', 900, 'ByNamespace', {
    subjects: systemAccounts,
    ...everything,
  }),
  schema('service-accounts', 'workload-low', 9000, 'ByUser', {
    subjects: groups('system:serviceaccounts'),
    ...everything,
  }),
  schema('global-default', 'global-default', 9900, 'ByUser', { subjects: everyone, ...everything }),
  schema('catch-all', 'catch-all', 10_000, 'ByUser', { subjects: everyone, ...everything }),
];

/** These apply even when deleted, so administrators cannot be locked out. */
export const mandatory: ReadonlySet<string> = new Set(['exempt', 'catch-all']);

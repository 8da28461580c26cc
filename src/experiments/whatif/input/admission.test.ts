import { expect, test } from 'vitest';
import { addonLabel } from '../../../kubernetes/api/addon-state.ts';
import type { KubeObject } from '../../../tools/kubectl/object.ts';
import { findAccepted, parseAccept } from '../accept.ts';
import { rule, validatingPolicy, webhookConfiguration } from '../testing/admission.ts';
import { notModelledOf, scenarioOfFile } from '../testing/files.ts';
import { deployment, job, object, service } from '../testing/scenarios.ts';
import { planAdmission } from './admission.ts';

function plan(objects: KubeObject[], source: 'files' | 'cluster' = 'files') {
  return planAdmission({ source, objects, workloads: [deployment('web')], services: [service('web')] });
}

const optIn = { namespaceSelector: { matchLabels: { inject: 'yes' } } };
const optedIn = { ...object('v1', 'Namespace', 'default'), metadata: { name: 'default', labels: { inject: 'yes' } } };
const withParams = (kind: string, parameterNotFoundAction = 'Deny') =>
  validatingPolicy('params != null', {
    policy: { paramKind: { apiVersion: 'v1', kind } },
    binding: { paramRef: { name: 'limits', parameterNotFoundAction } },
  });
const apiService = (group: string) =>
  object('apiregistration.k8s.io/v1', 'APIService', `v1.${group}`, { spec: { group, version: 'v1', service: {} } });
const byUser = "request.userInfo.username == 'ci'";
const byPermission = "authorizer.requestResource.check('exempt').allowed()";

test.each<[string, KubeObject[], string[]]>([
  ['a webhook whose Service is elsewhere', [webhookConfiguration()], ['webhookServer!']],
  ['one with a URL', [webhookConfiguration({ clientConfig: { url: 'https://hook.invalid' } })], ['webhookServer!']],
  ['one for Ingresses', [webhookConfiguration({ rules: [rule('ingresses')] })], ['affectsNoRequest']],
  ['one for evictions', [webhookConfiguration({ rules: [rule('pods/eviction')] })], ['webhookServer!']],
  ['one for other namespaces', [webhookConfiguration(optIn)], ['affectsNoRequest']],
  ['one for this namespace', [webhookConfiguration(optIn), optedIn], ['webhookServer!']],
  [
    'a policy that only warns',
    validatingPolicy('false', { binding: { validationActions: ['Warn'] } }),
    ['affectsNoRequest'],
  ],
  ['one about users', validatingPolicy(byUser), ['policyIdentity!']],
  ['one about users and Secrets', validatingPolicy(byUser, { on: rule('secrets') }), ['affectsNoRequest']],
  ['one about kubelets', validatingPolicy("!('system:nodes' in request.userInfo.groups)"), []],
  ['one about permissions', validatingPolicy(byPermission), ['policyIdentity!']],
  ['one whose params are missing', withParams('ConfigMap'), ['policyParams!']],
  ['one whose params are optional', withParams('ConfigMap', 'Allow'), []],
  ['one whose params are Secrets', [...withParams('Secret'), object('v1', 'Secret', 'limits')], ['policyParams!']],
  ['an APIService for metrics', [apiService('metrics.k8s.io')], ['affectsNoRequest']],
  ['an APIService for workloads', [apiService('apps')], ['apiExtension!']],
])('from files: %s', (_, objects, reasons) => {
  expect(notModelledOf(plan(objects)).map((line) => line.split(' ')[1])).toEqual(reasons);
});

test("a cluster's users and ConfigMaps are known, but not its permissions", () => {
  expect(plan(validatingPolicy(byUser), 'cluster').notModelled).toEqual([]);
  expect(plan(withParams('ConfigMap'), 'cluster').notModelled).toEqual([]);
  expect(plan(validatingPolicy(byPermission), 'cluster').notModelled).toMatchObject([{ blocksVerdict: true }]);
});

test("an add-on's webhook is an assumption if it matches, and is not mentioned otherwise", () => {
  const injector = { ...webhookConfiguration(optIn), metadata: { name: 'hook', labels: { [addonLabel]: 'istio' } } };
  const expected = { objects: [], notModelled: [], assumptions: [{ type: 'addonWebhook' }] };
  expect(plan([injector, optedIn], 'cluster')).toMatchObject(expected);
  expect(plan([injector, object('v1', 'Namespace', 'default')], 'cluster').assumptions).toEqual([]);
});

test.each(['Mutating', 'Validating'] as const)(
  'a %s webhook that fails open is an assumption if it matches',
  (type) => {
    const failingOpen = (rules: object[]) => plan([webhookConfiguration({ failurePolicy: 'Ignore', rules }, type)]);
    expect(failingOpen([rule('pods')])).toMatchObject({ notModelled: [], assumptions: [{ type: 'webhookFailsOpen' }] });
    expect(failingOpen([rule('ingresses')]).assumptions).toEqual([]);
  },
);

test('a namespace whose labels would decide is an assumption', () => {
  expect(plan([webhookConfiguration(optIn)]).assumptions).toEqual([
    { object: { kind: 'Namespace', name: 'default' }, type: 'namespaceWithoutLabels' },
  ]);
});

test.each<[string, KubeObject[]]>([
  ['ValidatingWebhookConfiguration/hook', [webhookConfiguration()]],
  ['validatingadmissionpolicy/rules', validatingPolicy(byUser)],
])('--accept=%s covers all that blocks the verdict', async (flag, objects) => {
  const scenario = await scenarioOfFile([deployment('web'), ...objects]);
  expect(scenario.notModelled).toMatchObject([{ blocksVerdict: true }]);
  expect(findAccepted([parseAccept(flag)], scenario)).toEqual([scenario.notModelled[0]!.object]);
});

test('a scenario has no value of a Secret that a workload, a Job and a policy use', async () => {
  const secret = object('v1', 'Secret', 'limits', {
    stringData: { url: 'hunter2:80' },
    data: { key: btoa('hunter2') },
  });
  secret.metadata.annotations = { copy: 'hunter2' };
  const container = { envFrom: [{ secretRef: { name: 'limits' } }] };
  const users = [deployment('web', { container }), service('web'), job('seed', { container }), ...withParams('Secret')];
  const text = JSON.stringify(await scenarioOfFile([secret, ...users]));
  expect(text).toContain('"kind":"Secret"');
  expect(text).not.toMatch(new RegExp(`hunter2|${btoa('hunter2')}`));
});

// Objects that earlier releases stored, and that validation refuses now.

import { expect, test } from 'vitest';
import { restoreHeader } from '../../kubernetes/api/endpoints/restore.ts';
import { open } from './testing/sharer.ts';

const mixedSelector = `{cel: {expression: "device.driver in [dyn(1), 'gpu.example.com']"}}`;
const objects = {
  'runtimeclass/twice': `apiVersion: node.k8s.io/v1
kind: RuntimeClass
metadata: {name: twice, finalizers: [example.com/hold]}
handler: runc
scheduling: {tolerations: [{key: a, operator: Exists}, {key: a, operator: Exists}]}`,
  'validatingadmissionpolicy/names': `apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: names, finalizers: [example.com/hold]}
spec:
  matchConstraints: {resourceRules: [{apiGroups: [''], apiVersions: [v1], operations: [CREATE], resources: [secrets]}]}
  validations: [{expression: "object.metadata.name in [object.metadata.namespace, 'good']"}]`,
  'resourceclaimtemplate/gpu': `apiVersion: resource.k8s.io/v1
kind: ResourceClaimTemplate
metadata: {name: gpu, finalizers: [example.com/hold]}
spec: {spec: {devices: {requests: [{name: a, exactly: {deviceClassName: gpu, selectors: [${mixedSelector}]}}]}}}`,
  'deviceclass/gpu': `apiVersion: resource.k8s.io/v1
kind: DeviceClass
metadata: {name: gpu, finalizers: [example.com/hold]}
spec: {selectors: [${mixedSelector}]}`,
  'crd/bolts.example.com': `apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: bolts.example.com, finalizers: [example.com/hold]}
spec:
  group: example.com
  scope: Cluster
  names: {plural: bolts, kind: Bolt}
  versions:
  - name: v1
    served: true
    storage: true
    schema: {openAPIV3Schema: {type: object, x-kubernetes-validations: [{rule: "'a' in [dyn(1), 'a']"}]}}`,
};
const bolts = { name: 'bolts.example.com' };
const crd = { group: 'example.com', scope: 'Cluster', names: { plural: 'bolts', kind: 'Bolt' } };
const users = `apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: names}
spec: {policyName: names, validationActions: [Deny]}
---
apiVersion: resource.k8s.io/v1
kind: ResourceSlice
metadata: {name: gpus}
spec: {driver: gpu.example.com, allNodes: true, pool: {name: a, generation: 1, resourceSliceCount: 1}, devices: [{name: a}]}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      runtimeClassName: twice
      resourceClaims: [{name: gpu, resourceClaimTemplateName: gpu}]
      containers: [{name: web, image: nginx}]`;

test('they are refused as new objects, but open from a link, run, and can be changed and deleted', async () => {
  const { kubectl, follow, type } = await open(1);
  for (const manifest of Object.values(objects))
    await expect(kubectl('create -f a.yaml', manifest)).rejects.toThrow(/Duplicate value|expected type 'dyn'/);

  await follow({ manifests: [...Object.values(objects), users].join('\n---\n'), faults: { killed: [], cuts: [] } });
  await type('create secret generic good');
  await expect(kubectl('create secret generic bad')).rejects.toThrow('failed expression');
  expect(await kubectl('rollout status deployment/web')).toContain('successfully rolled out');

  const third = '[{"op": "copy", "from": "/scheduling/tolerations/0", "path": "/scheduling/tolerations/-"}]';
  await expect(kubectl(`patch runtimeclass twice --type=json -p '${third}'`)).rejects.toThrow('tolerations[2]');
  for (const name of Object.keys(objects)) {
    await type(
      `label ${name} a=b`,
      `delete ${name} --cascade=foreground --wait=false`,
      `patch ${name} --type=json -p '[{"op": "remove", "path": "/metadata/finalizers/0"}]'`,
    );
    expect(await kubectl(`get ${name} --ignore-not-found`)).toBe('');
  }
});

test('a link that edits such an expression updates the object in place', async () => {
  const { follow, kubectl } = await open(1);
  const manifests = objects['crd/bolts.example.com'];
  const actions = [
    { after: 0, ready: 0, apply: '{apiVersion: example.com/v1, kind: Bolt, metadata: {name: kept}}' },
    { after: 0, ready: 0, apply: manifests.replace('dyn(1)', 'dyn(2)') },
  ];
  await follow({ manifests, faults: { killed: [], cuts: [] }, actions });
  expect(await kubectl('get bolts -o name')).toContain('kept');
});

test.each([
  ['a CRD without versions', '/apis/apiextensions.k8s.io/v1/customresourcedefinitions', { metadata: bolts, spec: crd }],
  ['a policy without a spec', '/apis/admissionregistration.k8s.io/v1/validatingadmissionpolicies', { metadata: bolts }],
  ['an invalid name', '/apis/node.k8s.io/v1/runtimeclasses', { metadata: { name: 'A' }, handler: 'runc' }],
  ['an invalid pod', '/api/v1/namespaces/kube-system/pods', { metadata: { name: 'a' }, spec: { containers: [] } }],
])('a link cannot store %s', async (_, path, object) => {
  const { cluster, simulation } = await open(1);
  const headers = { [restoreHeader]: 'true', 'content-type': 'application/json' };
  const response = cluster.fetch(path, { method: 'POST', headers, body: JSON.stringify(object) });
  expect((await simulation.finish(response)).status).toBe(422);
});

// Field selectors that differ from a field's path. test/conformance/apiserver/field-selectors.test.ts covers all kinds.

import { beforeAll, expect, test } from 'vitest';
import { type Harness, startHarness } from './testing/harness.ts';

const core = '/api/v1/namespaces/default/events';
const events = '/apis/events.k8s.io/v1/namespaces/default/events';
const pods = '/api/v1/namespaces/default/pods';
let api: Harness;

beforeAll(async () => {
  api = await startHarness();
  const about = (name: string) => ({ kind: 'Pod', namespace: 'default', name });
  await api.call('POST', core, {
    metadata: { name: 'old' },
    involvedObject: about('a'),
    source: { component: 'kubelet' },
  });
  await api.call('POST', events, {
    metadata: { name: 'new' },
    regarding: about('b'),
    eventTime: '2026-01-02T03:04:05.000000Z',
    reportingController: 'operator',
    reportingInstance: 'operator-1',
    action: 'Pull',
    reason: 'Pulled',
    type: 'Normal',
  });
  const spec = { nodeName: 'node-1', containers: [{ name: 'main', image: 'busybox' }] };
  await api.call('POST', pods, { metadata: { name: 'web' }, spec });
});

test.each([
  [events, 'reportingController=operator', 'new'],
  [events, 'reportingController!=operator', 'old'],
  [events, 'regarding.name=a,regarding.kind=Pod', 'old'],
  [core, 'involvedObject.name=b', 'new'],
  [core, 'source=kubelet', 'old'],
  [core, 'source=operator', 'new'],
  [pods, 'spec.host=node-1,spec.hostNetwork=false,status.podIPs=', 'web'],
])('%s?fieldSelector=%s selects %s', async (path, selector, name) => {
  const { body } = await api.call('GET', `${path}?fieldSelector=${selector}`);
  expect(body.items).toMatchObject([{ metadata: { name } }]);
});

test.each([
  [events, 'source=a', 'field label not supported: source'],
  [pods, 'constructor=a', 'field label not supported: constructor'],
  ['/api/v1/nodes', 'metadata.namespace=', 'field label not supported: metadata.namespace'],
  [
    '/apis/apps/v1/replicasets',
    'status.replicas=0',
    '"status.replicas" is not a known field selector: only "metadata.name", "metadata.namespace"',
  ],
  ['/apis/batch/v1/jobs', 'a=b', 'field label "a" not supported for Job'],
])('%s?fieldSelector=%s is rejected', async (path, selector, message) => {
  expect((await api.call('GET', `${path}?fieldSelector=${selector}`)).body).toMatchObject({ code: 400, message });
});

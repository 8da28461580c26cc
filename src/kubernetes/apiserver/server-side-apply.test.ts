// Merging, pruning and ownership as kube-apiserver does them.

import { afterEach, beforeEach, expect, test } from 'vitest';
import { patchTypes } from '../api/patch/index.ts';
import { type Answer, type Harness, startHarness } from './testing/harness.ts';

let harness: Harness;
beforeEach(async () => {
  harness = await startHarness();
});
afterEach(() => harness.server.stop());

const url = '/apis/apps/v1/namespaces/default/deployments/web';
const patch = (type: keyof typeof patchTypes, suffix: string, body: object) =>
  harness.call('PATCH', url + suffix, body, { 'content-type': patchTypes[type] });
const withContainers = (...containers: object[]) => ({ spec: { template: { spec: { containers } } } });
const deployment = (names: string[], spec = {}) => ({
  apiVersion: 'apps/v1',
  kind: 'Deployment',
  metadata: { name: 'web' },
  spec: {
    selector: { matchLabels: { app: 'web' } },
    template: {
      metadata: { labels: { app: 'web' } },
      spec: { containers: names.map((name) => ({ name, image: 'nginx' })) },
    },
    ...spec,
  },
});
const apply = (body: object, manager = 'one') => patch('apply', `?fieldManager=${manager}`, body);
const namesOf = ({ body }: Answer) => body.spec.template.spec.containers.map(({ name }: { name: string }) => name);
const managersOf = ({ body }: Answer) => body.metadata.managedFields.map(({ manager }: { manager: string }) => manager);

test("list items take the configuration's order, and another manager's keep their place", async () => {
  await apply(deployment(['proxy']), 'two');
  await apply(deployment(['a', 'b']));
  expect(namesOf(await apply(deployment(['new', 'a', 'b'])))).toEqual(['proxy', 'new', 'a', 'b']);
  expect(namesOf(await apply(deployment(['b', 'a'])))).toEqual(['proxy', 'b', 'a']);
});

test('a container is removed although another manager has set its image', async () => {
  await apply(deployment(['a', 'b']));
  await patch('strategic', '?fieldManager=kubectl-set', withContainers({ name: 'b', image: 'httpd' }));
  const applied = await apply(deployment(['a']));
  expect([namesOf(applied), managersOf(applied)]).toEqual([['a'], ['one']]);
});

test('null and an empty list delete nothing of other managers', async () => {
  await apply(deployment(['a']));
  expect(managersOf(await apply({ ...deployment([]), ...withContainers() }, 'two'))).toEqual(['one']);
  expect(namesOf(await apply({ ...deployment([]), spec: null }, 'two'))).toEqual(['a']);
});

test("null removes the manager's own field", async () => {
  const withLifecycle = (lifecycle: object | null) => ({
    ...deployment([]),
    ...withContainers({ name: 'a', lifecycle }),
  });
  await apply(deployment(['a']));
  expect((await apply(withLifecycle({ preStop: { sleep: { seconds: 1 } } }), 'two')).code).toBe(200);
  const { body } = await apply(withLifecycle(null), 'two');
  expect(body.spec.template.spec.containers[0]).not.toHaveProperty('lifecycle');
});

test('a list with a repeated key is still merged', async () => {
  await apply(deployment(['a']));
  const env = [
    { name: 'A', value: '1' },
    { name: 'A', value: '2' },
  ];
  await patch('strategic', '', withContainers({ name: 'a', env }));
  const { body } = await apply({ ...deployment([]), ...withContainers({ name: 'a', env: [{ name: 'B' }] }) }, 'two');
  expect(body.spec.template.spec.containers[0].env).toEqual([...env, { name: 'B' }]);
});

test('fields that an endpoint ignores keep their owners', async () => {
  await apply(deployment(['a']));
  const { body } = await patch('merge', '/status?fieldManager=controller', { status: { replicas: 1 } });
  await patch('merge', '', { status: null });
  const after = await patch('merge', '/status', { metadata: { labels: { a: 'b' } }, spec: { template: null } });
  expect(after.body).toEqual(body);
});

test('a Scale can be applied, and conflicts with the owner of the replica count', async () => {
  await apply(deployment(['a'], { replicas: 2 }));
  const scale = { apiVersion: 'autoscaling/v1', kind: 'Scale', metadata: { name: 'web' }, spec: { replicas: 5 } };
  expect((await patch('apply', '/scale?fieldManager=two', scale)).code).toBe(409);
  expect((await patch('apply', '/scale?fieldManager=two&force=true', scale)).body.spec).toEqual({ replicas: 5 });
  expect((await apply(deployment(['a'], { replicas: 2 }))).body.message).toContain(
    'conflict with "two" with subresource "scale": .spec.replicas',
  );
});

test('after scaling to zero nobody owns the replica count', async () => {
  await apply(deployment(['a'], { replicas: 2 }));
  await patch('merge', '/scale', { spec: { replicas: 0 } });
  expect((await apply(deployment(['a'], { replicas: 2 }))).body.spec.replicas).toBe(2);
});

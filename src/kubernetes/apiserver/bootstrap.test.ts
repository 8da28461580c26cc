import { expect, test } from 'vitest';
import { seededRandom } from '../../base/env/random.ts';
import { defaultRoles } from './auth/default-roles.ts';
import type { KubeObject } from './object.ts';
import { startHarness } from './testing/harness.ts';

const rbac = '/apis/rbac.authorization.k8s.io/v1';
const withoutIdentity = ({ metadata: { uid: _uid, resourceVersion: _version, ...metadata }, ...rest }: KubeObject) => ({
  ...rest,
  metadata,
});

test('the default roles and bindings, which bypass validation, are stored as a create request would store them', async () => {
  const bootstrapped = await startHarness();
  const requested = await startHarness();
  for (const [resource, objects] of Object.entries(defaultRoles())) {
    for (const object of objects as KubeObject[]) {
      const { namespace, name } = object.metadata;
      const collection = namespace ? `${rbac}/namespaces/${namespace}/${resource}` : `${rbac}/${resource}`;
      await requested.call('DELETE', `${collection}/${name}`);
      const created = await requested.call('POST', `${collection}?fieldManager=kube-apiserver`, object);
      const stored = await bootstrapped.call('GET', `${collection}/${name}`);
      expect(withoutIdentity(stored.body)).toEqual(withoutIdentity(created.body));
    }
  }
});

test('each cluster gives its default roles their own UIDs', async () => {
  const uidIn = async (seed: number) => {
    const { call } = await startHarness({}, () => seededRandom(seed));
    return (await call('GET', `${rbac}/clusterroles/view`)).body.metadata.uid;
  };
  expect(await uidIn(1)).not.toBe(await uidIn(2));
});

import { beforeAll, expect, test } from 'vitest';
import { poll } from '../../../base/lib/testing/poll.ts';
import { type Harness, startHarness } from '../testing/harness.ts';

const core = '/api/v1/namespaces/default';
const caBundle = 'the certificate of the authority';

let api: Harness;
beforeAll(async () => {
  api = await startHarness({ caBundle });
  await api.call('POST', `${core}/serviceaccounts`, { metadata: { name: 'build-robot' } });
});

const secretOf = (name: string, account: string) => ({
  metadata: { name, annotations: { 'kubernetes.io/service-account.name': account } },
  type: 'kubernetes.io/service-account-token',
});
const read = (name: string) => api.call('GET', `${core}/secrets/${name}`);
const eventually = <T>(check: () => Promise<T>) => poll(check, { clock: api.simulation, timeout: 5000, interval: 100 });
/** Creates a token Secret and waits until the server populates or deletes it. */
async function settled(name: string, account: string) {
  expect((await api.call('POST', `${core}/secrets`, secretOf(name, account))).code).toBe(201);
  return eventually(async () => {
    const { code, body } = await read(name);
    if (code !== 404) expect(body.data?.token).toBeTruthy();
    return { code, body };
  });
}
const whoIs = async (token: string) =>
  (await api.call('POST', '/apis/authentication.k8s.io/v1/tokenreviews', { spec: { token } })).body.status;

test('a token Secret is populated with a token, the namespace and the CA certificate', async () => {
  const { body } = await settled('build-robot-secret', 'build-robot');
  expect(atob(body.data['ca.crt'])).toBe(caBundle);
  expect(atob(body.data.namespace)).toBe('default');
  const { uid } = (await api.call('GET', `${core}/serviceaccounts/build-robot`)).body.metadata;
  expect(body.metadata.annotations['kubernetes.io/service-account.uid']).toBe(uid);
  const token = atob(body.data.token);
  expect(await whoIs(token)).toEqual({
    authenticated: true,
    audiences: ['https://kubernetes.default.svc.cluster.local'],
    user: {
      username: 'system:serviceaccount:default:build-robot',
      uid,
      groups: ['system:serviceaccounts', 'system:serviceaccounts:default', 'system:authenticated'],
    },
  });
});

test('a removed key is restored without replacing the token', async () => {
  const { body } = await settled('kept', 'build-robot');
  const patch = { data: { 'ca.crt': null } };
  await api.call('PATCH', `${core}/secrets/kept`, patch, { 'content-type': 'application/merge-patch+json' });
  await eventually(async () => expect((await read('kept')).body.data).toEqual(body.data));
});

test('a token is invalid once its Secret is deleted or its signature is altered', async () => {
  const token = atob((await settled('short-lived', 'build-robot')).body.data.token);
  expect((await whoIs(token)).authenticated).toBe(true);
  await api.call('DELETE', `${core}/secrets/short-lived`);
  expect((await whoIs(token)).authenticated).toBeUndefined();
  expect((await whoIs(`${token.slice(0, -4)}AAAA`)).authenticated).toBeUndefined();
});

test('the token Secrets of missing and deleted service accounts are deleted', async () => {
  expect((await settled('orphan', 'nobody')).code).toBe(404);
  await api.call('POST', `${core}/serviceaccounts`, { metadata: { name: 'leaver' } });
  const token = atob((await settled('of-leaver', 'leaver')).body.data.token);
  await api.call('DELETE', `${core}/serviceaccounts/leaver`);
  expect((await whoIs(token)).authenticated).toBeUndefined();
  await eventually(async () => expect((await read('of-leaver')).code).toBe(404));
});

import { createHmac } from 'node:crypto';
import { expect, test } from 'vitest';
import { rfc3339 } from '../../../base/env/clock.ts';
import type { TokenReview } from '../../api/generated/types.ts';
import { configMaps, secrets } from '../../client/index.ts';
import { ControllerCluster } from '../testing/controller-cluster.ts';

const key = '0123456789abcdef';

async function start(fields: Record<string, string> = {}) {
  const controllers = ['bootstrap-signer-controller', 'token-cleaner-controller'];
  const cluster = await ControllerCluster.served({ controllers, pods: false });
  const stringData = {
    'token-id': 'abcdef',
    'token-secret': key,
    expiration: rfc3339(cluster.simulation.now() + 60_000),
    'usage-bootstrap-authentication': 'true',
    'usage-bootstrap-signing': 'true',
    ...fields,
  };
  const metadata = { namespace: 'kube-system', name: 'bootstrap-token-abcdef' };
  await cluster.do(cluster.client.create(secrets, { metadata, type: 'bootstrap.kubernetes.io/token', stringData }));
  const who = async () => {
    const body = { spec: { token: `abcdef.${key}` } };
    const review = cluster.client.request<TokenReview>('POST', '/apis/authentication.k8s.io/v1/tokenreviews', { body });
    return (await cluster.do(review)).status?.user;
  };
  return { cluster, who };
}

test('a token authenticates and signs cluster-info until it expires, then is deleted along with its signature', async () => {
  const { cluster, who } = await start({ 'auth-extra-groups': 'system:bootstrappers:workers' });
  const metadata = { namespace: 'kube-public', name: 'cluster-info' };
  await cluster.do(cluster.client.create(configMaps, { metadata, data: { kubeconfig: 'abc' } }));
  await cluster.run(20_000);
  expect(await who()).toMatchObject({
    username: 'system:bootstrap:abcdef',
    groups: ['system:bootstrappers', 'system:bootstrappers:workers', 'system:authenticated'],
  });
  const info = async () => (await cluster.get(configMaps, metadata.name, metadata.namespace)).data;
  const header = Buffer.from('{"alg":"HS256","kid":"abcdef"}').toString('base64url');
  const signature = createHmac('sha256', key).update(`${header}.YWJj`).digest('base64url');
  expect(await info()).toEqual({ kubeconfig: 'abc', 'jws-kubeconfig-abcdef': `${header}..${signature}` });
  await cluster.run(45_000);
  expect(await cluster.list(secrets)).toEqual([]);
  expect(await info()).toEqual({ kubeconfig: 'abc' });
});

test.each<Record<string, string>>([
  { 'token-secret': `${key}0` },
  { 'token-id': 'ghijkl' },
  { expiration: 'tomorrow' },
  { 'usage-bootstrap-authentication': 'yes' },
  { 'auth-extra-groups': 'system:masters' },
])('a token with %o does not authenticate', async (fields) => {
  expect((await (await start(fields)).who())?.username).toBeUndefined();
});

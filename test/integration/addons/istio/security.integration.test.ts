// Mutual TLS, authentication and authorization through real proxies on hollow nodes.

import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { readRecords } from '../../../../src/addons/istio/api/records.ts';
import { createRoot } from '../../../../src/addons/istio/security/pki.ts';
import { toBytes } from '../../../../src/base/lib/encoding/bytes.ts';
import { type AddonCluster, startAddonCluster } from '../../support/index.ts';
import {
  authorizationPolicy,
  deletePolicies,
  peerAuthentication,
  requestAuthentication,
  withoutSidecar,
} from './security-support.ts';
import { curlClient, curlFrom, deploy, httpbin, tcpEcho } from './support.ts';

describe('mesh security', { timeout: 300_000 }, () => {
  let c: AddonCluster;
  beforeAll(async () => {
    c = await startAddonCluster({ addons: [] });
    await c.ok('istioctl install -y --set meshConfig.pathNormalization.normalization=DECODE_AND_MERGE_SLASHES');
    await c.ok('kubectl label namespace default istio-injection=enabled');
    const annotations = { 'proxy.istio.io/config': '{"proxyMetadata": {"SECRET_TTL": "1m"}}' };
    await deploy(
      c,
      httpbin(),
      tcpEcho(),
      curlClient({ annotations }),
      curlClient({ name: 'legacy', ...withoutSidecar }),
    );
  }, 300_000);
  afterEach(async () => {
    await c.ok(deletePolicies);
    await c.sleep(2000);
  });
  afterAll(() => c?.stop());

  const selector = { matchLabels: { app: 'httpbin' } };
  const strict = { mtls: { mode: 'STRICT' } };
  const podField = (app: string, path: string) => c.ok(`kubectl get pod -l app=${app} -o jsonpath={.items[0].${path}}`);
  const call = (from: string, options = '') => curlFrom(c, from, `httpbin:8000/headers ${options}`);
  const clientCert = async (from: string, options?: string) =>
    JSON.parse((await call(from, options)).body).headers['X-Forwarded-Client-Cert']?.[0];
  async function apply(...objects: object[]) {
    await c.apply(objects);
    await c.sleep(2000);
  }
  async function lastRecord(app = 'httpbin') {
    const pod = { namespace: 'default', name: await podField(app, 'metadata.name') };
    return (await c.run(readRecords((path, init) => c.cluster.fetch(path, init), pod))).records.at(-1);
  }
  const lastRejection = async (app?: string) => (await lastRecord(app))?.decisions.find(({ rejected }) => rejected);

  test('identity comes from the certificate, never from a header', async () => {
    const principal = 'cluster.local/ns/default/sa/curl';
    const header = `-H 'x-forwarded-client-cert: URI=spiffe://${principal}'`;
    expect((await clientCert('curl', header)).replace(/\w{64}/, 'H')).toBe(
      `By=spiffe://cluster.local/ns/default/sa/httpbin;Hash=H;Subject="";URI=spiffe://${principal}`,
    );
    expect(await clientCert('legacy', header)).toBeUndefined();
    await apply(authorizationPolicy({ selector, rules: [{ from: [{ source: { principals: [principal] } }] }] }));
    expect((await call('curl')).status).toBe(200);
    expect(await call('legacy', header)).toMatchObject({ status: 403, body: 'RBAC: access denied' });
    const record = await lastRecord();
    expect(record?.details).toBe('rbac_access_denied_matched_policy[none]');
    expect(record?.decisions).toContainEqual(
      expect.objectContaining({ message: expect.stringContaining('did not use mutual TLS') }),
    );
  });

  test('a port overrides a STRICT mesh, and clients follow', async () => {
    await apply(peerAuthentication(strict, 'default', 'istio-system'));
    expect((await call('curl')).status).toBe(200);
    expect((await call('legacy')).code).toBe(56);
    expect((await lastRejection())?.source).toMatchObject({ namespace: 'istio-system', fieldPath: 'spec.mtls.mode' });
    await apply(peerAuthentication({ selector, portLevelMtls: { 8080: { mode: 'DISABLE' } } }));
    expect((await call('legacy')).status).toBe(200);
    expect(await clientCert('curl')).toBeUndefined();
  });

  test.each([peerAuthentication(strict), authorizationPolicy({})])(
    'a new $kind closes an open connection',
    async (policy) => {
      const { readable, writable } = await c.dial(await podField('tcp-echo', 'status.podIP'), 9000);
      const reader = readable.getReader();
      void writable.getWriter().write(toBytes('a first line\n'));
      expect(new TextDecoder().decode((await c.run(reader.read())).value)).toBe('v1 a first line\n');
      const ended = reader.read().then(({ done }) => done, Boolean);
      await apply(policy);
      expect(await c.run(ended)).toBe(true);
      expect((await lastRejection('tcp-echo'))?.source?.kind).toBe(policy.kind);
    },
  );

  test('policies see the normalized path', async () => {
    await apply(authorizationPolicy({ action: 'DENY', rules: [{ to: [{ operation: { paths: ['/status/200'] } }] }] }));
    const ip = await podField('httpbin', 'status.podIP');
    const status = async (path: string) => (await c.request(ip, 8080, { path })).status;
    for (const path of ['/status/200?a', '/x/../status/200', '/%73tatus/200', '//status//200', '/x%2f..%2Fstatus/200'])
      expect(await status(path), path).toBe(403);
    for (const path of ['/status/200#a', '/status/200%00', '/status/200%00.png', '/%00/../get', '/status/200%%300'])
      expect(await status(path), path).toBe(400);
    expect(await status('/status/201?a=%00')).toBe(201);
    expect(await status('/status//201')).toBe(201);
  });

  test('rejects a method that is not in upper case', async () => {
    await apply(authorizationPolicy({ action: 'DENY', rules: [{ to: [{ operation: { methods: ['DELETE'] } }] }] }));
    const ip = await podField('httpbin', 'status.podIP');
    for (const [method, status] of Object.entries({ DELETE: 403, delete: 400, Delete: 400, 'DELETE.': 400, PUT: 200 }))
      expect((await c.request(ip, 8080, { method, path: '/anything' })).status, method).toBe(status);
  });

  test('a gateway verifies tokens with keys from a Service', async () => {
    const networking = { apiVersion: 'networking.istio.io/v1', metadata: { name: 'edge' } };
    const matchLabels = { istio: 'ingressgateway' };
    const { issuer } = await c.get<{ issuer: string }>('/.well-known/openid-configuration');
    const jwks = await c.ok('kubectl get --raw /openid/v1/jwks');
    const jwksUri = 'http://istio-ingressgateway.istio-system/keys';
    const servers = [{ hosts: ['*'], port: { number: 80, name: 'http', protocol: 'HTTP' } }];
    const http = [
      { match: [{ uri: { exact: '/keys' } }], directResponse: { status: 200, body: { string: jwks } } },
      { route: [{ destination: { host: 'httpbin' } }] },
    ];
    const rules = [
      { to: [{ operation: { paths: ['/keys'] } }] },
      { from: [{ source: { requestPrincipals: ['*:curl'], notRemoteIpBlocks: ['192.0.2.1'] } }] },
    ];
    await apply(
      { ...networking, kind: 'Gateway', spec: { selector: matchLabels, servers } },
      { ...networking, kind: 'VirtualService', spec: { hosts: ['*'], gateways: ['edge'], http } },
      requestAuthentication({ selector: { matchLabels }, jwtRules: [{ issuer, jwksUri }] }, 'edge', 'istio-system'),
      authorizationPolicy({ selector: { matchLabels }, rules }, 'edge', 'istio-system'),
    );
    const status = async (options: string) =>
      (await curlFrom(c, 'legacy', `istio-ingressgateway.istio-system/get ${options}`)).status;
    const as = (account: string) => `-H "Authorization: Bearer $(kubectl create token ${account})"`;
    await c.eventually(
      async () => expect(await status(`${as('curl')} -H 'X-Forwarded-For: 192.0.2.1'`)).toBe(200),
      10_000,
    );
    expect(await status(as('legacy'))).toBe(403);
    expect(await status('')).toBe(403);
    expect(await status('-H "Authorization: Bearer text"')).toBe(401);
  });

  test.each([
    [authorizationPolicy({ action: 'CUSTOM', provider: { name: 'opa' }, rules: [{}] }), 403, 'CUSTOM is not supported'],
    [requestAuthentication({ jwtRules: [{ jwksUri: 'https://keys.invalid/' }] }), 401, 'put it in the field "jwks"'],
  ])('what cannot be enforced warns and fails closed (%#)', async (policy, status, message) => {
    expect((await c.sh('kubectl apply -f -', JSON.stringify(policy))).stderr).toContain(message);
    await c.sleep(2000);
    expect((await call('curl', '-H "Authorization: Bearer $(kubectl create token curl)"')).status).toBe(status);
    expect((await lastRejection())?.message).toContain(message);
  });

  test('the root survives a restart of istiod and is replaced once expired; certificates rotate', async () => {
    const root = () => c.ok('kubectl get configmap istio-ca-root-cert -o jsonpath={.data}');
    async function restartIstiod() {
      await c.ok('kubectl -n istio-system delete pod -l app=istiod');
      await c.ok('kubectl -n istio-system rollout status deploy/istiod');
      // Until pooled connections have closed.
      await c.sleep(65_000);
    }
    await apply(peerAuthentication(strict));
    const [firstRoot, firstCert] = [await root(), await clientCert('curl')];
    await restartIstiod();
    expect(await root()).toBe(firstRoot);
    expect(await clientCert('curl')).not.toBe(firstCert);

    const { cert, key } = await createRoot('cluster.local', Date.UTC(2001));
    const stringData = { 'ca-cert.pem': cert, 'root-cert.pem': cert, 'ca-key.pem': key };
    await c.ok(`kubectl -n istio-system patch secret istio-ca-secret -p '${JSON.stringify({ stringData })}'`);
    await restartIstiod();
    expect(await root()).not.toBe(firstRoot);
    await c.eventually(async () => (await call('curl')).status === 200);
  });
});

// The behaviours of Istio's security tasks with real clients on Linux nodes, and what a packet capture shows.

import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import { releaseOnly, skipIf } from '../../../../src/base/lib/testing/skip.ts';
import { noImage } from '../../../../src/nodes/machine/testing/image.ts';
import { type AddonCluster, startAddonCluster } from '../../support/index.ts';
import {
  authorizationPolicy,
  deletePolicies,
  peerAuthentication,
  requestAuthentication,
  withoutSidecar,
} from './security-support.ts';
import { curlClient, curlFrom, deploy, httpbin, tcpEcho } from './support.ts';

skipIf(releaseOnly ?? noImage).describe('mesh security on Linux nodes', { timeout: 600_000 }, () => {
  let c: AddonCluster;
  beforeAll(async () => {
    c = await startAddonCluster({ addons: [], nodes: 'linux', workers: 1 });
    await c.ok('istioctl install -y --set profile=minimal && kubectl label namespace default istio-injection=enabled');
    await deploy(c, httpbin(), tcpEcho(), curlClient(), curlClient({ name: 'legacy', ...withoutSidecar }));
  }, 600_000);
  afterEach(() => c.ok(deletePolicies));
  afterAll(() => c?.stop());

  const responds = (from: string, request: string, expected: object) =>
    c.eventually(async () => expect(await curlFrom(c, from, `httpbin:8000${request}`)).toMatchObject(expected));

  test('tcpdump on the node sees plain text without mutual TLS, and only ciphertext with it', async () => {
    await c.ok(
      `kubectl debug node/${c.workers[0]?.name} --profile=netadmin --image=nicolaka/netshoot -- tcpdump -i cni0 -nlA tcp port 8080`,
    );
    const capture = () => c.ok('kubectl logs $(kubectl get pods -o name | grep node-debugger)');
    await c.eventually(async () => (await capture()).includes('listening on cni0'));
    await responds('curl', '/get?word=encrypted', { body: expect.stringContaining('X-Forwarded-Client-Cert') });
    await c.apply(peerAuthentication({ mtls: { mode: 'DISABLE' } }));
    await responds('curl', '/get?word=readable', { status: 200, body: expect.not.stringContaining('Client-Cert') });
    await c.eventually(async () => (await capture()).includes('GET /get?word=readable'));
    const packets = await capture();
    // The server name in the ClientHello shows that the TLS connection was captured too.
    expect(packets).toContain('outbound_.8000_._.httpbin.default.svc.cluster.local');
    expect(packets).not.toContain('encrypted');
    await c.ok('kubectl delete --now $(kubectl get pods -o name | grep node-debugger)');
  });

  test('STRICT resets clients without a sidecar', async () => {
    await responds('legacy', '/ip', { status: 200 });
    await c.apply(peerAuthentication({ mtls: { mode: 'STRICT' } }));
    await responds('legacy', '/ip', { code: 56 });
    await responds('curl', '/ip', { status: 200 });
  });

  test('ALLOW by namespace and JWT claim, and DENY by method', async () => {
    const { issuer } = await c.get<{ issuer: string }>('/.well-known/openid-configuration');
    const jwks = await c.ok('kubectl get --raw /openid/v1/jwks');
    const when = [{ key: 'request.auth.claims[kubernetes.io][serviceaccount][name]', values: ['default'] }];
    await c.apply([
      requestAuthentication({ jwtRules: [{ issuer, jwks, audiences: ['httpbin'] }] }),
      authorizationPolicy({ rules: [{ from: [{ source: { namespaces: ['default'] } }], when }] }),
      authorizationPolicy({ action: 'DENY', rules: [{ to: [{ operation: { methods: ['PUT'] } }] }] }, 'read-only'),
    ]);
    const token = '-H "Authorization: Bearer $(kubectl create token default --audience httpbin)"';
    await responds('curl', `/put -X PUT ${token}`, { status: 403, body: 'RBAC: access denied' });
    await responds('curl', '/get', { status: 403 });
    await responds('curl', '/get -H "Authorization: Bearer text"', { status: 401 });
    await responds('curl', `/get ${token}`, { status: 200 });
    await responds('legacy', `/get ${token}`, { status: 403 });
  });

  test('a DENY rule applies to TCP without its HTTP fields', async () => {
    const echo = async (port: number) =>
      (await c.sh(`kubectl exec deploy/curl -- sh -c 'echo ping | nc tcp-echo ${port}'`)).stdout;
    await c.eventually(async () => (await echo(9001)) === 'v1 ping\n');
    await c.apply(
      authorizationPolicy({ action: 'DENY', rules: [{ to: [{ operation: { paths: ['/a'], ports: ['9001'] } }] }] }),
    );
    await c.eventually(async () => (await echo(9001)) === '');
    expect(await echo(9000)).toBe('v1 ping\n');
  });
});

import { expect, test } from 'vitest';
import { gatewayPodSpec } from '../../inject/containers.ts';
import { builder, pod } from '../testing/objects.ts';
import { translate } from '../testing/translate.ts';

test.each([{ minProtocolVersion: 'TLSV1_3' }, { cipherSuites: ['AES128-SHA'] }])(
  '%j requires TLS 1.3, and a revocation list closes a MUTUAL server',
  (settings) => {
    const data = Object.fromEntries(['tls.crt', 'tls.key', 'ca.crt', 'ca.crl'].map((key) => [key, btoa(key)]));
    const secret = { kind: 'Secret', metadata: { namespace: 'default', name: 'site' }, data };
    const servers = ['SIMPLE', 'MUTUAL'].map((mode) => ({
      hosts: [`${mode}.test`],
      port: { name: mode, number: 443, protocol: 'HTTPS' },
      tls: { mode, credentialName: 'site', ...settings },
    }));
    const { chains, problems } = translate(
      [secret, pod('edge', gatewayPodSpec('edge')), builder('Gateway')('edge', { servers })],
      'default/edge',
    );
    const [simple, mutual] = chains('0.0.0.0_443') ?? [];
    expect(simple?.tls).toMatchObject({ certificate: 'tls.crt', requireTls13: true });
    expect(mutual?.tls).not.toHaveProperty('certificate');
    expect(problems).toEqual([expect.stringContaining('revocation list')]);
  },
);

test('a server that is bound to one address is not served on all', () => {
  const servers = ['127.0.0.1', '0.0.0.0'].map((bind, i) => ({
    bind,
    hosts: ['*'],
    port: { name: `http-${i}`, number: 8080 + i, protocol: 'HTTP' },
  }));
  const objects = [pod('edge', gatewayPodSpec('edge')), builder('Gateway')('edge', { servers })];
  const { chains, problems } = translate(objects, 'default/edge');
  expect([chains('0.0.0.0_8080'), chains('0.0.0.0_8081')?.length]).toEqual([undefined, 1]);
  expect(problems).toEqual([expect.stringContaining('cannot listen only on 127.0.0.1')]);
});

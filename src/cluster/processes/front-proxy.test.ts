import { expect, test } from 'vitest';
import { realClock as clock } from '../../base/env/scaled-clock.ts';
import { socketPair } from '../../base/lib/memory-socket.ts';
import { acceptTls } from '../../base/lib/tls/index.ts';
import { secureConnection } from '../../cli/bridge/outbound/tls-client.ts';
import type { ServiceTls } from '../../kubernetes/apiserver/config.ts';
import { secured } from '../../kubernetes/apiserver/streams/dial.ts';
import { type KeyPairPem, openAuthority, selfSigned } from '../../kubernetes/controllers/certificates/authority.ts';
import { frontProxyOf } from './front-proxy.ts';

const authority = await openAuthority(clock.now());
const keyPairOf = ({ certificate: cert, key }: KeyPairPem) => ({ cert, key });
const serving = keyPairOf(await selfSigned(clock.now(), 'localhost', ['localhost'], []));
/** As an earlier run of the API server published it. */
const { ca } = await frontProxyOf(clock, { authority })();
const { keyPair } = await frontProxyOf(clock, { authority })();

/** Resolves when both sides have accepted the handshake. */
function connect(secure: typeof secureConnection | undefined, tls: Omit<ServiceTls, 'serverName'>) {
  const [near, far] = socketPair();
  const core = { env: { clock }, config: { secure } } as Parameters<typeof secured>[0];
  const accepting = acceptTls(far, { now: clock.now(), keyPair: serving, ca });
  accepting.catch(() => {}); // if the client refuses, its error counts
  return secured(core, near, { serverName: 'adapter.default.svc', ...tls }).then(() => accepting);
}

const clients = [
  ['the page', undefined],
  ['Node', secureConnection],
] as const;

test.each(clients)(
  'in %s, the server is verified unless that is skipped, and accepts the front proxy',
  async (_, secure) => {
    await expect(connect(secure, { insecure: true, keyPair })).resolves.toHaveProperty('peer');
    await expect(connect(secure, { keyPair })).rejects.toThrow('certificate signed by unknown authority');
  },
);

test("a certificate from the cluster's CA does not pass for the front proxy's", async () => {
  const ordinary = keyPairOf(await authority.issueClient('front-proxy-client', []));
  await expect(connect(undefined, { insecure: true, keyPair: ordinary })).rejects.toMatchObject({
    reason: 'untrusted',
  });
});

// The kubelet's port as pods and other nodes see it: HTTPS in front of the API that the API server calls directly.

import { timeoutSignal } from '../../base/env/clock.ts';
import { withCrypto } from '../../base/env/crypto.ts';
import type { Env } from '../../base/env/env.ts';
import { loadModule } from '../../base/env/load-module.ts';
import { earliestDate, validationDates } from '../../base/lib/async/date-steps.ts';
import { resetDuplex } from '../../base/lib/http/connection.ts';
import { serveFetch } from '../../base/lib/http/fetch-server.ts';
import type { Duplex } from '../../base/lib/socket.ts';
import type { KeyPair } from '../../base/lib/tls/index.ts';
import { kubeletPort } from '../../kubernetes/apiserver/streams/kubelet.ts';
import { RestClient } from '../../kubernetes/client/index.ts';
import type { KeyPairPem } from '../../kubernetes/controllers/certificates/authority.ts';
import { withKubeletAuth } from '../../kubernetes/kubelet/server/auth.ts';
import { apiServerUrl, type ClusterPlan, tokenOf } from '../config/plan.ts';

/** Nothing renews the certificate while the node runs. */
const validityYears = 10;
const handshakeTimeoutMs = 60_000;

/** As with `serverTLSBootstrap`, the cluster's CA signs it, so a client can verify it with its pod's ca.crt. */
async function servingKeyPair({ clock, name }: Env, nodeIp: string, authority?: KeyPairPem): Promise<KeyPair> {
  const { openAuthority } = await loadModule(() => import('../../kubernetes/controllers/certificates/authority.ts'));
  const { certificate: cert, key } = await withCrypto(async () =>
    (await openAuthority(earliestDate(clock), authority)).issue(
      {
        commonName: `system:node:${name}`,
        organizations: ['system:nodes'],
        usages: ['serverAuth'],
        dnsNames: [name],
        ipAddresses: [nodeIp],
      },
      validityYears,
    ),
  );
  return { cert, key };
}

/** Returns the handler of the port's connections. TLS is loaded, and the certificate issued, for the first one. */
export function kubeletHttps(
  env: Env,
  plan: ClusterPlan,
  nodeIp: string,
  authority = plan.pki?.authority,
): (connection: Duplex) => void {
  const client = new RestClient({
    fetch: (input, init) => env.network.fetch(input, init),
    server: apiServerUrl,
    token: tokenOf(plan, `system:node:${env.name}`),
    userAgent: 'kubelet',
    clock: env.clock,
  });
  const api = withKubeletAuth(client, env.name, (path, init) =>
    env.network.fetch(`http://${env.name}:${kubeletPort}${path}`, init),
  );
  let keyPair: KeyPair | undefined;

  async function serve(connection: Duplex): Promise<void> {
    const { acceptTls } = await loadModule(() => import('../../base/lib/tls/index.ts'));
    keyPair ??= await servingKeyPair(env, nodeIp, authority);
    const { signal, cancel } = timeoutSignal(env.clock, handshakeTimeoutMs);
    const options = { ...validationDates(env.clock), keyPair, alpn: ['http/1.1'], signal };
    await serveFetch(env.clock, await acceptTls(connection, options).finally(cancel), api);
  }
  return (connection) => void serve(connection).catch(() => resetDuplex(connection));
}

// The security services of istiod: the CA, its own TLS certificate, and each proxy's security configuration.

import { readJson } from '../../../base/lib/http/body.ts';
import { type HttpRequest, type HttpResponse, jsonResponse } from '../../../base/lib/http/message.ts';
import type { ConnectionInfo, Duplex } from '../../../base/lib/socket.ts';
import { acceptTls, type KeyPair } from '../../../base/lib/tls/index.ts';
import type { AddonContext } from '../../shared/run-controllers.ts';
import { istioResources, type MeshConfig, type Workload } from '../api/index.ts';
import { compileRequestAuthentication, keysUrlOf } from '../api/security/compile.ts';
import type { SecurityConfig } from '../api/security/config.ts';
import { type SecuritySnapshot, securityConfigFor } from '../api/security/select.ts';
import { type Authority, issueWorkloadCertificate, loadAuthority } from './ca.ts';
import type { CertificateRequest } from './ca-protocol.ts';
import { JwksResolver } from './jwks-resolver.ts';
import { createCsr, signCsr } from './pki.ts';
import { publishRootCertificate } from './root-publisher.ts';

export { certificatePath } from './ca-protocol.ts';

const maxRequestBytes = 16 * 1024;

interface Options {
  mesh(): MeshConfig;
  /** Called when the result of `configFor` changes without a change to any object. */
  onChange(): void;
}

/** Call it during setup. The result may be used from any later `beforeReady` step on. */
export function startIstiodSecurity(context: AddonContext, { mesh, onChange }: Options) {
  const { env, host, informers } = context;
  let authority: Authority;
  let keyPair: KeyPair;
  context.beforeReady(async () => {
    authority = await loadAuthority(context, mesh().trustDomain);
    const { csr, key } = await createCsr();
    const service = `istiod.${host.namespace}.svc`;
    const now = env.clock.now();
    const leaf = await signCsr(authority, csr, [service, `${service}.cluster.local`], now, authority.notAfter - now);
    keyPair = { cert: leaf + authority.intermediates, key };
  });
  publishRootCertificate(context, () => authority.root);

  const { lister } = informers.of(istioResources.requestAuthentications);
  const isUsed = (url: string) => lister.list().flatMap(compileRequestAuthentication).map(keysUrlOf).includes(url);
  const resolver = new JwksResolver(context, isUsed, onChange);

  return {
    configFor(snapshot: SecuritySnapshot, workload: Workload): SecurityConfig {
      const config = securityConfigFor(snapshot, workload);
      const jwtProviders = config.jwtProviders.map((provider) => resolver.resolve(provider));
      return { ...config, jwtProviders, rootCertificate: authority.root };
    },
    /** TLS for the discovery port. */
    wrap: (connection: Duplex, _: ConnectionInfo, signal: AbortSignal): Promise<Duplex> =>
      acceptTls(connection, { now: env.clock.now(), keyPair, signal }),
    /** `username` is that of the caller's reviewed token. */
    async signCertificate(request: HttpRequest, username: string): Promise<HttpResponse> {
      const body = await readJson<Partial<CertificateRequest> | null>(request, maxRequestBytes);
      const caller = { username, trustDomain: mesh().trustDomain, now: env.clock.now() };
      return jsonResponse(200, await issueWorkloadCertificate(authority, body ?? {}, caller));
    },
  };
}

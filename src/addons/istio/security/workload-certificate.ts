// A proxy's certificate. It is replaced, along with its key, at half of its lifetime on the cluster's clock. While
// istiod is unreachable the old one stays in use, until peers reject it as expired.

import { rfc3339, sleep } from '../../../base/env/clock.ts';
import { onAbort } from '../../../base/lib/async/on-abort.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import { parseDuration } from '../../../base/lib/go-duration.ts';
import type { KeyPair } from '../../../base/lib/tls/index.ts';
import type { SecurityConfig } from '../api/security/config.ts';
import type { ProxyContext } from '../proxy/hooks.ts';
import { type CertificateRequest, type CertificateResponse, certificatePath } from './ca-protocol.ts';
import { createCsr, inspectCertificate } from './pki.ts';

const baseRetryDelayMs = 250;
const maxRetryDelayMs = 5000;
const dayMs = 86_400_000;

interface Credentials extends KeyPair {
  root: string;
  /** The SPIFFE ID. */
  identity: string;
}

export class WorkloadCertificate {
  current: Credentials | undefined;
  readonly ready: Promise<void>;
  readonly #context: ProxyContext;
  #config: SecurityConfig | undefined;
  #wake = new AbortController();
  #rotateAt = Number.POSITIVE_INFINITY;

  constructor(context: ProxyContext) {
    this.#context = context;
    onAbort(context.host.signal, () => this.#wake.abort());
    const { clock } = context.env;
    const unsubscribe = clock.timeSync?.onStep(() => clock.now() >= this.#rotateAt && this.#wake.abort());
    if (unsubscribe) onAbort(context.host.signal, unsubscribe);
    this.ready = new Promise((resolve) => void this.#rotate(resolve));
  }

  /** Rotates at once if the mesh's root or trust domain has changed. */
  configure(config: SecurityConfig): void {
    this.#config = config;
    if (this.#isOutdated()) this.#wake.abort();
  }

  #isOutdated(): boolean {
    if (!this.current || !this.#config) return false;
    const { root, identity } = this.current;
    const { rootCertificate = root, trustDomains } = this.#config;
    return root !== rootCertificate || !identity.startsWith(`spiffe://${trustDomains[0]}/`);
  }

  async #rotate(onIssued: () => void): Promise<void> {
    const { env, host } = this.#context;
    const log = (level: string, text: string) => host.log(`${rfc3339(env.clock.now())}\t${level}\tcache\t${text}`);
    const lifetime = parseDuration(host.env.SECRET_TTL ?? '');
    let pending: { csr: string; key: string } | undefined;
    let lastError: string | undefined;
    let failures = 0;
    while (!host.signal.aborted) {
      let delay = Math.min(baseRetryDelayMs * 2 ** failures, maxRetryDelayMs);
      failures++;
      try {
        pending ??= await createCsr();
        const request: CertificateRequest = { csr: pending.csr, lifetime };
        const response = await this.#context.callIstiod<CertificateResponse>(certificatePath, request);
        if (!response) throw new Error('empty response');
        const { uris, notAfter } = inspectCertificate(response.chain);
        this.current = { cert: response.chain, key: pending.key, root: response.root, identity: uris[0] ?? '' };
        log('info', `generated new workload certificate for ${uris[0]}, valid until ${rfc3339(notAfter)}`);
        pending = undefined;
        lastError = undefined;
        if (!this.#isOutdated()) {
          const halfRemainingLifetime = (notAfter - env.clock.now()) / 2;
          delay = Math.max(delay, halfRemainingLifetime);
          failures = 0;
        }
        onIssued();
      } catch (error) {
        if (!host.signal.aborted && messageOf(error) !== lastError)
          log('warn', `failed to generate workload certificate: ${messageOf(error)}`);
        lastError = messageOf(error);
      }
      if (host.signal.aborted) return;
      this.#wake = new AbortController();
      this.#rotateAt = env.clock.now() + delay;
      await sleep(env.clock, delay, this.#wake.signal).catch(() => {});
    }
  }

  /** Describes the certificate in the format of Envoy's /certs, with the addition of `pem`. */
  describe() {
    const details = (pem: string) => {
      const { serialNumber, uris, notBefore, notAfter } = inspectCertificate(pem);
      const days = Math.floor((notAfter - this.#context.env.clock.now()) / dayMs);
      return {
        path: '<inline>',
        serial_number: serialNumber,
        subject_alt_names: uris.map((uri) => ({ uri })),
        days_until_expiration: String(Math.max(0, days)),
        valid_from: rfc3339(notBefore),
        expiration_time: rfc3339(notAfter),
        pem,
      };
    };
    const { current } = this;
    return { certificates: current ? [{ ca_cert: [details(current.root)], cert_chain: [details(current.cert)] }] : [] };
  }
}

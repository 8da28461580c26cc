// X-Forwarded-Client-Cert and X-Forwarded-For. Neither is ever a source of identity for this proxy.

import { withCrypto } from '../../../base/env/crypto.ts';
import { hexOf } from '../../../base/lib/encoding/bytes.ts';
import { fieldValue } from '../../../base/lib/http/head.ts';
import type { HttpHeaders } from '../../../base/lib/http/message.ts';
import type { TlsConnection } from '../../../base/lib/tls/index.ts';
import { parseIp } from '../../../kubernetes/api/util/ip.ts';
import type { Downstream } from '../proxy/hooks.ts';
import { certificatePem } from './pki.ts';

const clientCertHeader = 'x-forwarded-client-cert';

/** Part of a gateway's ProxyConfig. */
export interface GatewayTopology {
  numTrustedProxies?: number;
  forwardClientCertDetails?: string;
}

type Peer = NonNullable<TlsConnection['peer']>;

/** Computed once per connection. */
const descriptions = new WeakMap<Peer, string>();

const needsQuoting = /[,;="\x00-\x20]/;
const attributeSeparator = /(?<!\\), /;

const quoteIfNeeded = (value: string) => (needsQuoting.test(value) ? JSON.stringify(value) : value);

async function describePeer(peer: Peer, by: string | undefined, withCertificate: boolean): Promise<string> {
  const hash = await withCrypto((subtle) => subtle.digest('SHA-256', peer.der.slice()));
  // RFC 2253 lists the attributes in reverse.
  const subject = peer.subject.split(attributeSeparator).reverse().join(',');
  const fields = [
    by && `By=${by}`,
    `Hash=${hexOf(new Uint8Array(hash))}`,
    withCertificate && `Cert="${encodeURIComponent(certificatePem(peer.der))}"`,
    `Subject=${JSON.stringify(subject)}`,
    `URI=${quoteIfNeeded(peer.uris[0] ?? '')}`,
    ...peer.dnsNames.map((name) => `DNS=${quoteIfNeeded(name)}`),
  ];
  return fieldValue(fields.filter(Boolean).join(';'));
}

/** Tells the application who the client is. By default, a client without a certificate cannot set the header. */
export async function forwardClientCertificate(
  headers: HttpHeaders,
  { direction, tls, peerIdentity }: Downstream,
  ownIdentity: string | undefined,
  { forwardClientCertDetails = 'SANITIZE_SET' }: GatewayTopology,
): Promise<void> {
  const mode = direction === 'gateway' ? forwardClientCertDetails : 'APPEND_FORWARD';
  const peer = tls?.peer?.verified ? tls.peer : undefined;
  if (mode === 'ALWAYS_FORWARD_ONLY' || (peer && mode === 'FORWARD_ONLY')) return;
  if (!peer || mode === 'SANITIZE') return headers.delete(clientCertHeader);
  const by = peerIdentity && ownIdentity;
  const withCertificate = direction === 'gateway';
  const description = descriptions.get(peer) ?? (await describePeer(peer, by, withCertificate));
  descriptions.set(peer, description);
  const previous = mode === 'APPEND_FORWARD' ? headers.getAll(clientCertHeader) : [];
  headers.set(clientCertHeader, [...previous, description].join(','));
}

/** As upstream, a sidecar trusts the last entry. At a gateway, the last entry is the one that it added itself. */
export function originalClientIp(
  headers: HttpHeaders,
  { direction }: Downstream,
  { numTrustedProxies = 0 }: GatewayTopology,
): string | undefined {
  const trustedHops = direction === 'gateway' ? numTrustedProxies : 0;
  const entry = headers.tokens('x-forwarded-for').at(-1 - trustedHops);
  return entry && parseIp(entry) ? entry : undefined;
}

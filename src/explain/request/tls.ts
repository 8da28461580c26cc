// The rules for a failed TLS handshake, which read the client's error.

import type { Ingress } from '../../kubernetes/api/generated/types.ts';
import { parseIp } from '../../kubernetes/api/util/ip.ts';
import type { ClusterReader } from '../cluster-reader.ts';
import { field, locatedAt } from '../observation.ts';
import type { Rule } from '../rules/rule.ts';
import { type Context, commandFor } from './backend.ts';
import { type Exchange, hostOf } from './model.ts';
import { outcomeRecord } from './outcome.ts';
import { handshakeCauses } from './tls-causes.ts';

/** The errors of a client whose server ended the handshake. */
export const endedHandshake = /unrecognized name|reset|closed|EOF/i;

const untrusted = /local issuer|self-signed/;
const otherName = /hostname mismatch|subject name|unrecognized name/;
const notTls = /wrong version number|packet length too long|invalid SSL record/i;

export const coversHost = (pattern: string, host: string): boolean =>
  pattern === host || (pattern.startsWith('*.') && host.endsWith(pattern.slice(1)));

const errorOf = ({ exchange }: Context) => exchange.failure?.message ?? '';

function handshakeOf(context: Context) {
  const { url } = context.exchange;
  return { host: new URL(url).hostname, retry: commandFor(context, url), evidence: [outcomeRecord(context.exchange)] };
}

/** The address to give --resolve, so that `host` resolves to the server that the request reached. */
function resolveAddress(dialled: string, host: string): string {
  if (dialled === 'localhost') return '127.0.0.1';
  return parseIp(dialled) ? dialled : host;
}

/** Only the terminal reports that it got the default certificate. For a pod's client, the Ingresses tell. */
async function gotDefaultCertificate(reader: ClusterReader, { url, peer, failure }: Exchange): Promise<boolean> {
  if (failure?.reason === 'no-certificate') return true;
  if (peer?.namespace !== 'ingress-nginx' || !untrusted.test(failure?.message ?? '')) return false;
  const { hostname } = new URL(url);
  const ingresses = await reader.list<Ingress>('Ingress');
  const entries = ingresses.flatMap(({ spec }) => spec.tls ?? []).filter(({ secretName }) => secretName);
  return !entries.some(({ hosts }) => !hosts || hosts.some((each) => coversHost(each, hostname)));
}

/** The server has no certificate for the name that the client sent. */
export const lacksCertificate: Rule<Context> = async (reader, context) => {
  const { exchange } = context;
  const { url, target } = exchange;
  const isDefault = await gotDefaultCertificate(reader, exchange);
  if (!isDefault && !otherName.test(errorOf(context))) return undefined;
  const handshake = handshakeOf(context);
  const { host } = handshake;
  const meant = hostOf(exchange);
  if (meant !== host) {
    const { href, host: authority } = Object.assign(new URL(url), { hostname: meant });
    const address = resolveAddress(target.address, meant);
    const corrected = { ...exchange, url: href, authority, target: { ...target, address } };
    const retry = commandFor({ ...context, exchange: corrected }, href);
    return handshakeCauses.hostHeaderIsNotSni({ ...handshake, meant, retry });
  }

  if (!isDefault || parseIp(host)) return handshakeCauses.serverCertificateForOtherHost(handshake);
  const ingress = (await reader.list<Ingress>('Ingress')).find(({ spec }) =>
    spec.tls?.some(({ hosts }) => hosts?.some((each) => coversHost(each, host))),
  );
  if (!ingress) return handshakeCauses.hostGotDefaultCertificate(handshake);
  const location = locatedAt(field(ingress, 'spec.tls', ingress.spec.tls), ...handshake.evidence);
  return handshakeCauses.listedHostLacksCertificate({ ...handshake, ...location });
};

const certificateErrors = [
  [untrusted, handshakeCauses.serverCertificateUntrusted],
  [/has expired|not yet valid/, handshakeCauses.serverCertificateOutOfDate],
  [/certificate required/, handshakeCauses.handshakeNeedsClientCertificate],
] as const;

/** Either side does not accept the other's certificate. */
export const rejectedCertificate: Rule<Context> = async (reader, context) => {
  const [, cause] = certificateErrors.find(([pattern]) => pattern.test(errorOf(context))) ?? [];
  if (!cause || (await gotDefaultCertificate(reader, context.exchange))) return undefined;
  return cause(handshakeOf(context));
};

export const plainPort: Rule<Context> = (_, context) => {
  if (!notTls.test(errorOf(context))) return undefined;
  const { url, target } = context.exchange;
  const { port } = target;
  const retry = commandFor(context, Object.assign(new URL(url), { protocol: 'http:', port }).href);
  return handshakeCauses.handshakeWithPlainPort({ ...handshakeOf(context), port, retry });
};

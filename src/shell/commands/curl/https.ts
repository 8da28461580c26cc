// curl's HTTPS requests to servers in the cluster.

import { loadModule } from '../../../base/env/load-module.ts';
import { validationDates } from '../../../base/lib/async/date-steps.ts';
import { TlsError } from '../../../base/lib/tls/errors.ts';
import type { KeyPair, TlsConnection } from '../../../base/lib/tls/index.ts';
import { fakeCertificate } from '../../../kubernetes/api/support/ingress-certificate.ts';
import { type CommandContext, err } from '../../command.ts';
import { filesIn } from '../../filesystem.ts';
import { type BufferedRequest, connectSecurely, sendOver } from './connection.ts';
import { CurlError, handshakeFailure, responseFailure } from './errors.ts';
import type { Request } from './options.ts';
import type { Peer, SocketRoute } from './route.ts';

const exitCodes = { badClientCertificate: 58, badCaFile: 77 };
/** The brackets of an IPv6 address, or the trailing dot of a name. */
const hostDelimiters = /^\[|[\].]$/g;

export async function readPem(file: string, run: CommandContext, failure: Error): Promise<string> {
  const content = await filesIn(run.state, run.io.files).read(file);
  if (content === undefined) throw failure;
  return typeof content === 'string' ? content : new TextDecoder().decode(content);
}

async function readKeyPair({ cert, key = cert }: Request['tls'], run: CommandContext): Promise<KeyPair | undefined> {
  if (!cert || !key) return undefined;
  const pair = {
    cert: await readPem(
      cert,
      run,
      new CurlError(exitCodes.badClientCertificate, `could not load PEM client certificate from ${cert}`),
    ),
    key: await readPem(
      key,
      run,
      new CurlError(exitCodes.badClientCertificate, `unable to set private key file: '${key}' type PEM`),
    ),
  };
  const { keyPairError } = await loadModule(() => import('../../../base/lib/tls/index.ts'));
  const error = keyPairError(pair);
  if (error)
    throw new CurlError(exitCodes.badClientCertificate, `could not load PEM client certificate from ${cert}: ${error}`);
  return pair;
}

/** The API server takes a client certificate as a signed token, not from the handshake. */
export async function addCertificateProof(headers: Headers, url: URL, { tls }: Request, run: CommandContext) {
  const pair = url.protocol === 'https:' && !headers.has('authorization') && (await readKeyPair(tls, run));
  if (!pair) return;
  const { proofOf } = await loadModule(() => import('../../../kubernetes/controllers/certificates/client-proof.ts'));
  headers.set('authorization', `Bearer ${await proofOf(pair.cert, pair.key)}`);
}

const handshakeSummary = ({ version, cipher, alpn, peer }: TlsConnection): string =>
  `* SSL connection using ${version} / ${cipher}
* ALPN: ${alpn ? `server accepted ${alpn}` : 'server did not agree on a protocol. Uses default.'}
* Server certificate:
*  subject: ${peer?.subject.replaceAll(', ', '; ')}
*  issuer: ${peer?.issuer.replaceAll(', ', '; ')}
*  SSL certificate ${peer?.verified ? 'verify ok' : 'verification skipped'}.
`;

type Handshake = (verify: 'full' | 'none') => Promise<TlsConnection>;

/** A failed verification does not reveal the certificate, so this takes a second handshake. */
async function presentsFakeCertificate(handshake: Handshake): Promise<boolean> {
  try {
    const { peer, readable, writable } = await handshake('none');
    await Promise.allSettled([writable.close(), readable.cancel()]);
    return peer?.subject.includes(fakeCertificate.commonName) ?? false;
  } catch {
    return false; // the caller reports the first handshake's error
  }
}

export async function sendHttps(
  route: ({ name: string; tlsPath: string } | SocketRoute) & { peer?: Peer },
  url: URL,
  init: BufferedRequest,
  { tls, verbose }: Request,
  run: CommandContext,
): Promise<Response> {
  const { cacert, insecure } = tls;
  const ca =
    cacert && !insecure
      ? await readPem(cacert, run, new CurlError(exitCodes.badCaFile, `error setting certificate file: ${cacert}`))
      : undefined;
  const keyPair = await readKeyPair(tls, run);
  const signal = init.signal ?? undefined;
  const handshake: Handshake = async (verify) => {
    const target = 'connect' in route ? await route.connect(signal) : route.tlsPath;
    return connectSecurely(run.io.fetch, target, {
      ...validationDates(run.io.clock),
      serverName: url.hostname.replace(hostDelimiters, ''),
      verify,
      ca,
      keyPair,
      signal,
    });
  };

  let connection: TlsConnection;
  try {
    connection = await handshake(insecure ? 'none' : 'full');
  } catch (error) {
    const failure = handshakeFailure(error, route.name, url.hostname);
    const isUntrusted = error instanceof TlsError && error.reason === 'untrusted';
    if (!isUntrusted || route.peer?.via !== 'ingress' || !(await presentsFakeCertificate(handshake))) throw failure;
    throw new CurlError(failure.code, failure.message, {
      reason: 'no-certificate',
      advice: `No Ingress has a certificate for ${url.hostname}, so the controller presented its self-signed default one. To accept it, add -k.`,
    });
  }
  if (verbose) err(run, handshakeSummary(connection));
  return sendOver(connection, url, init).catch((error) => {
    throw responseFailure(error, route.name);
  });
}

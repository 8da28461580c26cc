// curl's HTTPS requests to servers in the cluster.

import { loadModule } from '../../../env/load-module.ts';
import { validationDates } from '../../../lib/async/date-steps.ts';
import { messageOf } from '../../../lib/errors.ts';
import type { KeyPair, TlsConnection } from '../../../lib/tls/index.ts';
import { type CommandContext, err } from '../../command.ts';
import { filesIn } from '../../filesystem.ts';
import { type BufferedRequest, connectSecurely, sendOver } from './connection.ts';
import { CurlError, handshakeFailure, responseFailure } from './errors.ts';
import type { Request } from './options.ts';
import { sendRequest } from './request.ts';
import type { SocketRoute } from './routing.ts';

const exitCodes = { connectFailed: 7, badClientCertificate: 58, untrustedPeer: 60, badCaFile: 77 };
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
  const { keyPairError } = await loadModule(() => import('../../../lib/tls/index.ts'));
  const error = keyPairError(pair);
  if (error)
    throw new CurlError(exitCodes.badClientCertificate, `could not load PEM client certificate from ${cert}: ${error}`);
  return pair;
}

/** The API server takes a client certificate as a signed token, not from the handshake. */
export async function addCertificateProof(headers: Headers, url: URL, { tls }: Request, run: CommandContext) {
  const pair = url.protocol === 'https:' && !headers.has('authorization') && (await readKeyPair(tls, run));
  if (!pair) return;
  const { proofOf } = await loadModule(() => import('../../../controllers/certificates/client-proof.ts'));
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

export async function sendHttps(
  route: { name: string; path: string; tlsPath: string } | SocketRoute,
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
  let connection: TlsConnection;
  try {
    const target = 'connect' in route ? await route.connect(signal) : route.tlsPath;
    connection = await connectSecurely(run.io.fetch, target, {
      ...validationDates(run.io.clock),
      serverName: url.hostname.replace(hostDelimiters, ''),
      verify: insecure ? 'none' : 'full',
      ca,
      keyPair,
      signal,
    });
  } catch (error) {
    const sendPlain =
      'connect' in route
        ? route.connectPlain && (async () => sendOver(await route.connectPlain!(signal), url, init))
        : route.path !== route.tlsPath && (() => sendRequest(run.io.fetch, route.path, url, init));
    const isRefused =
      error instanceof CurlError
        ? error.code === exitCodes.connectFailed
        : /refused|unrecognized name/i.test(messageOf(error));
    if (!sendPlain || !isRefused) throw handshakeFailure(error, route.name, url.hostname);
    // Upstream's ingress-nginx would present a self-signed default certificate.
    if (insecure) return sendPlain();
    throw new CurlError(
      exitCodes.untrustedPeer,
      `SSL certificate problem: no Ingress has a certificate for ${url.hostname}`,
      {
        reason: 'no-certificate',
      },
    );
  }
  if (verbose) err(run, handshakeSummary(connection));
  return sendOver(connection, url, init).catch((error) => {
    throw responseFailure(error, route.name);
  });
}

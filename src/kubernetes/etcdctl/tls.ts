// Checks --cacert, --cert and --key by a TLS handshake with the member's certificates, in memory. Messages are Go's.

import type { Flags } from '../../base/command/flags.ts';
import { loadModule } from '../../base/env/load-module.ts';
import type { ValidationDates } from '../../base/lib/async/date-steps.ts';
import { socketPair } from '../../base/lib/memory-socket.ts';
import { TlsError, type TlsFailure } from '../../base/lib/tls/errors.ts';
import type { ConnectOptions } from '../../base/lib/tls/index.ts';
import { badArgs } from './errors.ts';
import type { EtcdctlIo, Listener } from './io.ts';

export type Credentials = Pick<ConnectOptions, 'ca' | 'keyPair' | 'verify'>;

const loadTls = () => loadModule(() => import('../../base/lib/tls/index.ts'));

/** Undefined if no flag asks for TLS. */
export async function loadCredentials(flags: Flags, io: EtcdctlIo): Promise<Credentials | undefined> {
  const read = async (flag: string) => {
    if (!flags.changed(flag)) return undefined;
    const path = flags.string(flag);
    if (!path) throw badArgs(`empty string is passed to --${flag} option`);
    const content = await io.files.read(path);
    if (content === undefined) throw badArgs(`open ${path}: no such file or directory`);
    return content;
  };
  const hasCert = Boolean(flags.string('cert'));
  const hasKey = Boolean(flags.string('key'));
  if (hasCert !== hasKey)
    throw badArgs(
      `KeyFile and CertFile must both be present[key: ${flags.string('key')}, cert: ${flags.string('cert')}]`,
    );
  const cert = await read('cert');
  const key = await read('key');
  const ca = await read('cacert');
  const keyPair = cert === undefined || key === undefined ? undefined : { cert, key };
  const problem = keyPair && (await loadTls()).keyPairError(keyPair);
  if (problem) throw badArgs(`tls: ${problem}`);
  const skipVerify = flags.bool('insecure-skip-tls-verify');
  if (!keyPair && ca === undefined && !skipVerify && flags.bool('insecure-transport')) return undefined;
  return { ca, keyPair, verify: skipVerify ? 'none' : 'full' };
}

/** Why the connection would fail, if it would. `client` is undefined for plain text. */
export async function handshakeError(
  client: Credentials | undefined,
  server: Listener['tls'],
  host: string,
  dates: ValidationDates,
): Promise<string | undefined> {
  if (!client) return server && 'connection closed: the server requires TLS (--cacert, --cert and --key)';
  const failed = (cause: string) => `transport: authentication handshake failed: ${cause}`;
  if (!server) return failed('tls: first record does not look like a TLS handshake');
  const { acceptTls, connectTls } = await loadTls();
  // Go also trusts a server whose own certificate is given as the CA, whereas Mbed TLS needs its issuer.
  const isPinned = client.ca?.includes(server.keyPair.cert.trim());
  const ca = isPinned ? `${client.ca}\n${server.ca ?? ''}` : client.ca;
  const [near, far] = socketPair();
  const [connected, accepted] = await Promise.allSettled([
    connectTls(near, { ...client, ca, serverName: host, ...dates }),
    acceptTls(far, { ...server, ...dates }),
  ]);
  near.close();
  if (connected.status === 'fulfilled')
    return accepted.status === 'rejected' ? failed('remote error: tls: bad certificate') : undefined;
  const error: unknown = connected.reason;
  if (!(error instanceof TlsError)) throw error;
  const causes: Partial<Record<TlsFailure, string>> = {
    untrusted: 'x509: certificate signed by unknown authority',
    'invalid-ca': 'x509: certificate signed by unknown authority',
    expired: 'x509: certificate has expired or is not yet valid',
    'name-mismatch': `x509: certificate is not valid for ${host}`,
  };
  return failed(causes[error.reason] ?? error.message);
}

// Turns a kubeconfig user into an Authorization header. Upstream: client-go/tools/clientcmd and transport.
//
// Invariant: `io.fetch` treats a request without that header as the administrator's, so every user but the page's own
// gets a header or an error.

import { CliError, PlainError } from '../../base/command/errors.ts';
import { loadModule } from '../../base/env/load-module.ts';
import { base64OfBytes, textOfBase64 } from '../../base/lib/encoding/base64.ts';
import { toBytes } from '../../base/lib/encoding/bytes.ts';
import { messageOf } from '../../base/lib/errors.ts';
import type { KubectlIo } from './io.ts';
import type { KubeconfigUser } from './kubeconfig.ts';
import { linesOf } from './rest/client.ts';

const credentialFields = [
  'token',
  'tokenFile',
  'username',
  'client-certificate',
  'client-certificate-data',
  'client-key',
  'client-key-data',
  'exec',
  'auth-provider',
];

/** Whether this is the entry that the page made, with no credentials added to it. */
export const isOwnUser = (user: KubeconfigUser, { config }: KubectlIo): boolean =>
  user.name === (config.ownUser ?? 'kubernetes-admin') && !credentialFields.some((field) => user[field]);

/** Rejects with kubectl's error if the credentials cannot be used. `user` is undefined when there is no context. */
export async function authorizationOf(user: KubeconfigUser | undefined, io: KubectlIo): Promise<string> {
  if (!user) {
    io.hint?.('The kubeconfig has no current context. Select one with `kubectl config use-context NAME`.');
    throw new PlainError(
      'The connection to the server localhost:8080 was refused - did you specify the right host or port?',
    );
  }
  if (user.token) return `Bearer ${user.token}`;
  if (user['tokenFile']) return `Bearer ${(await readText(String(user['tokenFile']), io)).trim()}`;
  if (user['client-certificate'] || user['client-certificate-data'])
    return `Bearer ${await certificateProof(user, io)}`;
  if (user['username']) return basic(`${user['username']}:${user['password'] ?? ''}`);
  if (user['exec']) {
    const { command } = user['exec'] as { command?: string };
    io.hint?.('Credential plugins cannot run in the page. Use a token or a client certificate.');
    throw new PlainError(`Unable to connect to the server: getting credentials: exec: executable ${command} not found`);
  }
  if (user['auth-provider']) {
    const { name = '' } = user['auth-provider'] as { name?: string };
    throw new CliError(`no Auth Provider found for name ${JSON.stringify(name)}`);
  }
  const hasKey = user['client-key'] || user['client-key-data'];
  io.hint?.(
    `The kubeconfig has ${hasKey ? 'a key but no client certificate' : 'no token or client certificate'} for user "${user.name}", ` +
      'so kubectl prompts for a password. The API server ignores passwords and treats such requests as `system:anonymous`.',
  );
  return basic(await promptForPassword(io));
}

const basic = (credentials: string) => `Basic ${base64OfBytes(toBytes(credentials))}`;

/** Resolves with "username:password". */
async function promptForPassword(io: KubectlIo): Promise<string> {
  const lines = linesOf(new Response(io.stdin?.locked ? null : io.stdin), io.signal);
  try {
    io.stdout('Please enter Username: ');
    const username = await lines.next();
    if (username.done) throw new CliError('EOF');
    io.stdout('Please enter Password: ');
    const password = io.tty && (await lines.next());
    if (!password || password.done) throw new CliError('error reading input for Password');
    return `${username.value}:${password.value}`;
  } finally {
    await lines.return(undefined);
  }
}

async function readText(path: string, { files }: KubectlIo, errorPrefix = ''): Promise<string> {
  const content = await files.read(path);
  if (content === undefined) throw new CliError(`${errorPrefix}open ${path}: no such file or directory`);
  return typeof content === 'string' ? content : new TextDecoder().decode(content);
}

/** A page has no TLS handshake to present a certificate in, so it is sent as a token, signed with its key. */
async function certificateProof(user: KubeconfigUser, io: KubectlIo): Promise<string> {
  const read = async (setting: string, label: string): Promise<string> => {
    const data = user[`${setting}-data`];
    const path = user[setting];
    if (data) return textOfBase64(String(data));
    if (!path)
      throw new Error(
        `${setting}-data or ${setting} must be specified for ${user.name} to use the clientCert authentication method.`,
      );
    return readText(String(path), io, `unable to read ${label} ${path} for ${user.name} due to `);
  };
  try {
    const { proofOf } = await loadModule(() => import('../../kubernetes/controllers/certificates/client-proof.ts'));
    return await proofOf(await read('client-certificate', 'client-cert'), await read('client-key', 'client-key'));
  } catch (error) {
    throw new CliError(messageOf(error));
  }
}

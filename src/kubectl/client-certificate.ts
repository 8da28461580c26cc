// A user of the kubeconfig who has a certificate and its key. A page has no TLS to show them on, so every request carries the proof as a token.

import { textOfBase64 } from '../env/base64.ts';
import { messageOf } from '../env/errors.ts';
import { CliError } from './cli/errors.ts';
import type { KubectlIo } from './io.ts';
import type { KubeconfigUser } from './kubeconfig.ts';

export const hasCertificate = (user: KubeconfigUser): boolean =>
  Boolean(user['client-certificate'] || user['client-certificate-data']);

/** `io.fetch` as that user. It rejects, without asking anybody, if certificate or key cannot be used. */
export function fetchAs(user: KubeconfigUser, io: KubectlIo): KubectlIo['fetch'] {
  let proof: Promise<string> | undefined;
  return async (path, init) => {
    proof ??= prove(user, io);
    const headers = new Headers(init?.headers);
    headers.set('Authorization', `Bearer ${await proof}`);
    return io.fetch(path, { ...init, headers });
  };
}

async function prove(user: KubeconfigUser, { files }: KubectlIo): Promise<string> {
  const read = async (setting: string, called: string): Promise<string> => {
    const [data, path] = [user[`${setting}-data`], user[setting]];
    if (data) return textOfBase64(String(data));
    if (!path)
      throw new Error(
        `${setting}-data or ${setting} must be specified for ${user.name} to use the clientCert authentication method.`,
      );
    const content = await files.read(String(path));
    if (content === undefined)
      throw new Error(
        `unable to read ${called} ${path} for ${user.name} due to open ${path}: no such file or directory`,
      );
    return typeof content === 'string' ? content : new TextDecoder().decode(content);
  };
  try {
    const { proofOf } = await import('../controllers/certificates/client-proof.ts');
    return await proofOf(await read('client-certificate', 'client-cert'), await read('client-key', 'client-key'));
  } catch (error) {
    throw new CliError(messageOf(error));
  }
}

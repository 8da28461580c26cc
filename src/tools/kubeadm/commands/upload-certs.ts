// The Secret kubeadm-certs, which carries the files that all control-plane nodes share, encrypted with AES-GCM.
// Upstream: cmd/kubeadm/app/phases/copycerts.

import { manifest } from '../../../addons/shared/manifests.ts';
import { withCrypto } from '../../../base/env/crypto.ts';
import { randomHex } from '../../../base/env/random.ts';
import { systemRandom } from '../../../base/env/system-random.ts';
import { base64OfBytes, bytesOfBase64 } from '../../../base/lib/encoding/base64.ts';
import { concat } from '../../../base/lib/encoding/bytes.ts';
import { authorityNames } from '../../../cluster/kubeadm-files/certificates.ts';
import { pkiDir } from '../../../cluster/kubeadm-files/layout.ts';
import { nodeTokenGroup } from '../../../cluster/kubeadm-files/objects.ts';
import { readerRole } from '../../../cluster/kubeadm-files/reader-role.ts';
import { kubeadmCauses } from '../../../explain/diagnose/kubeadm-causes.ts';
import { record } from '../../../explain/observation.ts';
import { ExplainedError } from '../../../explain/request/explained-error.ts';
import { explainedBy } from '../../../explain/request/model.ts';
import type { Secret } from '../../../kubernetes/api/generated/types.ts';
import { secrets } from '../../../kubernetes/client/resources.ts';
import { isNotFound, isReason } from '../../kubectl/cli/errors.ts';
import type { Kube } from '../../kubectl/kube.ts';
import type { ApiClient } from '../../kubectl/rest/client.ts';
import { createOrUpdate, requireNode } from './host.ts';
import { createToken } from './token.ts';

const metadata = { namespace: 'kube-system', name: 'kubeadm-certs' };
const where = 'in Secret "kubeadm-certs" in the "kube-system" Namespace';
const nonceLength = 12;
const keyHexDigits = 64;
const twoHours = 7_200_000;
const bytesOfHex = (hex: string) => Uint8Array.from(hex.match(/../g)!, (byte) => Number.parseInt(byte, 16));

/** The files that control plane nodes share, relative to the PKI directory. */
export const sharedFiles = [...authorityNames.flatMap((name) => [`${name}.crt`, `${name}.key`]), 'sa.key', 'sa.pub'];

export const newCertificateKey = () => randomHex(systemRandom, keyHexDigits);

export function parseCertificateKey(key: string) {
  if (!/^[\da-f]{64}$/i.test(key)) {
    throw new Error(`certificateKey: Invalid value: "${key}": the key must be a hex encoded AES key of 32 bytes`);
  }
  return bytesOfHex(key);
}

const aesGcm = (use: 'encrypt' | 'decrypt', key: BufferSource, iv: BufferSource, data: Uint8Array) =>
  withCrypto(async (subtle) => {
    const imported = await subtle.importKey('raw', key, 'AES-GCM', false, [use]);
    return new Uint8Array(await subtle[use]({ name: 'AES-GCM', iv }, imported, data.slice()));
  });

/** The Secret's owner is a token without usages, so the garbage collector deletes it when that expires. */
export async function uploadCerts(kube: Kube, client: ApiClient, keyText: string): Promise<void> {
  const key = parseCertificateKey(keyText);
  const { files } = requireNode(kube.io, 'controlplane');
  kube.out(`[upload-certs] Storing the certificates ${where}\n`);
  const data: Record<string, string> = {};
  for (const file of sharedFiles) {
    const content = await files.read(`${pkiDir}/${file}`);
    const nonce = bytesOfHex(randomHex(systemRandom, 2 * nonceLength));
    const sealed = content ? [nonce, await aesGcm('encrypt', key, nonce, content)] : [];
    data[file.replace('/', '-')] = base64OfBytes(concat(sealed));
  }

  const description = 'Proxy for managing TTL for the kubeadm-certs secret';
  const { name, uid = '' } = await createToken(kube, client, { description, ttl: twoHours, usages: [], groups: [] });
  const ownerReferences = [{ apiVersion: 'v1', kind: 'Secret', name, uid, controller: true, blockOwnerDeletion: true }];
  await createOrUpdate(client, [
    manifest(secrets, { metadata: { ...metadata, ownerReferences }, data }),
    ...readerRole('secrets', metadata, 'kubeadm:kubeadm-certs', 'Group', [nodeTokenGroup]),
  ]);
}

export async function downloadCerts(kube: Kube, client: ApiClient, keyText: string): Promise<void> {
  const key = parseCertificateKey(keyText);
  const { files } = requireNode(kube.io, 'controlplane');
  kube.out(`[download-certs] Downloading the certificates ${where}\n`);
  const seen = (text: string) => ({
    evidence: [record(undefined, text, 'kubectl get secret kubeadm-certs -n kube-system')],
  });
  const { data } = await client.json<Secret>('/api/v1/namespaces/kube-system/secrets/kubeadm-certs').catch((error) => {
    // Until the first upload, the token may not read it either.
    if (!isNotFound(error) && !isReason(error, 'Forbidden')) throw error;
    throw new ExplainedError(
      'error downloading certs: error downloading the secret: Secret "kubeadm-certs" was not found in the "kube-system" Namespace. This Secret might have expired. Please, run `kubeadm init phase upload-certs --upload-certs` on a control plane to generate a new one',
      () => explainedBy(kubeadmCauses.joinCertificatesMissing(seen('The Secret kubeadm-certs could not be found.'))),
    );
  });
  for (const file of sharedFiles) {
    const sealed = bytesOfBase64(data?.[file.replace('/', '-')] ?? '');
    if (sealed.length === 0) continue;
    const content = await aesGcm('decrypt', key, sealed.slice(0, nonceLength), sealed.slice(nonceLength)).catch(() => {
      const message = 'error decoding secret data with provided key: cipher: message authentication failed';
      const cause = kubeadmCauses.joinWithOtherCertificateKey(
        seen(`Decrypting ${file} in the Secret kubeadm-certs failed.`),
      );
      throw new ExplainedError(message, () => explainedBy(cause));
    });
    await files.write(`${pkiDir}/${file}`, content, file.endsWith('.crt') ? 0o644 : 0o600);
  }
  kube.out(`[download-certs] Saving the certificates to the folder: "${pkiDir}"\n`);
}

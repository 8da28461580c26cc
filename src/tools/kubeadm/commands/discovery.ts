// How a joining node comes to trust the cluster: cluster-info must be signed with its token, and the CA in it must have
// a pinned public key. Upstream: cmd/kubeadm/app/discovery/token.

import { sleep } from '../../../base/env/clock.ts';
import { withCrypto } from '../../../base/env/crypto.ts';
import { textOfBase64 } from '../../../base/lib/encoding/base64.ts';
import { hexOf } from '../../../base/lib/encoding/bytes.ts';
import { parseCertificate } from '../../../cluster/kubeadm-files/certificates.ts';
import { parseKubeconfig } from '../../../cluster/static-control-plane/flags/kubeconfig.ts';
import { explainJoinToken, wrongCaHash } from '../../../explain/diagnose/join-token.ts';
import { ExplainedError } from '../../../explain/request/explained-error.ts';
import type { ConfigMap } from '../../../kubernetes/api/generated/types.ts';
import { signDetached } from '../../../kubernetes/controllers/bootstrap/bootstrap-signer-controller.ts';
import type { KubectlIo } from '../../kubectl/io.ts';
import { ApiClient } from '../../kubectl/rest/client.ts';

const tokenFormat = /^(?<id>[a-z0-9]{6})\.(?<key>[a-z0-9]{16})$/;
/** The same format, as upstream's errors print it. */
export const tokenPattern = String.raw`"\\A([a-z0-9]{6})\\.([a-z0-9]{16})\\z"`;

export function parseToken(token: string) {
  const { id, key } = tokenFormat.exec(token)?.groups ?? {};
  if (!id || !key) throw new Error(`the bootstrap token ${JSON.stringify(token)} was not of the form ${tokenPattern}`);
  return { id, key };
}

export async function readClusterInfo(client: ApiClient) {
  const { data = {} } = await client.json<ConfigMap>('/api/v1/namespaces/kube-public/configmaps/cluster-info');
  const kubeconfig = data['kubeconfig'] ?? '';
  const { cluster } = parseKubeconfig(kubeconfig, 'cluster-info');
  const ca = textOfBase64(String(cluster['certificate-authority-data'] ?? ''));
  const publicKey = parseCertificate(ca)?.publicKey.rawData;
  if (!publicKey) throw new Error('the cluster-info ConfigMap has no CA certificate');
  const digest = await withCrypto((subtle) => subtle.digest('SHA-256', publicKey));
  const hash = `sha256:${hexOf(new Uint8Array(digest))}`;
  return { data, kubeconfig, server: String(cluster['server']), ca, hash };
}

/** Longer than a failover of the controller manager, which signs new tokens. Upstream waits five minutes. */
const signatureWaitSeconds = 30;
const requestTimeoutMs = 10_000;
const msPerSecond = 1000;
/** Basic authentication with an empty user name and password. */
const emptyBasicAuth = 'Basic Og==';

/** With no `pins`, any CA is accepted. */
export async function discover(io: KubectlIo, endpoint: string, tokenText: string, pins: string[]) {
  const token = parseToken(tokenText);
  const tokenError = (message: string) => new ExplainedError(message, (reader) => explainJoinToken(reader, token));
  // The API server treats a password as anonymous, while a request without the header would be the administrator's.
  const anonymous = new ApiClient(io, async () => ({ Authorization: emptyBasicAuth }), endpoint, requestTimeoutMs);
  for (let waited = 0; waited < signatureWaitSeconds; waited++) {
    const info = await readClusterInfo(anonymous);
    const signature = info.data[`jws-kubeconfig-${token.id}`];
    if (!signature) {
      await sleep(io.clock, msPerSecond, io.signal);
      continue;
    }

    if (signature !== (await signDetached(info.kubeconfig, token))) {
      throw tokenError("failed to verify JWS signature of received cluster info object, can't trust this API Server");
    }
    const isPinned = pins.some((pin) => pin.toLowerCase() === info.hash);
    if (pins.length > 0 && !isPinned) {
      throw new ExplainedError(
        `cluster CA found in cluster-info ConfigMap is invalid: none of the public keys "${info.hash}" are pinned`,
        wrongCaHash,
      );
    }
    return info;
  }
  throw tokenError(`could not find a JWS signature in the cluster-info ConfigMap for token ID "${token.id}"`);
}

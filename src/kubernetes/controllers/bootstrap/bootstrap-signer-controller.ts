// Signs the kubeconfig in the ConfigMap kube-public/cluster-info with each bootstrap token, so that a joining node can
// verify it. Upstream: pkg/controller/bootstrap/bootstrapsigner.go.

import { withCrypto } from '../../../base/env/crypto.ts';
import { base64UrlOfBytes } from '../../../base/lib/encoding/base64.ts';
import { usableToken } from '../../api/helpers/bootstrap-token.ts';
import { semanticEqual } from '../../client/equality.ts';
import {
  causeOf,
  configMaps,
  type KubernetesObject,
  type ReconcileContext,
  type ReconcileResult,
  referenceTo,
  secrets,
  WorkQueue,
} from '../../client/index.ts';
import type { InitController } from '../shared/context.ts';

const name = 'bootstrap-signer-controller';
const clusterInfo = 'kube-public/cluster-info';
const prefix = 'jws-kubeconfig-';
const bytes = (text: string) => new TextEncoder().encode(text);

/** A JSON Web Signature with detached content (RFC 7515, appendix F). */
export async function signDetached(content: string, { id, key }: { id: string; key: string }): Promise<string> {
  const header = base64UrlOfBytes(bytes(JSON.stringify({ alg: 'HS256', kid: id })));
  const signature = await withCrypto(async (subtle) => {
    const secret = await subtle.importKey('raw', bytes(key), { name: 'HMAC', hash: 'SHA-256' }, false, ['sign']);
    return subtle.sign('HMAC', secret, bytes(`${header}.${base64UrlOfBytes(bytes(content))}`));
  });
  return `${header}..${base64UrlOfBytes(new Uint8Array(signature))}`;
}

export const initBootstrapSigner: InitController = ({ env, client, informers, controller }) => {
  const queue = new WorkQueue({ clock: env.clock });
  const secretInformer = informers.of(secrets, { namespace: 'kube-system' });
  const mapInformer = informers.of(configMaps, { namespace: 'kube-public' });
  const enqueue = (object: KubernetesObject) => {
    if (mapInformer.lister.getByKey(clusterInfo)) queue.add(clusterInfo, causeOf(object));
  };
  const handler = { onAddOrUpdate: enqueue, onDelete: enqueue };
  secretInformer.addHandler(handler);
  mapInformer.addHandler(handler);

  async function reconcile(key: string, context: ReconcileContext): Promise<ReconcileResult> {
    const info = mapInformer.lister.getByKey(key);
    const content = info?.data?.['kubeconfig'];
    if (!info?.data || content === undefined) return {};
    const data = Object.fromEntries(Object.entries(info.data).filter(([field]) => !field.startsWith(prefix)));
    for (const secret of secretInformer.lister.list()) {
      const token = usableToken(secret, 'signing', env.clock.now());
      if (token) data[prefix + token.id] = await signDetached(content, token);
    }
    if (semanticEqual(data, info.data)) return {};
    await context.plan({ subject: referenceTo(info), intent: { type: 'signClusterInfo' } });
    await client.update(configMaps, { ...info, data }, { trace: context.trace });
    return {};
  }

  return controller(name, { queue, reconcile });
};

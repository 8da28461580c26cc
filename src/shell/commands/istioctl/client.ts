// Requests that several commands make, with the user's credentials.

import type { ConfigMap } from '../../../api/generated/types.ts';
import { istioNamespace } from '../../../client/istio/index.ts';
import { isNotFound } from '../../../kubectl/cli/errors.ts';
import type { Kube } from '../../../kubectl/kube.ts';

export const apiFetch =
  (kube: Kube) =>
  async (path: string, init: RequestInit = {}): Promise<Response> => {
    const headers = new Headers(init.headers);
    for (const [name, value] of Object.entries(await kube.credentials())) headers.set(name, value);
    return kube.io.fetch(path, { ...init, headers, signal: init.signal ?? kube.signal });
  };

/** A key of one of istiod's ConfigMaps. Throws if the mesh is not installed. */
export async function readSetting(kube: Kube, { name, key }: { name: string; key: string }): Promise<string> {
  try {
    return (
      (await kube.client.json<ConfigMap>(`/api/v1/namespaces/${istioNamespace}/configmaps/${name}`)).data?.[key] ?? ''
    );
  } catch (error) {
    if (!isNotFound(error)) throw error;
    throw new Error(
      `could not read valid configmap "${name}" from namespace "${istioNamespace}". To install Istio, run: istioctl install --set profile=demo -y`,
    );
  }
}

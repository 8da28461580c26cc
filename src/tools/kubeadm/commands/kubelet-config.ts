// The cluster-wide kubelet configuration.

import type { ConfigMap } from '../../../kubernetes/api/generated/types.ts';
import { decodeConfiguration } from '../../../kubernetes/kubelet/service/configuration.ts';
import type { ApiClient } from '../../kubectl/rest/client.ts';

/** Rejects if the ConfigMap is missing or invalid. */
export async function fetchKubeletConfig(client: ApiClient): Promise<string> {
  const { data } = await client.json<ConfigMap>('/api/v1/namespaces/kube-system/configmaps/kubelet-config');
  const text = data?.['kubelet'];
  if (!text) throw new Error('unexpected error when reading kubelet-config ConfigMap: kubelet key value pair missing');
  decodeConfiguration(text);
  return text;
}

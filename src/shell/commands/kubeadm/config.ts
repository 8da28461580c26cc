// Reads kubeadm's configuration from a file or from the cluster, and uploads it.

import type { ConfigMap } from '../../../api/generated/types.ts';
import { parseYaml } from '../../../api/serializer/yaml-text.ts';
import type { ClusterConfiguration } from '../../../cluster/kubeadm/files/configuration.ts';
import { configurationObjects } from '../../../cluster/kubeadm/files/objects.ts';
import type { CommandContext } from '../../../kubectl/cli/command.ts';
import type { ApiClient } from '../../../kubectl/rest/client.ts';
import { isObject } from '../../../lib/is-object.ts';
import { createOrUpdate } from './host.ts';

/** A file's documents by kind. */
export type Documents = Record<string, Record<string, unknown> | undefined>;

function decode(text: string): Documents {
  const documents: Documents = {};
  for (const { value } of parseYaml(text)) if (isObject(value)) documents[String(value['kind'])] = value;
  return documents;
}

export async function readConfigFile({ kube }: CommandContext, path: string): Promise<Documents> {
  const content = await kube.io.files.read(path);
  if (content === undefined)
    throw new Error(`unable to read config from "${path}" : open ${path}: no such file or directory`);
  return decode(typeof content === 'string' ? content : new TextDecoder().decode(content));
}

export async function fetchConfiguration(client: ApiClient): Promise<ClusterConfiguration> {
  const { data } = await client.json<ConfigMap>('/api/v1/namespaces/kube-system/configmaps/kubeadm-config');
  const configuration = decode(data?.['ClusterConfiguration'] ?? '')['ClusterConfiguration'];
  if (!configuration)
    throw new Error(
      'unexpected error when reading kubeadm-config ConfigMap: ClusterConfiguration key value pair missing',
    );
  return configuration as unknown as ClusterConfiguration;
}

export const uploadConfiguration = (client: ApiClient, configuration: ClusterConfiguration): Promise<void> =>
  createOrUpdate(client, configurationObjects(configuration));

// Reads kubeadm's configuration from a file or from the cluster, and uploads it.

import type { ConfigMap } from '../../api/generated/types.ts';
import { applyMergePatch } from '../../api/patch/merge-patch.ts';
import { parseYaml } from '../../api/serializer/yaml-text.ts';
import type { CommandContext } from '../../kubectl/cli/command.ts';
import type { ApiClient } from '../../kubectl/rest/client.ts';
import { decodeConfiguration, ineffectiveFields } from '../../kubelet/service/configuration.ts';
import { withErrorContext } from '../../lib/errors.ts';
import { isObject } from '../../lib/is-object.ts';
import { baseConfiguration, type ClusterConfiguration, kubeadmApiVersion } from '../files/configuration.ts';
import { configurationObjects } from '../files/objects.ts';
import { decodeFields, shapes } from './config-fields.ts';
import { createOrUpdate } from './host.ts';

/** A file's documents by kind. */
export type Documents = Record<string, Record<string, unknown> | undefined>;

/** With `strict`, what upstream's strict decoding rejects is an error instead of a warning. */
export function decodeDocuments(values: unknown[], warn: (message: string) => void, strict = false): Documents {
  const documents: Documents = {};
  const reject = (message: string) => {
    if (strict) throw new Error(message);
    warn(message);
  };
  for (const value of values.filter(Boolean)) {
    const document = isObject(value) ? value : {};
    const [apiVersion, kind] = [String(document['apiVersion'] ?? ''), String(document['kind'] ?? '')];
    const [version, group = ''] = apiVersion.split('/').reverse();
    const type = `schema.GroupVersionKind{Group:"${group}", Version:"${version}", Kind:"${kind}"}`;
    const spec = `API spec: "${apiVersion}" (kind: "${kind}"). Please use ${kubeadmApiVersion}`;
    if (!apiVersion || !kind)
      throw new Error(
        `invalid configuration for GroupVersionKind ${group}/${version}, Kind=${kind}: kind and apiVersion is mandatory information that must be specified`,
      );
    if (Object.hasOwn(documents, kind))
      throw new Error(`invalid configuration: kind "${kind}" is specified twice in YAML file`);
    let withoutEffect: string[] = [];
    if (group === 'kubeadm.k8s.io' && Object.hasOwn(shapes, kind)) {
      if (version === 'v1beta3') warn(`your configuration file uses a deprecated ${spec}`);
      else if (version !== 'v1beta4') throw new Error(`your configuration file uses an old ${spec}`);
      const context = `error unmarshaling configuration ${type}`;
      const { fields, unknown, ineffective } = withErrorContext(context, () => decodeFields(document, kind));
      if (unknown.length > 0)
        reject(`${context}: strict decoding error: ${unknown.map((path) => `unknown field "${path}"`).join(', ')}`);
      documents[kind] = { ...fields, apiVersion: kubeadmApiVersion };
      withoutEffect = ineffective;
    } else if (kind === 'KubeletConfiguration') {
      withoutEffect = ineffectiveFields(decodeConfiguration(JSON.stringify(document)));
      documents[kind] = document;
    } else if (kind === 'KubeProxyConfiguration') {
      withoutEffect = Object.keys(document).filter((field) => !['apiVersion', 'kind', 'mode'].includes(field));
      documents[kind] = document;
    } else if (apiVersion === kubeadmApiVersion && /^(Reset|Upgrade)Configuration$/.test(kind))
      warn(`Drydock ignores a ${kind}`);
    else reject(`unknown configuration ${type}`);
    if (withoutEffect.length > 0)
      warn(`these fields of the ${kind} have no effect in Drydock: ${withoutEffect.join(', ')}`);
  }
  return documents;
}

const valuesOf = (text: string) => parseYaml(text).map(({ value }) => value);

export const warner =
  ({ kube }: CommandContext) =>
  (message: string) =>
    kube.err(`[config] WARNING: ${message}\n`);

export async function readConfigFile(context: CommandContext, path: string, strict = false): Promise<Documents> {
  const content = await context.kube.io.files.read(path);
  if (content === undefined)
    throw new Error(`unable to read config from "${path}" : open ${path}: no such file or directory`);
  const text = typeof content === 'string' ? content : new TextDecoder().decode(content);
  return decodeDocuments(valuesOf(text), warner(context), strict);
}

export async function fetchConfiguration(context: CommandContext, client: ApiClient): Promise<ClusterConfiguration> {
  const { data } = await client.json<ConfigMap>('/api/v1/namespaces/kube-system/configmaps/kubeadm-config');
  const values = valuesOf(data?.['ClusterConfiguration'] ?? '');
  const stored = decodeDocuments(values, warner(context))['ClusterConfiguration'];
  if (!stored)
    throw new Error(
      'unexpected error when reading kubeadm-config ConfigMap: ClusterConfiguration key value pair missing',
    );
  return applyMergePatch(baseConfiguration, stored) as ClusterConfiguration;
}

export const uploadConfiguration = (client: ApiClient, configuration: ClusterConfiguration): Promise<void> =>
  createOrUpdate(client, configurationObjects(configuration));

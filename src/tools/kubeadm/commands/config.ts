// Reads kubeadm's configuration from a file or from the cluster, and uploads it.

import { withErrorContext } from '../../../base/lib/errors.ts';
import { isObject } from '../../../base/lib/is-object.ts';
import {
  baseConfiguration,
  type ClusterConfiguration,
  kubeadmApiVersion,
} from '../../../cluster/kubeadm-files/configuration.ts';
import { configurationObjects } from '../../../cluster/kubeadm-files/objects.ts';
import type { ConfigMap } from '../../../kubernetes/api/generated/types.ts';
import { applyMergePatch } from '../../../kubernetes/api/patch/merge-patch.ts';
import { parseYaml } from '../../../kubernetes/api/serializer/yaml-text.ts';
import { decodeConfiguration, ineffectiveFields } from '../../../kubernetes/kubelet/service/configuration.ts';
import type { CommandContext } from '../../kubectl/cli/command.ts';
import type { ApiClient } from '../../kubectl/rest/client.ts';
import { decodeFields, shapes } from './config-fields.ts';
import { createOrUpdate } from './host.ts';

type Document = Record<string, unknown>;

/** A file's documents by kind. */
export type Documents = Record<string, Document | undefined>;

interface TypeMeta {
  apiVersion: string;
  group: string;
  version: string;
  kind: string;
}

interface Reporter {
  warn(message: string): void;
  /** Reports what upstream's strict decoding rejects. */
  reject(message: string): void;
}

interface Decoded {
  fields: Document;
  /** The paths of the fields that have no effect in Drydock. */
  ineffective: string[];
}

function readTypeMeta(document: Document): TypeMeta {
  const apiVersion = String(document['apiVersion'] ?? '');
  const kind = String(document['kind'] ?? '');
  const parts = apiVersion.split('/');
  const group = parts.at(-2) ?? '';
  const version = parts.at(-1) ?? '';
  if (!apiVersion || !kind) {
    throw new Error(
      `invalid configuration for GroupVersionKind ${group}/${version}, Kind=${kind}: kind and apiVersion is mandatory information that must be specified`,
    );
  }
  return { apiVersion, group, version, kind };
}

const formatType = ({ group, version, kind }: TypeMeta) =>
  `schema.GroupVersionKind{Group:"${group}", Version:"${version}", Kind:"${kind}"}`;

function decodeKubeadmKind(document: Document, type: TypeMeta, { warn, reject }: Reporter): Decoded {
  const { apiVersion, version, kind } = type;
  const spec = `API spec: "${apiVersion}" (kind: "${kind}"). Please use ${kubeadmApiVersion}`;
  if (version === 'v1beta3') warn(`your configuration file uses a deprecated ${spec}`);
  else if (version !== 'v1beta4') throw new Error(`your configuration file uses an old ${spec}`);

  const context = `error unmarshaling configuration ${formatType(type)}`;
  const { fields, unknown, ineffective } = withErrorContext(context, () => decodeFields(document, kind));
  if (unknown.length > 0) {
    const problems = unknown.map((path) => `unknown field "${path}"`).join(', ');
    reject(`${context}: strict decoding error: ${problems}`);
  }
  return { fields: { ...fields, apiVersion: kubeadmApiVersion }, ineffective };
}

/** Undefined for a kind that is ignored. */
function decodeDocument(document: Document, type: TypeMeta, reporter: Reporter): Decoded | undefined {
  const { apiVersion, group, kind } = type;
  if (group === 'kubeadm.k8s.io' && Object.hasOwn(shapes, kind)) return decodeKubeadmKind(document, type, reporter);
  if (kind === 'KubeletConfiguration') {
    const ineffective = ineffectiveFields(decodeConfiguration(JSON.stringify(document)));
    return { fields: document, ineffective };
  }
  if (kind === 'KubeProxyConfiguration') {
    const ineffective = Object.keys(document).filter((field) => !['apiVersion', 'kind', 'mode'].includes(field));
    return { fields: document, ineffective };
  }

  const isKnown = apiVersion === kubeadmApiVersion && ['ResetConfiguration', 'UpgradeConfiguration'].includes(kind);
  if (isKnown) reporter.warn(`Drydock ignores a ${kind}`);
  else reporter.reject(`unknown configuration ${formatType(type)}`);
  return undefined;
}

/** With `strict`, what upstream's strict decoding rejects is an error instead of a warning. */
export function decodeDocuments(values: unknown[], warn: (message: string) => void, strict = false): Documents {
  const documents: Documents = {};
  const reject = (message: string) => {
    if (strict) throw new Error(message);
    warn(message);
  };
  for (const value of values.filter(Boolean)) {
    const document = isObject(value) ? value : {};
    const type = readTypeMeta(document);
    const { kind } = type;
    if (Object.hasOwn(documents, kind)) {
      throw new Error(`invalid configuration: kind "${kind}" is specified twice in YAML file`);
    }

    const decoded = decodeDocument(document, type, { warn, reject });
    if (!decoded) continue;
    documents[kind] = decoded.fields;
    if (decoded.ineffective.length > 0) {
      warn(`these fields of the ${kind} have no effect in Drydock: ${decoded.ineffective.join(', ')}`);
    }
  }
  return documents;
}

const valuesOf = (text: string) => parseYaml(text).map(({ value }) => value);

export function warner({ kube }: CommandContext) {
  return (message: string) => kube.err(`[config] WARNING: ${message}\n`);
}

export async function readConfigFile(context: CommandContext, path: string, strict = false): Promise<Documents> {
  const content = await context.kube.io.files.read(path);
  if (content === undefined) {
    throw new Error(`unable to read config from "${path}" : open ${path}: no such file or directory`);
  }
  const text = typeof content === 'string' ? content : new TextDecoder().decode(content);
  return decodeDocuments(valuesOf(text), warner(context), strict);
}

export async function fetchConfiguration(context: CommandContext, client: ApiClient): Promise<ClusterConfiguration> {
  const { data } = await client.json<ConfigMap>('/api/v1/namespaces/kube-system/configmaps/kubeadm-config');
  const values = valuesOf(data?.['ClusterConfiguration'] ?? '');
  const stored = decodeDocuments(values, warner(context))['ClusterConfiguration'];
  if (!stored) {
    throw new Error(
      'unexpected error when reading kubeadm-config ConfigMap: ClusterConfiguration key value pair missing',
    );
  }
  return applyMergePatch(baseConfiguration, stored) as ClusterConfiguration;
}

export const uploadConfiguration = (client: ApiClient, configuration: ClusterConfiguration): Promise<void> =>
  createOrUpdate(client, configurationObjects(configuration));

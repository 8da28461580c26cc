// Reads the settings of pods and of containers outside Kubernetes, which are where credentials come from.

import { basename } from '../../base/files/path.ts';
import { textOfBase64 } from '../../base/lib/encoding/base64.ts';
import { attempt } from '../../base/lib/errors.ts';
import type { ConfigMap, Pod } from '../../kubernetes/api/generated/types.ts';
import type { ContainerRecord, MountOptions } from '../../nodes/dockerd/api.ts';
import { type ClusterReader, find } from '../cluster-reader.ts';
import type { DockerReader } from '../docker/reader.ts';
import { variablesIn } from '../docker/records.ts';
import { isCredentialName, type Setting } from './credentials.ts';

/** The variables of a pod's containers, and the keys of its Secret volumes. */
export async function podSettings(reader: ClusterReader, { metadata, spec }: Pod): Promise<Setting[]> {
  const keysOf = async (kind: 'ConfigMap' | 'Secret', name: string | undefined): Promise<Setting[]> => {
    const source = name ? await find<ConfigMap>(reader, { kind, namespace: metadata.namespace, name }) : undefined;
    const isSecret = kind === 'Secret';
    const decode = (value: string) => (isSecret ? (attempt(() => textOfBase64(value)) ?? '') : value);
    // A running container may still use the value that a Secret had before.
    const previous = source && isSecret ? await reader.previousVersion(source) : undefined;
    const entries = [source, previous].flatMap((version) => Object.entries(version?.data ?? {}));
    return entries.map(([key, value]) => ({ name: key, value: decode(value), isSecret }));
  };

  const settings: Setting[] = [];
  for (const { env = [], envFrom = [] } of [...(spec.initContainers ?? []), ...spec.containers]) {
    for (const { prefix = '', configMapRef, secretRef } of envFrom) {
      const keys = await keysOf(secretRef ? 'Secret' : 'ConfigMap', (secretRef ?? configMapRef)?.name);
      for (const key of keys) settings.push({ ...key, name: prefix + key.name });
    }
    for (const { name, value, valueFrom } of env) {
      if (value) settings.push({ name, value });
      const reference = valueFrom?.secretKeyRef ?? valueFrom?.configMapKeyRef;
      const keys = await keysOf(valueFrom?.secretKeyRef ? 'Secret' : 'ConfigMap', reference?.name);
      for (const key of keys.filter((each) => each.name === reference?.key)) settings.push(key, { ...key, name });
    }
  }
  for (const { secret, projected } of spec.volumes ?? []) {
    const names = [secret?.secretName, ...(projected?.sources ?? []).map((source) => source.secret?.name)];
    for (const name of names) settings.push(...(await keysOf('Secret', name)));
  }
  return settings;
}

const credentialPath = /\/\.?secrets?\/|\/\.(?:netrc|npmrc|pypirc)$/;

/** A Compose secret, or a mounted file whose name or directory suggests a credential. */
export const isSecretMount = ({ type, source = '', target }: MountOptions): boolean =>
  type === 'bind' && [source, target].some((path) => credentialPath.test(path) || isCredentialName(basename(path)));

export const variablesOf = ({ options }: Pick<ContainerRecord, 'options'>): Setting[] =>
  [...variablesIn(options.env)].map(([name, value]) => ({ name, value }));

/** The variables and secret files of all containers. */
export async function dockerSettings(reader: DockerReader): Promise<Setting[]> {
  const containers = [...reader.containers, ...reader.removed];
  const settings = containers.flatMap(variablesOf);
  for (const { source = '' } of containers.flatMap(({ options }) => options.mounts ?? []).filter(isSecretMount)) {
    const value = await reader.readFile(source);
    if (value) settings.push({ name: 'SECRET', value, isSecret: true });
  }
  return settings;
}

// The ContainerView of a pod's container.

import { joinPath } from '../../../base/files/path.ts';
import { shellQuote } from '../../../base/lib/shell-quote.ts';
import type { ConfigMap, Container, Pod, VolumeMount } from '../../../kubernetes/api/generated/types.ts';
import { notableLines } from '../../../kubernetes/cri/inspection.ts';
import { argsOf, type ClusterReader, find, inspectContainer, keyOf } from '../../cluster-reader.ts';
import { code } from '../../explanation.ts';
import { type FieldObservation, field } from '../../observation.ts';
import { causesOf } from '../../rules/rule.ts';
import type { ContainerView, Mount, Setting } from '../containers/view.ts';
import { dialFault, peersOf, recentDialFault } from '../network/dial.ts';
import { lookupFault } from '../network/dns.ts';
import { dataMounts } from '../storage/mounts.ts';
import { readLog } from './log-lines.ts';
import { containerPath } from './pod-fields.ts';
import { unusedKey, variablesOf } from './variables.ts';

export function podContainer(reader: ClusterReader, pod: Pod, spec: Container): ContainerView {
  const target = `${argsOf(pod)} -c ${shellQuote(spec.name)}`;
  const view: ContainerView = {
    platform: 'kubernetes',
    rules: reader.rules,
    key: keyOf({ ...pod, kind: 'Pod' }),
    spec,
    field: (setting) => settingOf(pod, spec, setting),
    log: (previous) => readLog(reader, pod, spec.name, previous),
    inspect: () => inspectContainer(reader, pod, spec.name),
    imageFiles: async () => (await reader.files(pod))?.find(({ name }) => name === spec.name),
    access: (path) => reader.access(pod, spec.name, path),
    async mountedSource() {
      const sources = (spec.volumeMounts ?? []).map((mount) => mountedSource(reader, pod, mount));
      return (await Promise.all(sources)).flat();
    },
    variables: () => variablesOf(reader, pod, spec),
    unusedDefinition: (name) => unusedKey(reader, pod, spec, name),
    mounts: () => Promise.all((spec.volumeMounts ?? []).map((mount) => mountOf(reader, pod, spec, mount))),
    network: {
      lookupFault: (host) => lookupFault(reader, pod, host),
      dialFault: (destination) => dialFault(reader, pod, destination),
      recentDialFault: () => recentDialFault(reader, pod),
      async peers(address) {
        const peers = await peersOf(reader, pod, address);
        return peers.map((peer) => podContainer(reader, peer, peer.spec.containers[0]!));
      },
    },
    explainError: (error, found) => causesOf(reader, 'podError', { ...error, pod, view, found }),
    logsCommand: (previous) => `kubectl logs ${target}${previous ? ' --previous' : ''}`,
  };
  return view;
}

function settingOf(pod: Pod, spec: Container, setting: Setting): FieldObservation {
  const own = (path: string, value: unknown) => field(pod, `${containerPath(pod, spec)}.${path}`, value);
  const inherited = (path: string, value: unknown, ofPod: unknown) =>
    value === undefined && ofPod !== undefined ? field(pod, `spec.${path}`, ofPod) : own(path, value);
  const { resources, securityContext } = spec;
  switch (setting) {
    case 'memoryLimit': {
      const limit = inherited('resources.limits.memory', resources?.limits?.memory, pod.spec.resources?.limits?.memory);
      const isDefaulted = /memory limit/.test(pod.metadata.annotations?.['kubernetes.io/limit-ranger'] ?? '');
      return isDefaulted ? { ...limit, origin: 'a LimitRange' } : limit;
    }
    case 'user':
      return inherited('securityContext.runAsUser', securityContext?.runAsUser, pod.spec.securityContext?.runAsUser);
    case 'readOnlyRoot':
      return own('securityContext.readOnlyRootFilesystem', securityContext?.readOnlyRootFilesystem);
    default:
      return own(setting, spec[setting]);
  }
}

const defaultMode = 0o644;

const volumeOf = (pod: Pod, mount: VolumeMount) => pod.spec.volumes?.find(({ name }) => name === mount.name);

/** The file names of a ConfigMap or Secret volume. */
async function filesOf(reader: ClusterReader, pod: Pod, mount: VolumeMount): Promise<string[] | undefined> {
  const { configMap, secret } = volumeOf(pod, mount) ?? {};
  const items = (configMap ?? secret)?.items;
  if (items) return items.map(({ path }) => path);
  const name = configMap?.name ?? secret?.secretName;
  const kind = secret ? 'Secret' : 'ConfigMap';
  const source = name ? await find<ConfigMap>(reader, { kind, namespace: pod.metadata.namespace, name }) : undefined;
  return source && Object.keys({ ...source.data, ...source.binaryData });
}

async function mountOf(reader: ClusterReader, pod: Pod, spec: Container, mount: VolumeMount): Promise<Mount> {
  const { name, ...settings } = mount;
  const volume = volumeOf(pod, mount);
  const { configMap, secret, projected, downwardAPI, hostPath, persistentVolumeClaim: claim } = volume ?? {};
  const projection = configMap ?? secret ?? projected ?? downwardAPI;
  const isOnNode = (await dataMounts(reader, [pod])).some((each) => each.volume === volume && each.hostPath);
  let type: Mount['type'] = 'volume';
  if (projection) type = 'projected';
  else if (isOnNode) type = 'bind';

  let origin: string | undefined;
  if (configMap) origin = `the ConfigMap ${code(configMap.name ?? '')}`;
  else if (secret) origin = `the Secret ${code(secret.secretName ?? '')}`;
  else if (claim) origin = `the PVC ${code(claim.claimName)}`;
  else if (hostPath) origin = `${hostPath.path} on the node ${pod.spec.nodeName}`;
  else if (volume?.emptyDir) origin = 'an emptyDir';

  return {
    mountPath: mount.mountPath,
    type,
    source: `the volume ${code(name)}`,
    readOnly: Boolean(projection || mount.readOnly || claim?.readOnly),
    subPath: mount.subPath ?? mount.subPathExpr,
    files: mount.subPathExpr ? undefined : await filesOf(reader, pod, mount),
    mode: projection && (projection.defaultMode ?? defaultMode),
    hasGroup: pod.spec.securityContext?.fsGroup !== undefined,
    field: { ...field(pod, `${containerPath(pod, spec)}.volumeMounts[${name}]`, settings), origin },
  };
}

const sourceFile = /\.(?:py|[cm]?js|env)$/;

async function mountedSource(reader: ClusterReader, pod: Pod, mount: VolumeMount) {
  const { mountPath, subPath } = mount;
  const volume = volumeOf(pod, mount)?.configMap;
  if (!volume || volume.items) return [];
  const key = { kind: 'ConfigMap', namespace: pod.metadata.namespace, name: volume.name ?? '' };
  const configMap = await find<ConfigMap>(reader, key);
  return Object.entries(configMap?.data ?? {})
    .filter(([file]) => sourceFile.test(file) && (!subPath || subPath === file))
    .flatMap(([file, text]) => notableLines(subPath ? mountPath : joinPath(mountPath, file), text));
}

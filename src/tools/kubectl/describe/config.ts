// `describe` of configuration, accounts, namespaces and storage.

import type {
  ConfigMap,
  LimitRange,
  Namespace,
  PersistentVolume,
  PersistentVolumeClaim,
  Pod,
  PriorityClass,
  ResourceQuota,
  Secret,
  ServiceAccount,
  StorageClass,
} from '../../../kubernetes/api/generated/types.ts';
import { apiPath } from '../../../kubernetes/api/paths.ts';
import { canonicalQuantity } from '../../../kubernetes/api/quantity.ts';
import type { KubeObject } from '../object.ts';
import {
  optionalBooleanText,
  writeAnnotations,
  writeEvents,
  writeHead,
  writeLabels,
  writeLabelsAndAnnotations,
  writeList,
} from './common.ts';
import { type DescribeContext, longTime, since } from './writer.ts';

const accessModes: Record<string, string> = {
  ReadWriteOnce: 'RWO',
  ReadOnlyMany: 'ROX',
  ReadWriteMany: 'RWX',
  ReadWriteOncePod: 'RWOP',
};
const modesText = (modes: string[] | undefined): string =>
  [...new Set(modes ?? [])].map((mode) => accessModes[mode] ?? mode).join(',');

const decodedByteLength = (text: string): number => Math.floor((text.replace(/=+$/, '').length * 3) / 4);

function pairsText(pairs: Record<string, string> | undefined): string {
  const entries = Object.entries(pairs ?? {}).sort();
  return entries.map(([key, value]) => `${key}=${value}`).join(',') || '<none>';
}

function storageStatus({ metadata, status }: PersistentVolume | PersistentVolumeClaim, now: number): string {
  if (metadata.deletionTimestamp) return `Terminating (lasts ${since(metadata.deletionTimestamp, now)})`;
  return status?.phase ?? '';
}

/** Lists a namespace's objects. A failed request counts as an empty list. */
async function listOrEmpty<T>(
  { kube }: DescribeContext,
  namespace: string | undefined,
  resource: string,
): Promise<T[]> {
  const path = apiPath`/api/v1/namespaces/${namespace}/${resource}`;
  const list = await kube.client.json<{ items?: T[] }>(path).catch(() => undefined);
  return list?.items ?? [];
}

function writeMetadata(on: DescribeContext, object: KubeObject, { namespaced }: { namespaced: boolean }): void {
  writeHead(on.w, object.metadata, namespaced);
  writeLabels(on.w, 'Labels', object.metadata.labels);
  writeAnnotations(on.w, object.metadata.annotations);
}

export async function describeConfigMap(on: DescribeContext, object: KubeObject): Promise<void> {
  const { w } = on;
  const map = object as unknown as ConfigMap;
  writeMetadata(on, object, { namespaced: true });
  w.write(0, '\nData\n====\n');
  for (const key of Object.keys(map.data ?? {}).sort()) w.write(0, `${key}:\n----\n${map.data![key]}\n\n`);
  w.write(0, '\nBinaryData\n====\n');
  for (const key of Object.keys(map.binaryData ?? {}).sort())
    w.write(0, `${key}: ${decodedByteLength(map.binaryData![key]!)} bytes\n`);
  w.write(0, '\n');
  await writeEvents(on, object);
}

export async function describeSecret(on: DescribeContext, object: KubeObject): Promise<void> {
  const { w } = on;
  const secret = object as unknown as Secret;
  writeMetadata(on, object, { namespaced: true });
  w.write(0, `\nType:\t${secret.type ?? ''}\n`);
  w.write(0, '\nData\n====\n');
  for (const key of Object.keys(secret.data ?? {}).sort()) {
    const value = secret.data![key]!;
    const shown =
      key === 'token' && secret.type === 'kubernetes.io/service-account-token'
        ? atob(value)
        : `${decodedByteLength(value)} bytes`;
    w.write(0, `${key}:\t${shown}\n`);
  }
}

export async function describeServiceAccount(on: DescribeContext, object: KubeObject): Promise<void> {
  const { w } = on;
  const account = object as unknown as ServiceAccount;
  writeMetadata(on, object, { namespaced: true });
  const secrets = await listOrEmpty<Secret>(on, object.metadata.namespace, 'secrets');
  const tokens = secrets.filter(
    (each) =>
      each.type === 'kubernetes.io/service-account-token' &&
      each.metadata.annotations?.['kubernetes.io/service-account.name'] === object.metadata.name,
  );
  const known = new Set(secrets.map((each) => each.metadata.name));
  const names = (list: { name?: string }[] | undefined) =>
    (list ?? []).map(({ name = '' }) => (known.has(name) ? name : `${name} (not found)`)).sort();
  writeList(w, 'Image pull secrets', names(account.imagePullSecrets));
  writeList(w, 'Mountable secrets', names(account.secrets));
  writeList(w, 'Tokens', tokens.map((each) => each.metadata.name).sort());
  await writeEvents(on, object);
}

export async function describeNamespace(on: DescribeContext, object: KubeObject): Promise<void> {
  const { w } = on;
  const namespace = object as unknown as Namespace;
  w.write(0, `Name:\t${object.metadata.name}\n`);
  writeLabelsAndAnnotations(w, object.metadata);
  w.write(0, `Status:\t${namespace.status?.phase ?? ''}\n`);
  if (namespace.status?.conditions?.length) {
    w.write(0, 'Conditions:\n  Type\tStatus\tLastTransitionTime\tReason\tMessage\n');
    w.write(1, '----\t------\t------------------\t------\t-------\n');
    for (const each of namespace.status.conditions) {
      w.write(
        1,
        `${each.type}\t${each.status}\t${longTime(each.lastTransitionTime)}\t${each.reason ?? ''}\t${each.message ?? ''}\n`,
      );
    }
  }

  const quotas = await listOrEmpty<ResourceQuota>(on, object.metadata.name, 'resourcequotas');
  w.write(0, quotas.length === 0 ? '\nNo resource quota.\n' : '\nResource Quotas\n');
  for (const quota of quotas) {
    w.write(1, `Name:\t${quota.metadata.name}\n`);
    writeQuotaRows(on, quota, 1, '---');
  }

  const ranges = await listOrEmpty<LimitRange>(on, object.metadata.name, 'limitranges');
  if (ranges.length === 0) {
    w.write(0, '\nNo LimitRange resource.\n');
    return;
  }
  w.write(0, '\nResource Limits\n');
  writeLimitsHeader(on, ' ');
  for (const range of ranges) writeLimits(on, range, ' ');
}

function writeQuotaRows({ w }: DescribeContext, quota: ResourceQuota, level: number, dashes = '----'): void {
  const hard = (quota.status?.hard ?? {}) as { [name: string]: string };
  const used = (quota.status?.used ?? {}) as { [name: string]: string };
  w.write(level, 'Resource\tUsed\tHard\n');
  w.write(level, `--------\t${dashes}\t${dashes}\n`);
  for (const name of Object.keys(hard).sort()) w.write(level, `${name}\t${used[name] ?? '0'}\t${hard[name]}\n`);
}

function writeLimitsHeader({ w }: DescribeContext, indent: string): void {
  w.write(0, `${indent}Type\tResource\tMin\tMax\tDefault Request\tDefault Limit\tMax Limit/Request Ratio\n`);
  w.write(0, `${indent}----\t--------\t---\t---\t---------------\t-------------\t-----------------------\n`);
}

function writeLimits({ w }: DescribeContext, range: LimitRange, indent: string): void {
  for (const item of range.spec?.limits ?? []) {
    const lists = [item.min, item.max, item.defaultRequest, item.default, item.maxLimitRequestRatio] as (
      | { [name: string]: string }
      | undefined
    )[];
    const names = [...new Set(lists.flatMap((list) => Object.keys(list ?? {})))].sort();
    for (const name of names) {
      const cells = lists.map((list) => (list?.[name] === undefined ? '-' : canonicalQuantity(list[name])));
      w.write(0, `${indent}${item.type}\t${name}\t${cells.join('\t')}\n`);
    }
  }
}

export async function describeResourceQuota(on: DescribeContext, object: KubeObject): Promise<void> {
  writeHead(on.w, object.metadata);
  const quota = object as unknown as ResourceQuota;
  if (quota.spec?.scopes?.length) on.w.write(0, `Scopes:\t${[...quota.spec.scopes].sort().join(', ')}\n`);
  writeQuotaRows(on, quota, 0);
}

export async function describeLimitRange(on: DescribeContext, object: KubeObject): Promise<void> {
  writeHead(on.w, object.metadata);
  writeLimitsHeader(on, '');
  writeLimits(on, object as unknown as LimitRange, '');
}

export async function describePriorityClass(on: DescribeContext, object: KubeObject): Promise<void> {
  const { w } = on;
  const priority = object as unknown as PriorityClass;
  w.write(0, `Name:\t${object.metadata.name}\n`);
  w.write(0, `Value:\t${priority.value ?? 0}\n`);
  w.write(0, `GlobalDefault:\t${priority.globalDefault ?? false}\n`);
  w.write(0, `PreemptionPolicy:\t${priority.preemptionPolicy ?? ''}\n`);
  w.write(0, `Description:\t${priority.description ?? ''}\n`);
  w.write(0, `Annotations:\t${pairsText(object.metadata.annotations)}\n`);
  await writeEvents(on, object);
}

export async function describePersistentVolume(on: DescribeContext, object: KubeObject): Promise<void> {
  const { w, now } = on;
  const volume = object as unknown as PersistentVolume;
  const { spec } = volume;
  writeMetadata(on, object, { namespaced: false });
  w.write(0, `Finalizers:\t[${(object.metadata.finalizers ?? []).join(' ')}]\n`);
  w.write(0, `StorageClass:\t${spec.storageClassName ?? ''}\n`);
  w.write(0, `Status:\t${storageStatus(volume, now)}\n`);
  const claim = spec.claimRef ? `${spec.claimRef.namespace}/${spec.claimRef.name}` : '';
  w.write(0, `Claim:\t${claim}\n`);
  w.write(0, `Reclaim Policy:\t${spec.persistentVolumeReclaimPolicy ?? ''}\n`);
  w.write(0, `Access Modes:\t${modesText(spec.accessModes)}\n`);
  if (spec.volumeMode) w.write(0, `VolumeMode:\t${spec.volumeMode}\n`);
  w.write(0, `Capacity:\t${spec.capacity?.['storage'] ?? ''}\n`);
  writeNodeAffinity(on, volume);
  w.write(0, `Message:\t${volume.status?.message ?? ''}\n`);
  writeVolumeSource(on, volume);
  await writeEvents(on, object);
}

function writeNodeAffinity({ w }: DescribeContext, { spec }: PersistentVolume): void {
  if (!spec.nodeAffinity) {
    w.write(0, 'Node Affinity:\t<none>\n');
    return;
  }
  const terms = spec.nodeAffinity.required?.nodeSelectorTerms ?? [];
  w.write(0, 'Node Affinity:\n');
  w.write(1, terms.length > 0 ? 'Required Terms:\t\n' : 'Required Terms:\t<none>\n');
  for (const [termIndex, term] of terms.entries()) {
    w.write(2, `Term ${termIndex}:\t`);
    term.matchExpressions?.forEach((each, i) => {
      const operator = (each.operator ?? '').toLowerCase();
      const values = each.values?.length ? ` [${each.values.join(', ')}]` : '';
      if (i > 0) w.write(3, '\t');
      w.write(0, `${each.key} ${operator}${values}\n`);
    });
  }
}

function writeVolumeSource({ w }: DescribeContext, { spec }: PersistentVolume): void {
  w.write(0, 'Source:\n');
  if (spec.hostPath) {
    w.write(2, 'Type:\tHostPath (bare host directory volume)\n');
    w.write(2, `Path:\t${spec.hostPath.path}\n`);
    w.write(2, `HostPathType:\t${spec.hostPath.type ?? '<none>'}\n`);
  } else if (spec.local) {
    w.write(2, 'Type:\tLocalVolume (a persistent volume backed by local storage on a node)\n');
    w.write(2, `Path:\t${spec.local.path}\n`);
  } else if (spec.nfs) {
    w.write(2, 'Type:\tNFS (an NFS mount that lasts the lifetime of a pod)\n');
    w.write(2, `Server:\t${spec.nfs.server}\n`);
    w.write(2, `Path:\t${spec.nfs.path}\n`);
    w.write(2, `ReadOnly:\t${spec.nfs.readOnly ?? false}\n`);
  } else if (spec.csi) {
    w.write(2, 'Type:\tCSI (a Container Storage Interface (CSI) volume source)\n');
    w.write(2, `Driver:\t${spec.csi.driver}\n`);
    w.write(2, `FSType:\t${spec.csi.fsType ?? ''}\n`);
    w.write(2, `VolumeHandle:\t${spec.csi.volumeHandle}\n`);
    w.write(2, `ReadOnly:\t${spec.csi.readOnly ?? false}\n`);
    const attributes = spec.csi.volumeAttributes ?? {};
    w.write(2, 'VolumeAttributes:\t');
    const keys = Object.keys(attributes).sort();
    if (keys.length === 0) w.write(0, '<none>\n');
    keys.forEach((key, i) => {
      if (i > 0) w.write(2, '\t');
      w.write(0, `    ${key}=${attributes[key]}\n`);
    });
  } else w.write(1, '<unknown>\n');
}

export async function describePersistentVolumeClaim(on: DescribeContext, object: KubeObject): Promise<void> {
  const { w, now, kube } = on;
  const claim = object as unknown as PersistentVolumeClaim;
  writeHead(w, object.metadata);
  w.write(0, `StorageClass:\t${claim.spec.storageClassName ?? ''}\n`);
  w.write(0, `Status:\t${storageStatus(claim, now)}\n`);
  w.write(0, `Volume:\t${claim.spec.volumeName ?? ''}\n`);
  writeLabelsAndAnnotations(w, object.metadata);
  w.write(0, `Finalizers:\t[${(object.metadata.finalizers ?? []).join(' ')}]\n`);
  const boundStatus = claim.spec.volumeName ? claim.status : undefined;
  w.write(0, `Capacity:\t${boundStatus?.capacity?.['storage'] ?? ''}\n`);
  w.write(0, `Access Modes:\t${modesText(boundStatus?.accessModes)}\n`);
  if (claim.spec.volumeMode) w.write(0, `VolumeMode:\t${claim.spec.volumeMode}\n`);
  const pods = await kube.client.json<{ items: Pod[] }>(apiPath`/api/v1/namespaces/${object.metadata.namespace}/pods`);
  const users = pods.items.filter((pod) =>
    pod.spec.volumes?.some((volume) => volume.persistentVolumeClaim?.claimName === object.metadata.name),
  );
  writeList(w, 'Used By', users.map((pod) => pod.metadata.name).sort());
  await writeEvents(on, object);
}

export async function describeStorageClass(on: DescribeContext, object: KubeObject): Promise<void> {
  const { w } = on;
  const storage = object as unknown as StorageClass;
  w.write(0, `Name:\t${object.metadata.name}\n`);
  const isDefault = object.metadata.annotations?.['storageclass.kubernetes.io/is-default-class'] === 'true';
  w.write(0, `IsDefaultClass:\t${isDefault ? 'Yes' : 'No'}\n`);
  w.write(0, `Annotations:\t${pairsText(object.metadata.annotations)}\n`);
  w.write(0, `Provisioner:\t${storage.provisioner}\n`);
  w.write(0, `Parameters:\t${pairsText(storage.parameters)}\n`);
  w.write(0, `AllowVolumeExpansion:\t${optionalBooleanText(storage.allowVolumeExpansion)}\n`);
  const options = storage.mountOptions ?? [];
  if (options.length === 0) w.write(0, 'MountOptions:\t<none>\n');
  else {
    w.write(0, 'MountOptions:\n');
    for (const option of options) w.write(1, `${option}\n`);
  }
  if (storage.reclaimPolicy) w.write(0, `ReclaimPolicy:\t${storage.reclaimPolicy}\n`);
  if (storage.volumeBindingMode) w.write(0, `VolumeBindingMode:\t${storage.volumeBindingMode}\n`);
  await writeEvents(on, object);
}

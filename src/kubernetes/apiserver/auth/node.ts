// The node authorizer limits a kubelet to the objects that its pods reference (plugin/pkg/auth/authorizer/node).

import { attempt } from '../../../base/lib/errors.ts';
import { emulationName } from '../../api/emulation.ts';
import type { PersistentVolume, Pod, ResourceSlice, VolumeAttachment } from '../../api/generated/types.ts';
import { parseFieldSelector } from '../../api/selection/fields.ts';
import { type Collection, type EventSink, nodeNameOf } from '../storage/collection.ts';
import type { Entry, StoreEvent } from '../storage/entry.ts';
import type { WatchCache } from '../storage/watch-cache.ts';
import type { AuthorizationAttributes, Authorizer, Verdict } from './authorizer.ts';
import { nodeRules } from './default-roles.ts';
import { rule } from './role-notation.ts';
import { ruleAllows } from './rules.ts';

const podPrefix = '/registry/pods/';
const volumePrefix = '/registry/persistentvolumes/';
const attachmentPrefix = '/registry/volumeattachments/';
const slicePrefix = '/registry/resourceslices/';
// Upstream's authorizer allows ResourceSlices per node, in addition to the system:node rules.
const rules = [...nodeRules, rule('create,get,list,patch,update,delete,watch | resource.k8s.io | resourceslices')];
const readVerbs = ['get', 'list', 'watch'];
const allow: Verdict = { decision: 'allow', reason: '' };
const noOpinion = (reason: string): Verdict => ({ decision: 'none', reason });

interface References {
  pods: Set<string>;
  persistentvolumes: Set<string>;
  secrets: Set<string>;
  configmaps: Set<string>;
  persistentvolumeclaims: Set<string>;
  serviceaccounts: Set<string>;
  resourceclaims: Set<string>;
  volumeattachments: Set<string>;
  resourceslices: Set<string>;
}

/** The node name, if the user is a node. */
export function nodeOf(name: string, groups: readonly string[]): string | undefined {
  return groups.includes('system:nodes') && name.startsWith('system:node:')
    ? name.slice('system:node:'.length)
    : undefined;
}

/** Indexes pods by node for the lifetime of their watch cache collection. */
class BoundPods implements EventSink {
  /** Undefined once the collection stops sending events. */
  collection: Collection | undefined;
  readonly #onChange: (node: string) => void;
  readonly #byNode = new Map<string, Map<string, Entry>>();

  constructor(collection: Collection, onChange: (node: string) => void) {
    this.collection = collection;
    this.#onChange = onChange;
    for (const entry of collection.entries.values()) this.#put(entry);
    collection.follow(this);
  }

  on(node: string): Pod[] {
    return [...(this.#byNode.get(node)?.values() ?? [])].map(({ object }) => object as unknown as Pod);
  }

  event({ type, entry, previous }: StoreEvent): boolean {
    if (previous) {
      const node = nodeNameOf(previous);
      const onNode = this.#byNode.get(node);
      onNode?.delete(entry.key);
      if (onNode?.size === 0) this.#byNode.delete(node);
      this.#onChange(node);
    }
    if (type !== 'DELETED') this.#put(entry);
    return true;
  }

  cut(): void {
    this.collection = undefined;
  }

  #put(entry: Entry): void {
    const node = nodeNameOf(entry);
    if (node === '') return;
    const onNode = this.#byNode.get(node) ?? new Map<string, Entry>();
    this.#byNode.set(node, onNode.set(entry.key, entry));
    this.#onChange(node);
  }
}

export function nodeAuthorizer(cache: WatchCache): Authorizer {
  let pods: BoundPods | undefined;
  let indexedStamp = '';
  const index = new Map<string, References>();

  function referencesOf(node: string): References | undefined {
    const collection = cache.collection(podPrefix);
    const volumes = cache.collection(volumePrefix);
    const attachments = cache.collection(attachmentPrefix);
    const slices = cache.collection(slicePrefix);
    const stamp = `${cache.fills} ${volumes.changes} ${attachments.changes} ${slices.changes}`;
    if (stamp !== indexedStamp || pods?.collection !== collection) index.clear();
    indexedStamp = stamp;
    if (pods?.collection !== collection) pods = new BoundPods(collection, (changed) => index.delete(changed));
    let found = index.get(node);
    if (!found) {
      found = collect(
        pods.on(node),
        volumes.list(volumePrefix).map(({ object }) => object as unknown as PersistentVolume),
      );
      for (const { object } of attachments.list(attachmentPrefix)) {
        const { metadata, spec } = object as unknown as VolumeAttachment;
        if (spec.nodeName === node) found.volumeattachments.add(metadata.name);
      }
      for (const { object } of slices.list(slicePrefix)) {
        const { metadata, spec } = object as unknown as ResourceSlice;
        if (spec.nodeName === node) found.resourceslices.add(metadata.name);
      }
      index.set(node, found);
    }
    return found;
  }

  return {
    authorize(attributes) {
      const { user } = attributes;
      const node = nodeOf(user.name, user.groups);
      if (node === undefined) return noOpinion('');
      if (!rules.some((rule) => ruleAllows(rule, attributes))) return noOpinion('');
      return restricted(attributes, node, referencesOf);
    },
  };
}

function restricted(
  attributes: AuthorizationAttributes,
  node: string,
  referencesOf: (node: string) => References | undefined,
): Verdict {
  const { isResource, group, resource, subresource, verb, namespace, name } = attributes;
  if (!isResource) return allow;
  const related = (kind: keyof References): Verdict => {
    if (name === '') return noOpinion('No Object name found');
    return referencesOf(node)?.[kind].has(namespace ? `${namespace}/${name}` : name)
      ? allow
      : noOpinion(`no relationship found between node '${node}' and this object`);
  };
  switch (group === '' ? resource : `${resource}.${group}`) {
    case 'secrets':
      return related('secrets');
    case 'configmaps':
      // Drydock-specific: this ConfigMap configures the nodes themselves. `rules` allows only reads.
      return namespace === 'kube-system' && name === emulationName ? allow : related('configmaps');
    case 'persistentvolumeclaims':
    case 'persistentvolumes':
      return related(resource as 'persistentvolumeclaims' | 'persistentvolumes');
    case 'serviceaccounts':
      return subresource === 'token' || verb === 'get' ? related('serviceaccounts') : noOpinion('');
    case 'resourceclaims.resource.k8s.io':
      return related('resourceclaims');
    case 'volumeattachments.storage.k8s.io':
      return related('volumeattachments');
    case 'nodes':
      if (name === node || verb === 'create') return allow;
      if (!readVerbs.includes(verb))
        return noOpinion(`node '${node}' cannot ${verb} node '${name}', only its own Node object`);
      return noOpinion(`node '${node}' cannot read ${name ? `'${name}'` : 'all nodes'}, only its own Node object`);
    case 'pods':
      if (subresource !== '') return allow;
      if (verb === 'get') return related('pods');
      if (verb !== 'list' && verb !== 'watch') return allow;
      return selectsNode(attributes.fieldSelector, node)
        ? allow
        : noOpinion('can only list/watch pods with spec.nodeName field selector');
    case 'resourceslices.resource.k8s.io':
      // NodeRestriction checks the node of a new slice.
      if (verb === 'create') return allow;
      if (name !== '') return related('resourceslices');
      return selectsNode(attributes.fieldSelector, node)
        ? allow
        : noOpinion('can only list/watch/deletecollection resourceslices with nodeName field selector');
    case 'leases.coordination.k8s.io':
      if (namespace !== 'kube-node-lease')
        return noOpinion(`can only access leases in the "kube-node-lease" system namespace`);
      if (verb !== 'create' && name !== node)
        return noOpinion('can only access node lease with the same name as the requesting node');
      return allow;
    case 'csinodes.storage.k8s.io':
      if (verb !== 'create' && name !== node)
        return noOpinion('can only access CSINode with the same name as the requesting node');
      return allow;
    default:
      return allow;
  }
}

function selectsNode(selector: string | undefined, node: string): boolean {
  return (
    attempt(() =>
      parseFieldSelector(selector ?? '').some(
        ({ field, operator, value }) => field === 'spec.nodeName' && operator !== '!=' && value === node,
      ),
    ) ?? false
  );
}

function collect(pods: readonly Pod[], volumes: readonly PersistentVolume[]): References {
  const out: References = {
    pods: new Set(),
    persistentvolumes: new Set(),
    secrets: new Set(),
    configmaps: new Set(),
    persistentvolumeclaims: new Set(),
    serviceaccounts: new Set(),
    resourceclaims: new Set(),
    volumeattachments: new Set(),
    resourceslices: new Set(),
  };
  for (const { spec, metadata, status } of pods) {
    const add = (set: Set<string>, name: string | undefined) => name && set.add(`${metadata.namespace}/${name}`);
    add(out.pods, metadata.name);
    add(out.serviceaccounts, spec.serviceAccountName ?? 'default');
    for (const { name } of spec.imagePullSecrets ?? []) add(out.secrets, name);
    for (const container of [...spec.containers, ...(spec.initContainers ?? []), ...(spec.ephemeralContainers ?? [])]) {
      for (const source of container.envFrom ?? []) {
        add(out.secrets, source.secretRef?.name);
        add(out.configmaps, source.configMapRef?.name);
      }
      for (const { valueFrom } of container.env ?? []) {
        add(out.secrets, valueFrom?.secretKeyRef?.name);
        add(out.configmaps, valueFrom?.configMapKeyRef?.name);
      }
    }
    for (const volume of spec.volumes ?? []) {
      add(out.secrets, volume.secret?.secretName);
      add(out.configmaps, volume.configMap?.name);
      add(out.persistentvolumeclaims, volume.persistentVolumeClaim?.claimName);
      if (volume.ephemeral) add(out.persistentvolumeclaims, `${metadata.name}-${volume.name}`);
      add(out.secrets, volume.csi?.nodePublishSecretRef?.name);
      for (const source of volume.projected?.sources ?? []) {
        add(out.secrets, source.secret?.name);
        add(out.configmaps, source.configMap?.name);
      }
    }
    for (const claim of status?.resourceClaimStatuses ?? []) add(out.resourceclaims, claim.resourceClaimName);
    for (const claim of spec.resourceClaims ?? []) add(out.resourceclaims, claim.resourceClaimName);
    add(out.resourceclaims, status?.extendedResourceClaimStatus?.resourceClaimName);
  }
  for (const { metadata, spec } of volumes) {
    const { claimRef, csi } = spec;
    if (!claimRef || !out.persistentvolumeclaims.has(`${claimRef.namespace}/${claimRef.name}`)) continue;
    out.persistentvolumes.add(metadata.name);
    for (const reference of [csi?.nodePublishSecretRef, csi?.nodeStageSecretRef, csi?.nodeExpandSecretRef])
      if (reference) out.secrets.add(`${reference.namespace}/${reference.name}`);
  }
  return out;
}

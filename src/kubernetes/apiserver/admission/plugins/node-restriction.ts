// NodeRestriction limits a kubelet's writes to its own Node and pods (plugin/pkg/admission/noderestriction).

import { deepEqual } from '../../../../base/lib/deep-equal.ts';
import type { AuthenticationV1TokenRequest, Node, Pod, ResourceSlice } from '../../../api/generated/types.ts';
import { newForbidden } from '../../../api/status.ts';
import { nodeOf } from '../../auth/node.ts';
import type { KubeObject } from '../../object.ts';
import type { Catalog } from '../../registry/catalog.ts';
import type { AdmissionAttributes, AdmissionPlugin } from '../admission.ts';

type Refuse = (why: string) => Error;

export function nodeRestriction(catalog: Catalog): AdmissionPlugin {
  const podOf = async (namespace: string, name: string) =>
    (await catalog.registry('', 'pods').get(namespace, name)).object as unknown as Pod;
  return {
    name: 'NodeRestriction',
    mutate(attributes) {
      const { resource, operation, subresource, namespace, user, name } = attributes;
      const node = nodeOf(user.name, user.groups);
      if (node === undefined || operation === 'CONNECT') return undefined;
      const refuse: Refuse = (why) => newForbidden(resource.groupResource, name, why);
      const qualifiedResource = resource.group === '' ? resource.resource : `${resource.resource}.${resource.group}`;
      switch (qualifiedResource) {
        case 'nodes':
          admitNode(attributes, node, refuse);
          return undefined;
        case 'pods':
          if (subresource === 'eviction') {
            return podOf(namespace, name).then((pod) => {
              if (pod.spec.nodeName !== node)
                throw refuse(`node ${node} can only evict pods with spec.nodeName set to itself`);
              return undefined;
            });
          }
          admitPod(attributes, node, refuse);
          return undefined;
        case 'serviceaccounts':
          return subresource === 'token' ? admitToken(attributes, node, refuse, podOf) : undefined;
        case 'leases.coordination.k8s.io':
          if (namespace !== 'kube-node-lease')
            throw refuse(`can only access leases in the "kube-node-lease" system namespace`);
          if (name !== node) throw refuse('can only access node lease with the same name as the requesting node');
          return undefined;
        case 'csinodes.storage.k8s.io':
          if (name !== node) throw refuse('can only access CSINode with the same name as the requesting node');
          return undefined;
        case 'resourceslices.resource.k8s.io': {
          const slice = (attributes.object ?? attributes.old) as unknown as ResourceSlice | undefined;
          if (slice && slice.spec.nodeName !== node)
            throw refuse('can only create ResourceSlice with the same NodeName as the requesting node');
          return undefined;
        }
        default:
          return undefined;
      }
    },
  };
}

function admitNode({ operation, subresource, object, old, name }: AdmissionAttributes, node: string, refuse: Refuse) {
  const who = `node ${JSON.stringify(node)}`;
  const target = object?.metadata.name ?? name;
  if (target !== node) throw refuse(`${who} is not allowed to modify node ${JSON.stringify(target)}`);
  if (!object) return;
  const reserved = changedLabels(object, old).filter(isReservedLabel);
  if (operation === 'CREATE') {
    if (reserved.length > 0) throw refuse(`${who} is not allowed to set the following labels: ${reserved.join(', ')}`);
    if (object.metadata.ownerReferences?.length) throw refuse(`${who} is not allowed to set ownerReferences`);
  }
  if (operation !== 'UPDATE' || !old) return;
  const taints = (it: KubeObject) => (it as unknown as Node).spec?.taints ?? [];
  if (subresource === '' && !deepEqual(taints(object), taints(old)))
    throw refuse(`${who} is not allowed to modify taints`);
  if (reserved.length > 0) throw refuse(`${who} is not allowed to modify labels: ${reserved.join(', ')}`);
  if (!deepEqual(object.metadata.ownerReferences ?? [], old.metadata.ownerReferences ?? []))
    throw refuse(`${who} is not allowed to modify ownerReferences`);
}

/** Keys of added, removed and changed labels. */
function changedLabels(object: KubeObject, old: KubeObject | undefined): string[] {
  const now = object.metadata.labels ?? {};
  const before = old?.metadata.labels ?? {};
  return [...new Set([...Object.keys(now), ...Object.keys(before)])].filter((key) => now[key] !== before[key]).sort();
}

// Labels that a kubelet may set on its own Node (pkg/kubelet/apis/well_known_labels.go).
const kubeletLabels = new Set([
  'kubernetes.io/hostname',
  'kubernetes.io/arch',
  'kubernetes.io/os',
  'beta.kubernetes.io/arch',
  'beta.kubernetes.io/os',
  'beta.kubernetes.io/instance-type',
  'node.kubernetes.io/instance-type',
  'node.kubernetes.io/windows-build',
  'failure-domain.beta.kubernetes.io/zone',
  'failure-domain.beta.kubernetes.io/region',
  'failure-domain.kubernetes.io/zone',
  'failure-domain.kubernetes.io/region',
  'topology.kubernetes.io/zone',
  'topology.kubernetes.io/region',
]);
const within = (domain: string, parent: string) => domain === parent || domain.endsWith(`.${parent}`);

/** Whether kubelets may not set this label. Workload isolation relies on nodes being unable to assign it. */
export function isReservedLabel(label: string): boolean {
  const domain = label.includes('/') ? (label.split('/')[0] as string) : '';
  if (within(domain, 'node-restriction.kubernetes.io')) return true;
  if (!within(domain, 'kubernetes.io') && !within(domain, 'k8s.io')) return false;
  return !kubeletLabels.has(label) && !within(domain, 'kubelet.kubernetes.io') && !within(domain, 'node.kubernetes.io');
}

function admitPod({ operation, subresource, object, old }: AdmissionAttributes, node: string, refuse: Refuse) {
  const who = `node ${JSON.stringify(node)}`;
  if (operation === 'CREATE' && subresource === '') {
    admitMirrorPod(object as unknown as Pod, who, node, refuse);
    return;
  }
  const pod = old as unknown as Pod | undefined;
  if (!pod) return;
  if (pod.spec.nodeName !== node) {
    const verb = operation === 'DELETE' ? 'delete pods' : 'update status for pods';
    throw refuse(`${who} can only ${verb} with spec.nodeName set to itself`);
  }
  if (subresource === 'status' && object && changedLabels(object, old).length > 0)
    throw refuse(`${who} cannot update labels through pod status`);
}

/** A mirror pod represents a static pod, so it may not reference other API objects. */
function admitMirrorPod({ metadata, spec }: Pod, who: string, node: string, refuse: Refuse) {
  if (metadata.annotations?.['kubernetes.io/config.mirror'] === undefined)
    throw refuse(`pod does not have "kubernetes.io/config.mirror" annotation, ${who} can only create mirror pods`);
  if (spec.nodeName !== node) throw refuse(`${who} can only create pods with spec.nodeName set to itself`);
  const owners = metadata.ownerReferences ?? [];
  if (owners.some(({ kind, name }) => kind !== 'Node' || name !== node))
    throw refuse(`${who} can only create pods with an owner reference set to itself`);
  const refuseReference = (what: string) => refuse(`${who} can not create pods that reference ${what}`);
  if (spec.serviceAccountName) throw refuseReference('a service account');
  const containers = [...spec.containers, ...(spec.initContainers ?? [])];
  const volumeSources = [
    ...(spec.volumes ?? []),
    ...(spec.volumes ?? []).flatMap(({ projected }) => projected?.sources ?? []),
  ] as { secret?: unknown; configMap?: unknown; persistentVolumeClaim?: unknown }[];
  const envSources = containers.flatMap(({ env = [] }) => env.map(({ valueFrom }) => valueFrom));
  const envFromSources = containers.flatMap(({ envFrom = [] }) => envFrom);

  const usesSecret =
    volumeSources.some(({ secret }) => secret) ||
    envSources.some((source) => source?.secretKeyRef) ||
    envFromSources.some((source) => source.secretRef);
  if (usesSecret) throw refuseReference('secrets');
  const usesConfigMap =
    volumeSources.some(({ configMap }) => configMap) ||
    envSources.some((source) => source?.configMapKeyRef) ||
    envFromSources.some((source) => source.configMapRef);
  if (usesConfigMap) throw refuseReference('configmaps');
  if (volumeSources.some(({ persistentVolumeClaim }) => persistentVolumeClaim))
    throw refuseReference('persistentvolumeclaims');
}

/** A node may only request tokens bound to its own pods. */
async function admitToken(
  { object, namespace }: AdmissionAttributes,
  node: string,
  refuse: Refuse,
  podOf: (namespace: string, name: string) => Promise<Pod>,
): Promise<undefined> {
  const { boundObjectRef: bound } = (object as unknown as AuthenticationV1TokenRequest).spec;
  if (bound?.apiVersion !== 'v1' || bound.kind !== 'Pod' || !bound.name)
    throw refuse('node requested token not bound to a pod');
  if (!bound.uid) throw refuse('node requested token with a pod binding without a uid');
  const pod = await podOf(namespace, bound.name);
  if (pod.metadata.uid !== bound.uid) {
    throw refuse(
      `the UID in the bound object reference (${bound.uid}) does not match the UID in record. The object might have been deleted and then recreated`,
    );
  }
  if (pod.spec.nodeName !== node) throw refuse('node requested token bound to a pod scheduled on a different node');
  return undefined;
}

// Chooses the objects that the graph shows.

import { rootCertificateConfigMaps } from '../../../addons/system-namespaces.ts';
import type { ReplicaSet } from '../../../kubernetes/api/generated/types.ts';
import { byRevision } from '../../../kubernetes/api/helpers/deployment-revision.ts';
import type { KubeObject } from '../../state/kube.ts';
import type { Objects } from './types.ts';

/** Such as "GatewayClass.gateway.networking.k8s.io". */
const classKind = /Class\..*\.k8s\.io$/;
/** The current and the previous one. */
const shownRevisions = 2;

const ownerUid = ({ metadata }: KubeObject) => metadata.ownerReferences?.[0]?.uid;

/** Objects that exist without anyone having created them, and Helm's release records. */
function isBackground(kind: string, { metadata: { namespace, name, labels } }: KubeObject): boolean {
  if (kind === 'ConfigMap') return rootCertificateConfigMaps.includes(name);
  if (kind === 'Secret') return labels?.['owner'] === 'helm';
  if (kind === 'Service' || kind === 'EndpointSlice') return namespace === 'default' && name === 'kubernetes';
  return !namespace && classKind.test(kind);
}

/** `history` holds the empty ReplicaSets that are older than their Deployment's previous revision. */
export function visibleObjects(
  objects: Objects,
  inNamespace: (namespace: string) => boolean,
  isSelected: (kind: string, object: KubeObject) => boolean = () => false,
): { current: KubeObject[]; history: KubeObject[] } {
  const withPods = new Set(objects.get('Pod')?.map(ownerUid));
  const replicaSets = (objects.get('ReplicaSet') ?? []).filter(ownerUid) as ReplicaSet[];
  const old = new Set<KubeObject>(
    [...Map.groupBy(replicaSets, ownerUid).values()]
      .flatMap((siblings) => siblings.sort((a, b) => byRevision(b, a)).slice(shownRevisions))
      .filter(({ spec, metadata }) => spec?.replicas === 0 && !withPods.has(metadata.uid)),
  );
  const all = [...objects].flatMap(([kind, list]) =>
    list.filter((object: KubeObject & { spec?: { claimRef?: { namespace?: string } } }) => {
      const namespace = kind === 'PersistentVolume' ? object.spec?.claimRef?.namespace : object.metadata.namespace;
      return (!namespace || inNamespace(namespace)) && (!isBackground(kind, object) || isSelected(kind, object));
    }),
  );
  return { current: all.filter((object) => !old.has(object)), history: all.filter((object) => old.has(object)) };
}

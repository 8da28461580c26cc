// How the custom resources of add-ons appear in the cluster view.

import type { Gateway, HTTPRoute } from '../../addons/gateway-api/api.ts';
import type { KnativeService, Revision } from '../../addons/knative-serving/api/types.ts';
import { counted } from '../common/counted.ts';
import { type KubeObject, keyOf } from '../state/kube.ts';
import type { Chip } from './resource-groups.ts';

type Condition = { type: string; status: string; reason?: string | undefined };
type Status = Pick<Chip, 'note' | 'tone'>;

export interface AddonKind {
  /** The namespace of the add-on's controllers. The kind is watched while it exists. */
  systemNamespace: string;
  apiGroup: string;
  kind: string;
  resource: string;
  short: string;
  group: 'Workloads' | 'Network';
  /** The label that holds the object's name on its pods. */
  podLabel?: string;
  status(object: never, pods: number): Status;
}

/** `note` if the conditions of these types are all true, else the reason of the worst. */
function statusOf(conditions: readonly Condition[] | undefined, types: readonly string[], note: string): Status {
  const relevant = conditions?.filter(({ type }) => types.includes(type)) ?? [];
  const worst = relevant.find(({ status }) => status === 'False') ?? relevant.find(({ status }) => status !== 'True');
  if (!worst && relevant.length > 0) return { note, tone: 'good' };
  return { note: worst?.reason || 'Pending', tone: worst?.status === 'False' ? 'failed' : 'short' };
}

const knative = {
  systemNamespace: 'knative-serving',
  apiGroup: 'serving.knative.dev',
  group: 'Workloads',
  status: ({ status }: KnativeService | Revision, pods: number) =>
    statusOf(status?.conditions, ['Ready'], pods === 0 ? 'scaled to zero' : counted(pods, 'pod')),
} as const;
const gatewayApi = {
  systemNamespace: 'gateway-system',
  apiGroup: 'gateway.networking.k8s.io',
  group: 'Network',
} as const;

export const addonKinds: readonly AddonKind[] = [
  { ...knative, kind: 'Service', resource: 'services', short: 'ksvc', podLabel: 'serving.knative.dev/service' },
  { ...knative, kind: 'Revision', resource: 'revisions', short: 'rev', podLabel: 'serving.knative.dev/revision' },
  {
    ...gatewayApi,
    kind: 'Gateway',
    resource: 'gateways',
    short: 'gtw',
    podLabel: 'gateway.networking.k8s.io/gateway-name',
    status: ({ status }: Gateway) =>
      statusOf(status?.conditions, ['Accepted', 'Programmed'], status?.addresses?.[0]?.value ?? ''),
  },
  {
    ...gatewayApi,
    kind: 'HTTPRoute',
    resource: 'httproutes',
    short: 'httproute',
    status: ({ spec, status }: HTTPRoute) =>
      statusOf(
        status?.parents?.flatMap(({ conditions }) => conditions ?? []),
        ['Accepted', 'ResolvedRefs'],
        spec?.hostnames?.join(', ') || 'any host',
      ),
  },
];

export function addonChip(of: AddonKind, object: KubeObject, allPods: readonly KubeObject[]): Chip {
  const { namespace, name } = object.metadata;
  const kind = `${of.kind}.${of.apiGroup}`;
  const pods = allPods.filter(
    ({ metadata }) => of.podLabel && metadata.namespace === namespace && metadata.labels?.[of.podLabel] === name,
  );
  const status = of.status(object as never, pods.filter(({ metadata }) => !metadata.deletionTimestamp).length);
  return { key: `${kind} ${keyOf(object)}`, kind, short: of.short, namespace, name, pods: pods.map(keyOf), ...status };
}

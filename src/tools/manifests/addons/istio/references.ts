// The references of Istio's kinds.

import type { Field } from '../../rules/field.ts';
import {
  byName,
  byObject,
  clusterScoped,
  type KindRules,
  labelMapsAt,
  type NameReference,
  namesAt,
  partsAt,
  type Reference,
  type Rules,
  selectorsAt,
  servicePortsAt,
} from '../../rules/reference.ts';

/** As the namespace of a reference, the empty string stands for all of them. */
const anyNamespace = '';
const serviceHost = /^(?<name>[\w-]+)(?:\.(?<namespace>[\w-]+)\.svc\.cluster\.local)?$/;
const principal = /^cluster\.local\/ns\/(?<namespace>[\w-]+)\/sa\/(?<name>[\w.-]+)$/;

/** A host is a short name or a Service's full DNS name. Other hosts are outside the cluster. */
function serviceOf(host: Field, options?: Partial<NameReference>): NameReference[] {
  const { name, namespace } = serviceHost.exec(host.text)?.groups ?? {};
  return name ? [byName(host, 'Service', { name, namespace, ...options })] : [];
}

function destination(field: Field, edge?: 'routes to'): Reference[] {
  const host = field.get('host');
  const shortName = (each: Field) => serviceOf(each)[0]?.name ?? each.text;
  return [
    ...serviceOf(host, { edge, parts: servicePortsAt(field, 'port.number') }),
    {
      by: 'part',
      field,
      kind: 'DestinationRule.networking.istio.io',
      namespace: anyNamespace,
      where: (rule) =>
        rule.all('spec.host').some((each) => each.text.startsWith('*') || shortName(each) === shortName(host)),
      parts: partsAt(field, 'subset', 'subset', (rule) => rule.all('spec.subsets.name')),
    },
  ];
}

function gateway(field: Field, edge?: 'routes to'): NameReference[] {
  const parts = field.text.split('/');
  const name = parts.at(-1) ?? '';
  const namespace = parts.at(-2);
  if (name === 'mesh') return [];
  return [byName(field, 'Gateway.networking.istio.io', { name, namespace, edge, reversed: true })];
}

function serviceAccountOf(field: Field): NameReference[] {
  const { namespace, name } = principal.exec(field.text)?.groups ?? {};
  if (!name) return [];
  return [byName(field, 'ServiceAccount', { namespace, name, optional: name === 'default' })];
}

const policy: KindRules = {
  references(root) {
    // A policy in the root namespace applies to the whole mesh.
    const scope = root.get('metadata.namespace').text === 'istio-system' ? { namespace: anyNamespace } : {};
    const sourceNamespaces = namesAt(root, 'spec.rules.from.source.namespaces', 'Namespace', clusterScoped);
    return [
      ...selectorsAt(root, 'spec.selector', 'Pod', scope),
      ...labelMapsAt(root, 'spec.workloadSelector.labels', 'Pod', scope),
      ...root.all('spec.targetRef|targetRefs').map((ref) => byObject(ref, 'Service', scope)),
      ...sourceNamespaces.filter(({ name }) => !name.includes('*')),
      ...root.all('spec.rules.from.source.principals').flatMap(serviceAccountOf),
    ];
  },
};

export const istioRules: Rules = {
  'VirtualService.networking.istio.io': {
    references: (root) => [
      ...root.all('spec.http|tcp|tls.route.destination').flatMap((field) => destination(field, 'routes to')),
      ...root.all('spec.http.mirror').flatMap((field) => destination(field)),
      ...root.all('spec.http.mirrors.destination').flatMap((field) => destination(field)),
      ...root.all('spec.gateways').flatMap((field) => gateway(field, 'routes to')),
      ...root.all('spec.http|tcp|tls.match.gateways').flatMap((field) => gateway(field)),
      ...root.all('spec.hosts').flatMap((host) => serviceOf(host, { optional: true })),
      ...root.all('spec.http.delegate').map((ref) => byObject(ref, 'VirtualService.networking.istio.io')),
    ],
  },
  'DestinationRule.networking.istio.io': {
    references: (root) => [
      ...serviceOf(root.get('spec.host'), { edge: 'applies to' }).flatMap((service) => [
        service,
        ...labelMapsAt(root, 'spec.subsets.labels', 'Pod', { namespace: service.namespace, service }),
      ]),
      ...selectorsAt(root, 'spec.workloadSelector', 'Pod'),
    ],
  },
  'Gateway.networking.istio.io': {
    // The gateway's pods, and the Secrets that they read, can be in any namespace.
    references: (root) => [
      ...labelMapsAt(root, 'spec.selector', 'Pod', { namespace: anyNamespace }),
      ...namesAt(root, 'spec.servers.tls.credentialName', 'Secret', { namespace: anyNamespace }),
    ],
  },
  'Sidecar.networking.istio.io': policy,
  'EnvoyFilter.networking.istio.io': policy,
  'AuthorizationPolicy.security.istio.io': policy,
  'PeerAuthentication.security.istio.io': policy,
  'RequestAuthentication.security.istio.io': policy,
  'Telemetry.telemetry.istio.io': policy,
};

// Tables of services, endpoints, ingresses, nodes and events.
// `columns` in columns.ts explains the marks after column names, such as * and #.

import type {
  CoreV1Event,
  EndpointSlice,
  Endpoints,
  EventsV1Event,
  Ingress,
  IngressClass,
  IPAddress,
  NetworkPolicy,
  Node,
  Service,
  ServiceCIDR,
} from '../generated/types.ts';
import { formatLabels } from '../selection/labels.ts';
import { translateTimestampSince } from '../time.ts';
import { age, columns, firstFew, none, selectorCell, sorted, unset } from './columns.ts';

function ingressAddresses(ingress: readonly { ip?: string; hostname?: string }[] | undefined): string {
  const addresses = new Set<string>();
  for (const { ip, hostname } of ingress ?? []) {
    const address = ip || hostname;
    if (address) addresses.add(address);
  }
  return sorted(addresses).join(',');
}

function externalIp(service: Service): string {
  const { spec } = service;
  const external = spec.externalIPs ?? [];
  if (spec.type === 'ExternalName') return spec.externalName ?? '';
  if (spec.type === 'LoadBalancer') {
    const addresses = [ingressAddresses(service.status?.loadBalancer?.ingress), ...external].filter(Boolean);
    return addresses.length > 0 ? addresses.join(',') : '<pending>';
  }
  return external.length > 0 ? external.join(',') : none;
}

export const serviceColumns = columns<Service>(
  'Name|Type|Cluster-IP|External-IP|Port(s)|Age|Selector*',
  (service, now) => {
    const ports = (service.spec.ports ?? []).map(({ port, nodePort, protocol }) => {
      const numbers = nodePort ? `${port}:${nodePort}` : port;
      return `${numbers}/${protocol ?? 'TCP'}`;
    });
    return [
      service.metadata.name,
      service.spec.type ?? 'ClusterIP',
      service.spec.clusterIPs?.[0] || service.spec.clusterIP || none,
      externalIp(service),
      ports.length > 0 ? ports.join(',') : none,
      age(service, now),
      formatLabels(service.spec.selector),
    ];
  },
);

const hostPort = (host: string, port: number) => (host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`);

export const endpointsColumns = columns<Endpoints>('Name|Endpoints|Age', (endpoints, now) => {
  const { subsets = [] } = endpoints;
  const list: string[] = [];
  for (const subset of subsets) {
    const ports = subset.ports ?? [];
    const ips = (subset.addresses ?? []).map(({ ip }) => ip);
    if (ports.length === 0) list.push(...ips);
    for (const { port } of ports) {
      for (const ip of ips) list.push(hostPort(ip, port));
    }
  }
  return [endpoints.metadata.name, subsets.length > 0 ? firstFew(list) : none, age(endpoints, now)];
});

export const endpointSliceColumns = columns<EndpointSlice>('Name|AddressType|Ports|Endpoints|Age', (slice, now) => {
  const ports = (slice.ports ?? []).map((port) => (port.port === undefined ? (port.name ?? '*') : String(port.port)));
  const addresses = (slice.endpoints ?? []).flatMap((endpoint) => endpoint.addresses);
  return [
    slice.metadata.name,
    slice.addressType,
    firstFew(ports) || unset,
    firstFew(addresses) || unset,
    age(slice, now),
  ];
});

const maxHostsShown = 3;

/** The first three hosts. The "more" count includes all later rules, with or without a host. */
function hostsCell(hosts: readonly string[]): string {
  const list: string[] = [];
  let more = false;
  for (const host of hosts) {
    if (list.length === maxHostsShown) more = true;
    else if (host) list.push(host);
  }
  if (list.length === 0) return '*';
  return list.join(',') + (more ? ` + ${hosts.length - maxHostsShown} more...` : '');
}

export const ingressColumns = columns<Ingress>('Name|Class|Hosts|Address|Ports|Age', (ingress, now) => [
  ingress.metadata.name,
  ingress.spec?.ingressClassName ?? none,
  hostsCell((ingress.spec?.rules ?? []).map((rule) => rule.host ?? '')),
  ingressAddresses(ingress.status?.loadBalancer?.ingress),
  (ingress.spec?.tls ?? []).length > 0 ? '80, 443' : '80',
  age(ingress, now),
]);

const withGroup = (name: string, group?: string) => (group ? `${name}.${group}` : name);

export const ingressClassColumns = columns<IngressClass>('Name|Controller|Parameters|Age', (ingressClass, now) => {
  const { metadata, spec } = ingressClass;
  const name = metadata?.name ?? '';
  const parameters = spec?.parameters;
  const isDefault = metadata?.annotations?.['ingressclass.kubernetes.io/is-default-class'] === 'true';
  return [
    isDefault ? `${name} (default)` : name,
    spec?.controller ?? '',
    parameters ? `${withGroup(parameters.kind, parameters.apiGroup)}/${parameters.name}` : none,
    age(ingressClass, now),
  ];
});

export const networkPolicyColumns = columns<NetworkPolicy>('Name|Pod-Selector|Age', (p, now) => [
  p.metadata.name,
  selectorCell(p.spec?.podSelector),
  age(p, now),
]);

function parentRefCell({ spec }: IPAddress): string {
  if (!spec?.parentRef) return none;
  const { resource, group, namespace, name } = spec.parentRef;
  const parts = [withGroup(resource, group).toLowerCase(), namespace, name];
  return parts.filter(Boolean).join('/');
}

/** As upstream, rows have one more cell than there are columns. */
export const ipAddressColumns = columns<IPAddress>('Name|ParentRef', (address, now) => [
  address.metadata.name,
  parentRefCell(address),
  age(address, now),
]);

export const serviceCidrColumns = columns<ServiceCIDR>('Name|CIDRs|Age', (c, now) => [
  c.metadata.name,
  (c.spec?.cidrs ?? []).join(','),
  age(c, now),
]);

/** Ready, NotReady or Unknown, with SchedulingDisabled when cordoned. */
function nodeStatus(node: Node): string {
  const ready = node.status?.conditions?.find((c) => c.type === 'Ready');
  let status = 'Unknown';
  if (ready) status = ready.status === 'True' ? 'Ready' : 'NotReady';
  return node.spec.unschedulable ? `${status},SchedulingDisabled` : status;
}

/** From node-role.kubernetes.io/<role> and kubernetes.io/role labels, in order; "<none>" when there is none. */
function nodeRoles(node: Node): string {
  const roles = new Set<string>();
  for (const [key, value] of Object.entries(node.metadata.labels ?? {})) {
    if (key.startsWith('node-role.kubernetes.io/')) roles.add(key.slice('node-role.kubernetes.io/'.length));
    else if (key === 'kubernetes.io/role') roles.add(value);
  }
  roles.delete('');
  return sorted(roles).join(',') || none;
}

export const nodeColumns = columns<Node>(
  'Name|Status|Roles|Age|Version|Internal-IP*|External-IP*|OS-Image*|Kernel-Version*|Container-Runtime*',
  (node, now) => {
    const address = (type: string) => node.status?.addresses?.find((a) => a.type === type)?.address ?? none;
    const info = node.status?.nodeInfo;
    return [
      node.metadata.name,
      nodeStatus(node),
      nodeRoles(node),
      age(node, now),
      info?.kubeletVersion ?? '',
      address('InternalIP'),
      address('ExternalIP'),
      info?.osImage || '<unknown>',
      info?.kernelVersion || '<unknown>',
      info?.containerRuntimeVersion || '<unknown>',
    ];
  },
);

const eventSpec = 'Last Seen|Type|Reason|Object|Subobject*|Source*|Message|First Seen*|Count*|Name*';

interface EventView {
  name: string;
  first?: string;
  last?: string;
  type?: string;
  reason?: string;
  object?: { kind?: string; name?: string; fieldPath?: string };
  source: string;
  message?: string;
  count: number;
}

function objectCell({ object }: EventView): string {
  const kind = (object?.kind ?? '').toLowerCase();
  return object?.name ? `${kind}/${object.name}` : kind;
}

const eventCells = (event: EventView, now: number) => [
  translateTimestampSince(event.last, now),
  event.type ?? '',
  event.reason ?? '',
  objectCell(event),
  event.object?.fieldPath ?? '',
  event.source,
  (event.message ?? '').trim(),
  translateTimestampSince(event.first, now),
  event.count,
  event.name,
];

const sourceCell = (component = '', host = '') => (host ? `${component}, ${host}` : component);

export const eventColumns = columns<CoreV1Event>(eventSpec, (e, now) =>
  eventCells(
    {
      name: e.metadata.name,
      first: e.firstTimestamp || e.eventTime,
      last: e.series?.lastObservedTime || e.lastTimestamp || e.firstTimestamp || e.eventTime,
      type: e.type,
      reason: e.reason,
      object: e.involvedObject,
      source: sourceCell(e.source?.component || e.reportingComponent, e.source?.host || e.reportingInstance),
      message: e.message,
      count: e.series?.count ?? (e.count || 1),
    },
    now,
  ),
);

export const eventsV1Columns = columns<EventsV1Event>(eventSpec, (e, now) =>
  eventCells(
    {
      name: e.metadata.name,
      first: e.deprecatedFirstTimestamp || e.eventTime,
      last: e.series?.lastObservedTime || e.deprecatedLastTimestamp || e.deprecatedFirstTimestamp || e.eventTime,
      type: e.type,
      reason: e.reason,
      object: e.regarding,
      source: sourceCell(
        e.deprecatedSource?.component || e.reportingController,
        e.deprecatedSource?.host || e.reportingInstance,
      ),
      message: e.note,
      count: e.series?.count ?? (e.deprecatedCount || 1),
    },
    now,
  ),
);

// The filters and tables of `istioctl proxy-config`.

import { proxyPorts } from '../../../addons/istio/api/index.ts';
import type { FilterChain, MeshListener, MeshProxyConfig } from '../../../addons/istio/proxy/config.ts';
import type { PathMatch, RouteSource, UpstreamCluster } from '../../../addons/routing/model.ts';
import { bool, type FlagSpec, type Flags, int, text } from '../../../base/command/flags.ts';
import { parseIp } from '../../../kubernetes/api/util/ip.ts';
import { proxyId } from './client.ts';
import type { Row } from './output.ts';

type Read = <T>(path: string) => Promise<T>;

export interface View {
  name: string;
  alias: string;
  flags: FlagSpec[];
  /** `value` is for JSON and YAML. The first row is the header. */
  load(read: Read, flags: Flags, now: number): Promise<{ value: unknown; rows: Row[] }>;
}

async function configOf(read: Read): Promise<MeshProxyConfig> {
  const { config } = await read<{ config?: MeshProxyConfig }>('/config_dump');
  if (!config) throw new Error('the proxy has not received a configuration from istiod');
  return config;
}

function filters(...names: string[]): FlagSpec[] {
  return names.map((name) => {
    const help = `Filter by ${name}`;
    return name === 'port' ? int(name, help) : text(name, help);
  });
}

const verboseFlag = bool('verbose', 'Show a row for each match', { default: 'true' });

function matchesFilters(flags: Flags, fields: Record<string, string | number>): boolean {
  return Object.entries(fields).every(([name, value]) => {
    const wanted = flags.string(name).toLowerCase();
    const isUnset = wanted === '' || wanted === '0';
    return isUnset || wanted === String(value).toLowerCase();
  });
}

const sorted = (rows: Row[]) => rows.sort((a, b) => a.join(' ').localeCompare(b.join(' '), 'en', { numeric: true }));

const sourceName = (source: RouteSource | undefined, ...kinds: string[]) =>
  source && kinds.includes(source.kind) ? proxyId(source) : '';

function clusterFields({ name, originalDestination, endpoints }: UpstreamCluster) {
  const [direction = '-', port = '-', subset, fqdn = name] = name.includes('|') ? name.split('|') : [];
  let type = 'EDS';
  if (originalDestination) type = 'ORIGINAL_DST';
  else if (endpoints.some(({ ip }) => !parseIp(ip))) type = 'STRICT_DNS';
  else if (direction === '-') type = 'STATIC';
  return { fqdn, port, subset: subset || '-', direction, type };
}

const cluster: View = {
  name: 'cluster',
  alias: 'c',
  flags: filters('fqdn', 'direction', 'subset', 'port'),
  async load(read, flags) {
    const value = (await configOf(read)).clusters.filter((each) => {
      const { port, subset, direction } = clusterFields(each);
      return each.name.includes(flags.string('fqdn')) && matchesFilters(flags, { port, subset, direction });
    });
    const rows = value.map((each) => [
      ...Object.values(clusterFields(each)),
      sourceName(each.source, 'DestinationRule'),
    ]);
    return {
      value,
      rows: [['SERVICE FQDN', 'PORT', 'SUBSET', 'DIRECTION', 'TYPE', 'DESTINATION RULE'], ...sorted(rows)],
    };
  },
};

/** As in Envoy, the inbound ports are shown as matches of the one listener that receives them all. */
function listenerFields({ direction, address = '0.0.0.0', port = proxyPorts.outbound, filterChains }: MeshListener) {
  const types = filterChains.flatMap(({ protocol }) =>
    protocol === 'auto' ? ['HTTP', 'TCP'] : protocol.toUpperCase(),
  );
  return {
    address,
    port: direction === 'inbound' ? proxyPorts.inbound : port,
    type: [...new Set(types)].sort().join('+'),
  };
}

function chainRows(owner: MeshListener, { serverNames, protocol, http, tcp }: FilterChain): Row[] {
  const { address, port } = listenerFields(owner);
  const conditions: string[] = [];
  if (serverNames) conditions.push(`SNI: ${serverNames}`);
  if (owner.direction === 'inbound' && owner.port) conditions.push(`Addr: *:${owner.port}`);
  const row = (match: string[], destination: string) => [address, port, match.join('; ') || 'ALL', destination];

  const rows: Row[] = [];
  if (http && protocol !== 'tcp') {
    const match = protocol === 'auto' ? ['App: http/1.1', ...conditions] : conditions;
    rows.push(row(match, `Route: ${http.routes}`));
  }
  if (tcp && protocol !== 'http') {
    const clusters = tcp.backends.map((backend) => backend.cluster).join();
    rows.push(row(conditions, clusters.includes('|') ? `Cluster: ${clusters}` : clusters));
  }
  return rows;
}

const listener: View = {
  name: 'listener',
  alias: 'l',
  flags: [...filters('address', 'port', 'type'), verboseFlag],
  async load(read, flags) {
    const value = (await configOf(read)).listeners
      .filter((each) => matchesFilters(flags, listenerFields(each)))
      .sort((a, b) => listenerFields(a).port - listenerFields(b).port);
    if (!flags.bool('verbose')) {
      const rows = value.map((each) => Object.values(listenerFields(each)));
      return { value, rows: [['ADDRESSES', 'PORT', 'TYPE'], ...rows] };
    }
    const rows = value.flatMap((each) => each.filterChains.flatMap((chain) => chainRows(each, chain)));
    return { value, rows: [['ADDRESSES', 'PORT', 'MATCH', 'DESTINATION'], ...rows] };
  },
};

function formatPath({ type, value }: PathMatch = { type: 'prefix', value: '/' }): string {
  const formats = { exact: value, prefix: `${value}*`, regex: `regex ${value}`, segmentPrefix: `PathPrefix:${value}` };
  return formats[type];
}

const maxShownDomains = 2;

function formatDomains(domains: string[]): string {
  const shown = domains.slice(0, maxShownDomains).join(', ');
  const hiddenCount = domains.length - maxShownDomains;
  return hiddenCount > 0 ? `${shown} + ${hiddenCount} more...` : shown;
}

const route: View = {
  name: 'route',
  alias: 'r',
  flags: [...filters('name'), verboseFlag],
  async load(read, flags) {
    const value = (await configOf(read)).routes.filter(({ name }) => matchesFilters(flags, { name }));
    if (!flags.bool('verbose')) {
      return {
        value,
        rows: [['NAME', 'VIRTUAL HOSTS'], ...value.map(({ name, virtualHosts }) => [name, virtualHosts.length])],
      };
    }
    const rows = value.flatMap(({ name, virtualHosts }) =>
      virtualHosts.flatMap((host) => {
        const start = [name, host.name ?? '', formatDomains(host.domains)];
        if (host.routes.length === 0) return [[...start, '/*', '404']];
        return host.routes.map(({ match, source }) => [
          ...start,
          formatPath(match?.path),
          sourceName(source, 'VirtualService', 'HTTPRoute'),
        ]);
      }),
    );
    return { value, rows: [['NAME', 'VHOST NAME', 'DOMAINS', 'MATCH', 'VIRTUAL SERVICE'], ...rows] };
  },
};

interface ClusterStatus {
  name: string;
  host_statuses: {
    address: { socket_address: { address: string; port_value: number } };
    health_status: { eds_health_status: string; failed_outlier_check?: boolean };
  }[];
}

const endpoint: View = {
  name: 'endpoint',
  alias: 'ep',
  flags: filters('address', 'port', 'cluster', 'status'),
  async load(read, flags) {
    const { cluster_statuses } = await read<{ cluster_statuses: ClusterStatus[] }>('/clusters?format=json');
    const rows: Row[] = [];
    const value = [];
    for (const { name, host_statuses } of cluster_statuses) {
      const hostStatuses = [];
      for (const host of host_statuses) {
        const { address, port_value: port } = host.address.socket_address;
        const { eds_health_status: status, failed_outlier_check: failedOutlierCheck } = host.health_status;
        if (!matchesFilters(flags, { address, port, status, cluster: name })) continue;
        rows.push([`${address}:${port}`, status, failedOutlierCheck ? 'FAILED' : 'OK', name]);
        hostStatuses.push({
          address: { socketAddress: { address, portValue: port } },
          healthStatus: { edsHealthStatus: status, failedOutlierCheck },
        });
      }
      if (hostStatuses.length > 0) value.push({ name, hostStatuses });
    }
    return { value, rows: [['ENDPOINT', 'STATUS', 'OUTLIER CHECK', 'CLUSTER'], ...sorted(rows)] };
  },
};

type Certificate = Record<'serial_number' | 'valid_from' | 'expiration_time' | 'pem', string>;

const secret: View = {
  name: 'secret',
  alias: 's',
  flags: [],
  async load(read, _, now) {
    const { certificates } = await read<{ certificates: Record<'cert_chain' | 'ca_cert', Certificate[]>[] }>('/certs');
    const secrets = certificates.flatMap(({ cert_chain, ca_cert }) => [
      ...cert_chain.map((each) => ({ ...each, name: 'default', type: 'Cert Chain' })),
      ...ca_cert.map((each) => ({ ...each, name: 'ROOTCA', type: 'CA' })),
    ]);
    const dynamicActiveSecrets = secrets.map(({ name, type, pem }) => {
      const data = { inlineBytes: btoa(pem) };
      if (type === 'CA') return { name, secret: { name, validationContext: { trustedCa: data } } };
      return { name, secret: { name, tlsCertificate: { certificateChain: data } } };
    });
    const rows = secrets.map(({ name, type, serial_number, valid_from: from, expiration_time: to }) => {
      const isValid = Date.parse(from) <= now && now < Date.parse(to);
      return [name, type, 'ACTIVE', String(isValid), serial_number, to, from];
    });
    return {
      value: { dynamicActiveSecrets },
      rows: [['RESOURCE NAME', 'TYPE', 'STATUS', 'VALID CERT', 'SERIAL NUMBER', 'NOT AFTER', 'NOT BEFORE'], ...rows],
    };
  },
};

export const views = [cluster, endpoint, listener, route, secret];

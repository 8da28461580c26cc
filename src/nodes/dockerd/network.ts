// The daemon's networks: a bridge for each, and a veth pair for each container on it. Containers reach their own
// networks and the node. Egress is rejected, so that a download fails at once instead of timing out.
// A sandbox is created on docker0, and `attach` rewires it to match the container's record.

import type { Env } from '../../base/env/env.ts';
import { randomHex } from '../../base/env/random.ts';
import { since } from '../../base/lib/async/date-steps.ts';
import { setNewest } from '../../base/lib/set-newest.ts';
import { cidrContains, parseCidrBlock } from '../../kubernetes/api/util/ip.ts';
import type { Agent } from '../machine/agent.ts';
import { PodSandboxes, type PodSandboxRecord } from '../v86/containers/pod-sandboxes.ts';
import { attemptRules, nodeConnectionAttempts } from '../v86/network/connection-attempts.ts';
import { applyNftables, runWithInput } from '../v86/network/nftables.ts';
import { macAddress } from '../v86/os.ts';
import {
  type Connections,
  type ContainerRecord,
  defaultGateway,
  endpointOf,
  isActive,
  isPredefined,
  type NetworkRecord,
  shortId,
} from './api.ts';
import { EgressMonitor, egressTimeoutSeconds } from './egress.ts';
import { resolverAddress, serveNames } from './embedded-dns.ts';
import { hostNetworkHostsFile, hostsFile, validateHostName } from './hosts-file.ts';
import { addressesOf } from './names.ts';

const defaultSubnet = '172.17.0.0/16';
/**
 * Docker's default pools, without 172.18.0.0/16, which the nodes use: 172.19.0.0/16 to 172.31.0.0/16, and then
 * 192.168.0.0/20 to 192.168.240.0/20.
 */
const subnets = [
  ...Array.from({ length: 13 }, (_, i) => `172.${19 + i}.0.0/16`),
  ...Array.from({ length: 16 }, (_, i) => `192.168.${16 * i}.0/20`),
];

/** A subnet's first address is its gateway. */
const firstContainerHostNumber = 2;
const bridgeMtu = '1500';
const bridgeMacPrefix = '02:44';
const attemptsTable = 'docker_diagnostics';
const maxFailedLookups = 8;

const validNetworkName = /^[a-zA-Z0-9][\w.-]{0,127}$/;
/** The CIDR at the start of each line that `ip route` prints. */
const routeDestinations = /^[\d.]+\/\d+/gm;

/** A documentation address (RFC 5737): a lookup is rejected and recorded like any other egress. */
export const dns = { servers: ['192.0.2.53'], searches: [], options: ['timeout:1', 'attempts:1'] };

const bridgeOf = ({ name, id }: NetworkRecord) => (name === 'bridge' ? 'docker0' : `br-${shortId(id)}`);
/** Appends the network's prefix length to an address: 172.19.0.2/16. */
const withPrefix = (ip: string, { subnet }: NetworkRecord) => subnet.replace(/.*\//, `${ip}/`);

function overlap(first: string, second: string): boolean {
  const a = parseCidrBlock(first);
  const b = parseCidrBlock(second);
  if (!a || !b) return false;
  return cidrContains(a, b.ip) || cidrContains(b, a.ip);
}

/** Accepts traffic within a bridge, drops it between bridges, and records and rejects egress. */
function isolationRules(bridges: string[]): string {
  const allBridges = bridges.map((name) => `"${name}"`).join(',');
  const acceptWithinBridge = bridges.map((name) => `iifname "${name}" oifname "${name}" accept`).join('\n');
  return `table ip docker {
  set egress { type ipv4_addr; flags dynamic, timeout; timeout ${egressTimeoutSeconds}s; size 1024; }
  chain forward { type filter hook forward priority -10; }
}
flush chain ip docker forward
table ip docker {
  chain forward {
    iifname != { ${allBridges} } accept
    ${acceptWithinBridge}
    oifname { ${allBridges} } drop
    update @egress { ip saddr }
    reject
  }
}
`;
}

interface Member {
  sandbox: PodSandboxRecord;
  /** By network name: the two ends of the veth pair. */
  links: Map<string, { host: string; device: string }>;
  resolver?: AbortController;
  /** When each name last failed to resolve, oldest first. */
  failedLookups: Map<string, number>;
  /** What was last written to /etc/hosts. The container's own edits last until this changes. */
  hosts?: string;
}

/** Agent steps that update a container's /etc/hosts. */
function hostsSteps(member: Member, content: string): string[] {
  if (content === member.hosts) return [];
  member.hosts = content;
  return ['file', `${member.sandbox.directory}/hosts`, '644', content];
}

/** The caller runs one change at a time. */
export class DockerdNetworks {
  readonly sandboxes: PodSandboxes;
  readonly egress: EgressMonitor;
  all: NetworkRecord[];
  private readonly env: Env;
  private readonly agent: Agent;
  private readonly members = new Map<ContainerRecord, Member>();

  constructor(env: Env, agent: Agent) {
    this.env = env;
    this.agent = agent;
    this.egress = new EgressMonitor(env, agent);
    this.all = [this.describe('host', 'host'), this.describe('none', 'null')];
    this.sandboxes = new PodSandboxes(env, agent, 'docker0');
    const cidrs = { podCidr: defaultSubnet, clusterCidr: defaultSubnet };
    this.sandboxes.configure({ nodeName: env.name, nodeIp: defaultGateway, ...cidrs, routes: [] });
  }

  async start(): Promise<void> {
    const recordAttempts = attemptRules(attemptsTable, ['docker0', 'br-*']);
    await this.addBridge(this.describe('bridge', 'bridge', defaultSubnet), recordAttempts);
  }

  async connectionsOf(record: ContainerRecord): Promise<Connections> {
    const addresses = Object.values(record.networks).map(({ ip }) => ip);
    // An older attempt was made by another container with the same address.
    const maxAgeMs = since(this.env.clock, record.status.createdAt);
    const all = await nodeConnectionAttempts(this.agent, attemptsTable);
    const lookups = [...(this.members.get(record)?.failedLookups ?? [])];
    return {
      attempts: all.filter(({ source, ageMs }) => addresses.includes(source) && ageMs <= maxAgeMs),
      failedLookups: lookups.reverse().map(([name, time]) => ({ name, time })),
    };
  }

  find(reference: string): NetworkRecord {
    const named = this.all.find(({ name }) => name === reference);
    if (named) return named;
    const [match, ...others] = this.all.filter(({ id }) => reference && id.startsWith(reference));
    if (!match || others.length > 0) throw new Error(`network ${reference} not found`);
    return match;
  }

  async create(name: string, labels: Record<string, string> = {}): Promise<NetworkRecord> {
    if (isPredefined(name) || name === 'default') {
      throw new Error(`operation is not permitted on predefined ${name} network`);
    }
    if (!validNetworkName.test(name)) {
      throw new Error(`invalid network name (${name}), only [a-zA-Z0-9][a-zA-Z0-9_.-] are allowed`);
    }
    if (this.all.some((each) => each.name === name)) throw new Error(`network with name ${name} already exists`);

    const { stdout } = await this.agent.run({ command: ['/bin/ip', '-4', 'route'] });
    const routes = new TextDecoder().decode(stdout).match(routeDestinations) ?? [];
    const subnet = subnets.find((each) => !routes.some((route) => overlap(route, each)));
    if (!subnet) throw new Error('all predefined address pools have been fully subnetted');
    return this.addBridge({ ...this.describe(name, 'bridge', subnet), labels });
  }

  /** As in Docker, a stopped container does not hold the network, and cannot start without it. */
  async remove(reference: string): Promise<void> {
    const network = this.find(reference);
    const { name, id } = network;
    if (isPredefined(name)) throw new Error(`${name} is a pre-defined network and cannot be removed`);
    const users = [...this.members.keys()].filter(({ networks }) => Object.hasOwn(networks, name));
    if (users.some(isActive)) {
      throw new Error(`error while removing network: network ${name} id ${id} has active endpoints`);
    }
    for (const record of users) await this.unplug(record, name);
    await this.agent.batch(['link-delete', bridgeOf(network)]);
    this.all = this.all.filter((each) => each !== network);
    await this.isolate();
  }

  /** Validates the networks that a container adds to its `present` ones, and returns them as in its record. */
  endpoints(wanted: { name: string; aliases?: string[] }[], present: string[] = []): ContainerRecord['networks'] {
    const entries = wanted.map(({ name, aliases = [] }) => {
      const network = this.find(name === 'default' ? 'bridge' : name);
      const mode = [...present, network.name].find((each) => each === 'host' || each === 'none');
      if (mode && present.length + wanted.length > 1) {
        throw new Error(`container cannot be connected to multiple networks with one of them in ${mode} mode`);
      }
      for (const alias of aliases) validateHostName('network alias', alias);
      if (isPredefined(network.name) && aliases.length > 0) {
        throw new Error('network-scoped aliases are only supported for user-defined networks');
      }
      return [network.name, { ip: '', aliases }];
    });
    return Object.fromEntries(entries);
  }

  add(record: ContainerRecord, sandbox: PodSandboxRecord): void {
    const { id, ip } = sandbox.status;
    const links: Member['links'] = new Map();
    if (ip) links.set('bridge', { host: `veth${id.slice(0, 8)}`, device: 'eth0' });
    this.members.set(record, { sandbox, links, failedLookups: new Map() });
  }

  async delete(record: ContainerRecord): Promise<void> {
    const member = this.members.get(record);
    member?.resolver?.abort();
    // The kernel destroys a namespace lazily, but these addresses are reused at once.
    for (const name of member?.links.keys() ?? []) {
      if (name !== 'bridge') await this.unplug(record, name);
    }
    this.members.delete(record);
  }

  async connect(record: ContainerRecord, reference: string, aliases: string[]): Promise<void> {
    const { name } = this.find(reference);
    if (Object.hasOwn(record.networks, name)) {
      throw new Error(`endpoint with name ${record.name} already exists in network ${name}`);
    }
    if (name === 'host') throw new Error('container cannot be connected to the host network');
    Object.assign(record.networks, this.endpoints([{ name, aliases }], Object.keys(record.networks)));
    if (isActive(record)) await this.attach(record);
  }

  async disconnect(record: ContainerRecord, reference: string): Promise<void> {
    const name = Object.hasOwn(record.networks, reference) ? reference : this.find(reference).name;
    if (!Object.hasOwn(record.networks, name)) {
      throw new Error(`container ${record.status.id} is not connected to network ${name}`);
    }
    if (name === 'host') throw new Error('container cannot be disconnected from the host network');
    delete record.networks[name];
    await this.unplug(record, name);
    if (isActive(record)) await this.attach(record);
  }

  /** Creates the container's missing interfaces, and updates its default route, hosts file and resolver. */
  async attach(record: ContainerRecord): Promise<void> {
    const member = this.members.get(record);
    if (!member) return;
    const { sandbox, links } = member;
    const { directory, config } = sandbox;
    if (config.hostNetwork) {
      const [nodeHosts] = await this.agent.read(['/etc/hosts']);
      return this.agent.batch(hostsSteps(member, hostNetworkHostsFile(record, new TextDecoder().decode(nodeHosts))));
    }
    const wanted = Object.entries(record.networks)
      .map(([name, endpoint]) => ({ network: this.find(name), endpoint }))
      .filter(({ network }) => network.subnet);
    if (!wanted.some(({ network }) => network.name === 'bridge')) await this.unplug(record, 'bridge');

    // Commands for `ip` in the container's network namespace.
    const inside: string[] = [];
    for (const { network, endpoint } of wanted) {
      endpoint.ip ||= network.name === 'bridge' ? sandbox.status.ip : this.freeAddress(network);
      if (links.has(network.name)) continue;
      const device = await this.plug(member, network, endpoint.ip);
      inside.push(`address add ${withPrefix(endpoint.ip, network)} brd + dev ${device}`, `link set ${device} up`);
    }

    const [first] = wanted;
    const ip = first?.endpoint.ip ?? '';
    const steps = hostsSteps(member, hostsFile(record, ip));

    if (!member.resolver && wanted.some(({ network }) => network.name !== 'bridge')) {
      member.resolver = new AbortController();
      const lookUp = (name: string) => {
        const addresses = addressesOf(name, record, [...this.members.keys()]);
        if (addresses.length > 0) {
          member.failedLookups.delete(name);
        } else {
          this.egress.recordFailedLookup(record, name);
          setNewest(member.failedLookups, name, this.env.clock.now(), maxFailedLookups);
        }
        return addresses;
      };
      // A running container may have its own server on the port.
      await serveNames(this.env, this.agent, `${directory}/net`, member.resolver.signal, lookUp).catch(() => {});
      inside.push(`address add ${resolverAddress}/32 dev lo`);
      steps.push('file', `${directory}/resolv.conf`, '644', `nameserver ${resolverAddress}\noptions ndots:0\n`);
    }

    if (first && (inside.length > 0 || ip !== record.ip)) {
      inside.push(`route replace default via ${first.network.gateway}\n`);
      await runWithInput(this.agent, ['nsenter', `-n${directory}/net`, ...ipBatch], inside.join('\n'));
    }
    record.ip = ip;
    if (steps.length > 0) await this.agent.batch(steps);
  }

  /** Creates a veth pair between a container and a network's bridge. Resolves with the container's device. */
  private async plug({ sandbox, links }: Member, network: NetworkRecord, ip: string): Promise<string> {
    const host = `veth${randomHex(this.env.random, 8)}`;
    const devices = [...links.values()].map((link) => link.device);
    const device = firstFree(0, (n) => `eth${n}`, devices);
    const peer = `peer name ${device} address ${macAddress(ip)} netns ${sandbox.directory}/net`;
    await runWithInput(this.agent, ipBatch, `link add ${host} up master ${bridgeOf(network)} type veth ${peer}\n`);
    links.set(network.name, { host, device });
    return device;
  }

  private async unplug(record: ContainerRecord, name: string): Promise<void> {
    const links = this.members.get(record)?.links;
    const link = links?.get(name);
    if (link) await this.agent.batch(['link-delete', link.host]);
    links?.delete(name);
    const endpoint = endpointOf(record, name);
    if (endpoint) endpoint.ip = '';
  }

  private freeAddress({ name, gateway }: NetworkRecord): string {
    const used = [...this.members.keys()].map((record) => endpointOf(record, name)?.ip);
    return firstFree(firstContainerHostNumber, (n) => gateway.replace(/1$/, String(n)), used);
  }

  private describe(name: string, driver: NetworkRecord['driver'], subnet = ''): NetworkRecord {
    const id = randomHex(this.env.random, 64);
    // The subnet's first address: 172.19.0.1 for 172.19.0.0/16.
    const gateway = subnet.replace(/0\/\d+$/, '1');
    return { name, id, driver, subnet, gateway, labels: {}, createdAt: this.env.clock.now() };
  }

  private async addBridge(network: NetworkRecord, moreRules = ''): Promise<NetworkRecord> {
    const bridge = bridgeOf(network);
    await this.agent.batch([
      ...['bridge', bridge, bridgeMtu, 'mac', bridge, macAddress(network.gateway, bridgeMacPrefix)],
      ...['address', bridge, withPrefix(network.gateway, network), 'link-up', bridge],
    ]);
    this.all.push(network);
    await this.isolate(moreRules);
    return network;
  }

  private isolate(moreRules = ''): Promise<void> {
    const bridges = this.all.filter(({ subnet }) => subnet).map(bridgeOf);
    return applyNftables(this.agent, isolationRules(bridges) + moreRules);
  }
}

const ipBatch = ['ip', '-batch', '-'];

function firstFree(from: number, format: (n: number) => string, used: (string | undefined)[]): string {
  let n = from;
  while (used.includes(format(n))) n++;
  return format(n);
}

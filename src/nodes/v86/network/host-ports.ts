// Forwards hostPorts to pods, like the portmap CNI plugin.
// Invariant: the table is rewritten whenever a pod sandbox with host ports is added or removed.

import { Serial } from '../../../base/lib/async/serial.ts';
import { formatIp, isIpv6Address, parseIp } from '../../../kubernetes/api/util/ip.ts';
import type { PortMapping } from '../../../kubernetes/cri/runtime.ts';
import type { Agent } from '../../machine/agent.ts';
import { applyNftables } from './nftables.ts';

/** nftables hook priorities. The standard dstnat is -100. */
const priorities = { beforeDstnat: -110, filter: 0, srcnat: 100 };
const anyAddress = '0.0.0.0';

interface Mapped extends PortMapping {
  ip: string;
}

export class HostPorts {
  readonly #agent: Agent;
  readonly #bridge: string;
  readonly #mapped = new Map<string, Mapped[]>();
  readonly #writes = new Serial();

  constructor(agent: Agent, bridge: string) {
    this.#agent = agent;
    this.#bridge = bridge;
  }

  /** Resolves when the rules are installed. */
  async add(podSandbox: string, ip: string, ports: readonly PortMapping[]): Promise<void> {
    if (ports.length === 0) return;
    this.#mapped.set(
      podSandbox,
      ports.map((port) => ({ ...port, ip })),
    );
    try {
      await this.#write();
    } catch (error) {
      this.#mapped.delete(podSandbox);
      throw error;
    }
  }

  async remove(podSandbox: string): Promise<void> {
    if (this.#mapped.delete(podSandbox)) await this.#write();
  }

  #write(): Promise<void> {
    // route_localnet lets connections to 127.0.0.1 reach pods. It is on only while the table protects the loopback.
    const routeLocalnet = (value: string) =>
      this.#agent.batch(['file', `/proc/sys/net/ipv4/conf/${this.#bridge}/route_localnet`, '644', value]);
    return this.#writes.run(async () => {
      const mapped = [...this.#mapped.values()].flat();
      if (mapped.length === 0) await routeLocalnet('0');
      await applyNftables(this.#agent, hostPortRules(mapped));
      if (mapped.length > 0) await routeLocalnet('1');
    });
  }
}

export function hostPortRules(mapped: readonly Mapped[]): string {
  // The API accepts any text as a hostIP. Nodes and pods are IPv4-only, so anything else receives no traffic.
  const reachable = mapped.flatMap((mapping) => {
    const address = parseIp(mapping.hostIp || anyAddress);
    return address && !isIpv6Address(address) ? { ...mapping, hostIp: formatIp(address) } : [];
  });
  const rules = reachable.map(({ protocol, hostPort, hostIp, containerPort, ip }) => {
    const to = hostIp === anyAddress ? '' : `ip daddr ${hostIp} `;
    return `${to}${protocol.toLowerCase()} dport ${hostPort} dnat to ${ip}:${containerPort}`;
  });
  // A reply to the node's loopback, or to the pod itself, must return through the node's connection tracking.
  const masquerade = [...new Set(reachable.map(({ ip }) => ip))].map(
    (ip) => `ip saddr { 127.0.0.0/8, ${ip} } ip daddr ${ip} masquerade`,
  );
  const chain = (hook: string, type: string, priority: number, body: string[]) => [
    `  chain ${hook} {`,
    `    type ${type} hook ${hook} priority ${priority};`,
    ...body.map((rule) => `    ${rule}`),
    '  }',
  ];
  const skipNonLocal = 'fib daddr type != local return';
  const table = [
    'table ip host-ports {',
    ...chain('prerouting', 'nat', priorities.beforeDstnat, [skipNonLocal, 'ip daddr 127.0.0.0/8 return', ...rules]),
    ...chain('output', 'nat', priorities.beforeDstnat, [skipNonLocal, ...rules]),
    ...chain('postrouting', 'nat', priorities.srcnat, masquerade),
    ...chain('input', 'filter', priorities.filter, [
      'iifname != "lo" ip daddr 127.0.0.0/8 ct state != { established, related } drop',
    ]),
    '}',
  ];
  return ['table ip host-ports', 'delete table ip host-ports', ...(mapped.length === 0 ? [] : table), ''].join('\n');
}

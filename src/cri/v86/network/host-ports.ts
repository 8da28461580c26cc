// Forwards hostPorts to pods, like the portmap CNI plugin.
// Invariant: the table is rewritten whenever a pod sandbox with host ports is added or removed.

import { Serial } from '../../../lib/async/serial.ts';
import type { Agent } from '../../../machine/agent.ts';
import type { PortMapping } from '../../runtime.ts';
import { applyNftables } from './nftables.ts';

interface Mapped extends PortMapping {
  ip: string;
}

export class HostPorts {
  readonly #agent: Agent;
  readonly #mapped = new Map<string, Mapped[]>();
  readonly #writes = new Serial();

  constructor(agent: Agent) {
    this.#agent = agent;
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
    return this.#writes.run(() => applyNftables(this.#agent, hostPortRules([...this.#mapped.values()].flat())));
  }
}

export function hostPortRules(mapped: readonly Mapped[]): string {
  // Nodes and pods are IPv4-only, so an IPv6 hostIP receives no traffic.
  const reachable = mapped.filter(({ hostIp }) => !hostIp?.includes(':'));
  const rules = reachable.map(({ protocol, hostPort, hostIp, containerPort, ip }) => {
    const to = hostIp && hostIp !== '0.0.0.0' ? `ip daddr ${hostIp} ` : '';
    return `    ${to}${protocol.toLowerCase()} dport ${hostPort} dnat to ${ip}:${containerPort}`;
  });
  const chain = (name: string, hook: string) => [
    `  chain ${name} {`,
    `    type nat hook ${hook} priority -110;`,
    '    fib daddr type != local return',
    '    ip daddr 127.0.0.0/8 return',
    ...rules,
    '  }',
  ];
  return [
    'table ip host-ports',
    'delete table ip host-ports',
    ...(rules.length === 0
      ? []
      : ['table ip host-ports {', ...chain('prerouting', 'prerouting'), ...chain('output', 'output'), '}']),
    '',
  ].join('\n');
}

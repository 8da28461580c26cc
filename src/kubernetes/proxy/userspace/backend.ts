// kube-proxy's original userspace mode, which upstream had until v1.25. It listens on a local port for each Service
// port, and the kernel only redirects connections there. It ignores traffic policies and source ranges, and endpoints
// see the node as their client.
// Invariant: a port is open for as long as any rule redirects to it.

import type { Clock } from '../../../base/env/clock.ts';
import type { NodeOs, NodePorts } from '../../cri/node-os.ts';
import type { Backend } from '../backend.ts';
import { portKey } from '../endpoints.ts';
import { renderRemoval, renderTable } from '../nft.ts';
import type { Route } from '../routes.ts';
import { relayTcp, relayUdp } from './relay.ts';
import { RoundRobin } from './round-robin.ts';
import { buildTable, tableName } from './rules.ts';

/** Below the NodePort and ephemeral port ranges. */
const range = { first: 20_000, size: 10_000 };
const maxAttempts = 20;

interface Portal {
  port: number;
  balancer: RoundRobin;
  closing: AbortController;
}

/** Aborting `stopped` closes all ports, as a process exit would. */
export function userspaceBackend(os: NodeOs, ports: NodePorts, clock: Clock, stopped: AbortSignal): Backend {
  const portals = new Map<string, Portal>();
  let opened = 0;
  let applied: { routes: string; rules: string } | undefined;

  async function open({ protocol }: Route): Promise<Portal> {
    const portal = { balancer: new RoundRobin(clock), closing: new AbortController() };
    const signal = AbortSignal.any([stopped, portal.closing.signal]);
    const relay = protocol === 'udp' ? relayUdp : relayTcp;
    for (let tries = 1; ; tries++) {
      const port = range.first + (opened++ % range.size);
      try {
        await relay({ dial: (...to) => os.dial(...to), ports, clock, port, balancer: portal.balancer, signal });
        return { ...portal, port };
      } catch (error) {
        if (tries === maxAttempts) throw error;
      }
    }
  }

  function closeAllExcept(retained: readonly Route[]): void {
    const keys = new Set(retained.map(portKey));
    for (const [key, { closing }] of portals) {
      if (keys.has(key)) continue;
      closing.abort();
      portals.delete(key);
    }
  }

  return {
    async remove() {
      await os.applyNftables(renderRemoval(tableName));
      closeAllExcept([]);
    },
    next(all, node) {
      const routes = all.filter(({ protocol }) => protocol !== 'sctp');
      const text = JSON.stringify(routes);
      if (text === applied?.routes) return undefined;
      const before = applied?.rules;
      return {
        bytes: text.length,
        async write() {
          applied = undefined;
          const redirects: [Route, number][] = [];
          for (const route of routes) {
            const portal = portals.get(portKey(route)) ?? (await open(route));
            portals.set(portKey(route), portal);
            portal.balancer.endpoints = route.anywhere;
            portal.balancer.affinitySeconds = route.affinitySeconds;
            redirects.push([route, portal.port]);
          }
          const rules = renderTable(buildTable(redirects, node));
          if (rules !== before) await os.applyNftables(rules);
          closeAllExcept(routes);
          applied = { routes: text, rules };
        },
      };
    },
  };
}

// kube-proxy as it began, and as upstream had it until v1.25: a program in the middle. It listens at a port of the node for each port of a Service; the kernel only
// leads connections there. It knows no traffic policies and no source ranges, and endpoints see the node as their client.
//
// Invariant: a port is open before a rule leads to it, and until none does.

import type { NodeOs, NodePorts } from '../../cri/node-os.ts';
import type { Clock } from '../../env/clock.ts';
import type { Backend } from '../backend.ts';
import { portKey } from '../endpoints.ts';
import { renderRemoval, renderTable } from '../nft.ts';
import type { Route } from '../routes.ts';
import { relayTcp, relayUdp } from './relay.ts';
import { RoundRobin } from './round-robin.ts';
import { buildTable, tableName } from './rules.ts';

/** Below node ports, and below those that the kernel gives to clients. */
const range = { first: 20_000, size: 10_000 };
const mostTries = 20;

interface Portal {
  port: number;
  balancer: RoundRobin;
  closing: AbortController;
}

/** `stopped`: closes all ports, as the end of the program does. */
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
        if (tries === mostTries) throw error;
      }
    }
  }

  function closeAllBut(kept: readonly Route[]): void {
    const keys = new Set(kept.map(portKey));
    for (const [key, { closing }] of portals) {
      if (keys.has(key)) continue;
      closing.abort();
      portals.delete(key);
    }
  }

  return {
    async remove() {
      await os.applyNftables(renderRemoval(tableName));
      closeAllBut([]);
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
          const led: [Route, number][] = [];
          for (const route of routes) {
            const portal = portals.get(portKey(route)) ?? (await open(route));
            portals.set(portKey(route), portal);
            portal.balancer.endpoints = route.anywhere;
            portal.balancer.affinitySeconds = route.affinitySeconds;
            led.push([route, portal.port]);
          }
          const rules = renderTable(buildTable(led, node));
          if (rules !== before) await os.applyNftables(rules);
          closeAllBut(routes);
          applied = { routes: text, rules };
        },
      };
    },
  };
}

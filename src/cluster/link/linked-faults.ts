// A viewer's end of the cluster's faults. It checks its arguments itself, because most methods must throw at once. A
// change shows in `cuts`, `troubles` and `router` when the cluster has confirmed it.

import { readProcessFaults } from '../../base/env/process-faults.ts';
import { readRouterFaults } from '../../nodes/network/underlay.ts';
import type { Cluster, Faults } from '../cluster.ts';
import { faultTargets } from '../fault-targets.ts';
import type { Caller } from './protocol.ts';

export function linkedFaults(cluster: Pick<Cluster, 'config' | 'processes'>, caller: Caller): Faults {
  const known = faultTargets(cluster);
  return {
    cuts: [],
    router: {},
    kill: (name) => caller.send('kill', known.processOrRack(name)),
    start: (name) => caller.send('start', known.processOrRack(name)),
    cut: (a, b) => caller.send('cut', known.linkEnd(a), known.linkEnd(b)),
    heal: (a, b) => caller.send('heal', known.linkEnd(a), known.linkEnd(b)),
    setTrouble: (name, faults) => caller.send('setTrouble', known.process(name), readProcessFaults(faults)),
    setRequests: (user, rules) => caller.call('setRequests', user, rules),
    setRouter(given) {
      const faults = readRouterFaults(given);
      const isCleared = Object.keys(faults).length === 0;
      if (!isCleared && !cluster.config.racks) throw new Error('this cluster has no racks, and so no router');
      caller.send('setRouter', faults);
    },
  };
}

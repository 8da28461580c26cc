// Hosts all processes in a simulation, whose clock advances only while it is run.

import type { Network } from '../../base/env/network.ts';
import { LocalNetwork } from '../../base/env/node/local-network.ts';
import { nullDisk } from '../../base/env/null-disk.ts';
import { seededRandom } from '../../base/env/random.ts';
import { Simulation, type SimulationOptions } from '../../base/env/simulated/simulation.ts';
import { silentTrace } from '../../base/env/trace.ts';
import type { OpenHost } from '../assembly/host.ts';
import { type SimulatedClusterClock, simulatedClusterClock } from './simulated-cluster-clock.ts';
import { type OpenDisk, type ThreadHost, threadSpawner } from './thread-host.ts';

export interface SimulatedHost extends ThreadHost {
  readonly simulation: Simulation;
  readonly clock: SimulatedClusterClock;
}

export interface SimulatedHostOptions extends Pick<SimulationOptions, 'seed' | 'latency' | 'faults'> {
  /** Default: disks that store nothing. */
  openDisk?: OpenDisk;
  /** Without it, components record nothing and wait at no gate. Default: true. */
  tracing?: boolean;
  /**
   * "links": connections with random latency. "calls": a request is a function call, and watchers share the API
   * server's parsed objects, which is much cheaper. Default: links.
   */
  network?: 'links' | 'calls';
}

/** Among calls, only writes take time. It keeps two controllers that undo each other's work from stopping the clock. */
const writeLatencyMs = 1;

/** The latency is in virtual time, so that a step's write goes out during a pause. */
function withWriteLatency(network: Network, simulation: Simulation, killed?: AbortSignal): Network {
  return {
    ...network,
    fetch(input, init) {
      if ((init?.method ?? 'GET') === 'GET') return network.fetch(input, init);
      return new Promise((resolve) =>
        simulation.after(writeLatencyMs, () => {
          if (!killed?.aborted) resolve(network.fetch(input, init));
        }),
      );
    },
  };
}

export const simulatedHost =
  (options: SimulatedHostOptions = {}): OpenHost<SimulatedHost> =>
  ({ trace, conductor, startTime }) => {
    const { openDisk = nullDisk, tracing = true, network, ...simulationOptions } = options;
    const simulation = new Simulation({
      ...simulationOptions,
      start: startTime,
      disk: openDisk,
      onTrace: (record) => trace.append([record]),
      onArrived: (process, id, record) => conductor.arrived(process, id, record),
    });
    const calls = network === 'calls' ? new LocalNetwork(simulation, simulation.random) : undefined;
    const outside = calls ? withWriteLatency(calls.for('outside'), simulation) : simulation.network.up('outside');
    const kills = new Map<string, AbortController>();
    const { spawn, release } = threadSpawner(conductor);
    const host: SimulatedHost = {
      simulation,
      timers: simulation.clock,
      random: seededRandom(simulation.seed),
      outside: { name: 'outside', fetch: outside.fetch },
      clock: simulatedClusterClock(simulation),
      up(name) {
        // The copy opens the disk once: each opening invalidates the previous handle.
        const env = { ...simulation.env(name) };
        const kill = new AbortController();
        kills.set(name, kill);
        if (calls) env.network = withWriteLatency(calls.for(name), simulation, kill.signal);
        if (!tracing) env.trace = silentTrace();
        return { env, gates: simulation.gates(name)!, killed: kill.signal };
      },
      down(name) {
        simulation.kill(name);
        calls?.takeDown(name);
        kills.get(name)?.abort();
      },
      spawn: (spec) => spawn(host, spec),
      setCut(a, b, cut) {
        if (calls) calls.setCut(a, b, cut);
        else if (cut) simulation.network.cut(a, b);
        else simulation.network.heal(a, b);
      },
      setFaults(name, faults) {
        simulation.setFaults(name, faults);
        calls?.setFaults(name, faults);
      },
      pendingWork: async () => simulation.pendingWork(),
      close: release,
    };
    return host;
  };

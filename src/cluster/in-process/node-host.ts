// Hosts all processes in this thread, in real time.
//
// Invariant: code in this thread cannot be terminated, so a killed process loses its clock, network and disk for good.

import { dilatedClock } from '../../env/dilation/clock.ts';
import { withDiskFullFault } from '../../env/full-disk.ts';
import { DiskFence } from '../../env/node/disk-fence.ts';
import { LocalNetwork } from '../../env/node/local-network.ts';
import { createNodeEnv } from '../../env/node/node-env.ts';
import { type ProcessFaults, setFaultyClock } from '../../env/process-faults.ts';
import { ScaledClock } from '../../env/scaled-clock.ts';
import { createMemoryBlocks } from '../../env/simulated/memory-blocks.ts';
import { silentTrace } from '../../env/trace.ts';
import { AdjustableClock } from '../cluster-clock.ts';
import type { Host, HostEvents, OpenDisk } from './host.ts';

/** Without `tracing`, components record nothing and wait at no gate, which saves CPU time and memory. */
export function createNodeHost(events: HostEvents, openDisk: OpenDisk, tracing = true): Host {
  const network = new LocalNetwork();
  const fence = new DiskFence();
  const blocks = createMemoryBlocks();
  const alive = new Map<string, { clock: ScaledClock; faults: ProcessFaults; kill: AbortController }>();
  const clock = new AdjustableClock({
    roundTrip: events.roundTrip,
    broadcast: (setting) => {
      for (const process of alive.values()) setFaultyClock(process.clock, setting, process.faults);
    },
  });
  return {
    clock,
    timers: clock.clock,
    outside: network.for('outside'),
    up(name, role) {
      const maxRate = role === 'etcd' ? 1 : undefined;
      const own = new ScaledClock(clock.setting, maxRate, dilatedClock);
      const kill = new AbortController();
      alive.set(name, { clock: own, faults: {}, kill });
      const disk = withDiskFullFault(openDisk(name), () => alive.get(name)?.faults.diskFull === true);
      const env = createNodeEnv(name, {
        network,
        clock: own,
        blocks,
        disk: fence.guard(disk, kill.signal),
        sink: {
          append: (record) => {
            if (!kill.signal.aborted) events.trace(record);
          },
          arrived: (id, record) => {
            if (!kill.signal.aborted) events.arrived(name, id, record);
          },
        },
      });
      return { env: tracing ? env : { ...env, trace: silentTrace() }, trace: env.trace, killed: kill.signal };
    },
    down(name) {
      const process = alive.get(name);
      if (!process) return;
      alive.delete(name);
      setFaultyClock(process.clock, clock.setting, { frozen: true });
      process.clock.close();
      network.takeDown(name);
      process.kill.abort();
    },
    setCut: (a, b, cut) => network.setCut(a, b, cut),
    setFaults(name, faults) {
      const process = alive.get(name);
      if (!process) return;
      process.faults = faults;
      setFaultyClock(process.clock, clock.setting, faults);
      network.setFaults(name, faults);
    },
    close: () => clock.close(),
  };
}

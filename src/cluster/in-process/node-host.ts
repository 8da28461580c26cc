// Hosts all processes in this thread, in real time.
//
// Invariant: code in this thread cannot be terminated, so a killed process loses its clock, network and disk for good.

import { dilatedClock } from '../../base/env/dilation/clock.ts';
import { withDiskFullFault } from '../../base/env/full-disk.ts';
import { DiskFence } from '../../base/env/node/disk-fence.ts';
import { LocalNetwork } from '../../base/env/node/local-network.ts';
import { createNodeEnv } from '../../base/env/node/node-env.ts';
import { nullDisk } from '../../base/env/null-disk.ts';
import { type ProcessFaults, setFaultyClock } from '../../base/env/process-faults.ts';
import { ScaledClock } from '../../base/env/scaled-clock.ts';
import { createMemoryBlocks } from '../../base/env/simulated/memory-blocks.ts';
import { systemRandom } from '../../base/env/system-random.ts';
import { silentTrace } from '../../base/env/trace.ts';
import type { HostContext, OpenHost } from '../assembly/host.ts';
import { AdjustableClock, type AdjustableClockOptions } from '../cluster-clock.ts';
import { type OpenDisk, type ThreadHost, threadSpawner } from './thread-host.ts';

export interface NodeHostOptions {
  /** Default: disks that store nothing. */
  openDisk?: OpenDisk;
  /** Without it, components record nothing and wait at no gate, which saves CPU time and memory. Default: true. */
  tracing?: boolean;
  /** Set if a UI shares this thread. A request is a function call, so it would get trace events while it renders. */
  defersTrace?: boolean;
  clock?: Pick<AdjustableClockOptions, 'offset' | 'remember'> | undefined;
}

export const nodeHost =
  (options: NodeHostOptions = {}): OpenHost<ThreadHost> =>
  (context) =>
    createNodeHost(options, context);

function createNodeHost(options: NodeHostOptions, { trace, conductor, roundTrip }: HostContext): ThreadHost {
  const { openDisk = nullDisk, tracing = true } = options;
  const report = options.defersTrace ? queueMicrotask : (work: () => void) => work();
  const network = new LocalNetwork();
  const fence = new DiskFence();
  const blocks = createMemoryBlocks();
  const alive = new Map<string, { clock: ScaledClock; faults: ProcessFaults; kill: AbortController }>();
  const clock = new AdjustableClock({
    ...options.clock,
    roundTrip,
    broadcast: (setting) => {
      for (const process of alive.values()) setFaultyClock(process.clock, setting, process.faults);
    },
  });
  const { spawn, release } = threadSpawner(conductor);
  const host: ThreadHost = {
    clock,
    timers: clock.clock,
    random: systemRandom,
    outside: { name: 'outside', fetch: network.for('outside').fetch },
    spawn: (spec) => spawn(host, spec),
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
            if (!kill.signal.aborted) report(() => trace.append([record]));
          },
          arrived: (id, record) => {
            if (!kill.signal.aborted) report(() => conductor.arrived(name, id, record));
          },
        },
      });
      return { env: tracing ? env : { ...env, trace: silentTrace() }, gates: env.trace, killed: kill.signal };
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
    pendingWork: async () =>
      [...alive.values()].flatMap((process) => (process.faults.frozen ? [] : process.clock.pendingWork())),
    close() {
      release();
      clock.close();
    },
  };
  return host;
}

// What the hosts that run every process in this thread have in common. Their programs are functions.

import type { Disk } from '../../base/env/disk.ts';
import type { Env } from '../../base/env/env.ts';
import type { ProcessTrace } from '../../base/env/process-trace.ts';
import { withSeed } from '../../base/env/seeded-topics.ts';
import type { Conductor } from '../../base/trace/conductor.ts';
import type { Host, HostedProcess, ProcessSpec } from '../assembly/host.ts';
import type { ProcessRole } from '../config/config.ts';
import type { ClusterProcess, StartProcess } from '../processes/process.ts';
import { createRequestFaults } from '../processes/request-faults.ts';

export interface ThreadHost extends Host<StartProcess> {
  /** Gives a process its environment. Code that is not one of the cluster's processes may take one too. */
  up(name: string, role: ProcessRole): { env: Env; gates: ProcessTrace; killed: AbortSignal };
  /** Takes a process's clock, network and disk away for good. */
  down(name: string): void;
}

/** Opens a process's disk, whose contents survive restarts. */
export type OpenDisk = (process: string) => Disk;

/**
 * A host's `spawn`, and `release` for its `close`. A killed process can do no more, but it must still be stopped:
 * Node.js retains an abort signal that has listeners until it aborts, and with it the whole process.
 */
export function threadSpawner(conductor: Conductor) {
  /** A node's machine may still be powering off, or be adopted by its successor, so it is stopped only at the end. */
  const nodes: HostedProcess[] = [];
  const release = (run: HostedProcess) => void run.stop().catch(() => {});
  return {
    spawn(host: ThreadHost, spec: ProcessSpec<StartProcess>): HostedProcess {
      const run = spawnInThread(host, conductor, spec);
      if (spec.role === 'node') nodes.push(run);
      // etcd would write to its disk as it stops.
      if (spec.role === 'node' || spec.role === 'etcd') return run;
      return {
        ...run,
        kill() {
          run.kill();
          release(run);
        },
      };
    },
    release: () => nodes.splice(0).forEach(release),
  };
}

function spawnInThread(host: ThreadHost, conductor: Conductor, spec: ProcessSpec<StartProcess>): HostedProcess {
  const { name, role, program, faults, seed, fail } = spec;
  const { env: unseeded, gates, killed } = host.up(name, role);
  const env = seed === undefined ? unseeded : { ...unseeded, random: withSeed(unseeded.random, seed) };
  host.setFaults(name, faults);
  conductor.attach(name, gates);
  let process: ClusterProcess | undefined;
  let stopped: Promise<void> | undefined;
  let powerOff: (() => Promise<void>) | undefined;
  const onPowerOff = (registered: typeof powerOff) => {
    powerOff = registered;
  };
  const { requestFaults, setRequestRules } = createRequestFaults();
  return {
    async start(plan, progress, services) {
      process = await program(env, plan, progress, { ...services, killed, onPowerOff, requestFaults });
      void process.failed?.then(fail);
      return process;
    },
    inspect: async () => process?.inspect?.(),
    debugRaft: async (request) => process?.debugRaft?.(request),
    setUnderlay: (underlay) => process?.setUnderlay?.(underlay),
    setDockerFaults: (dockerFaults) => process?.setDockerFaults?.(dockerFaults),
    setRequestRules,
    powerOff: async () => powerOff?.(),
    async stop() {
      stopped ??= process?.stop();
      await stopped;
    },
    kill() {
      host.down(name);
      conductor.detach(name);
    },
  };
}

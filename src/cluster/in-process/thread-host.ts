// What the hosts that run every process in this thread have in common. Their programs are functions.

import type { Disk } from '../../env/disk.ts';
import type { Env } from '../../env/env.ts';
import type { ProcessTrace } from '../../env/process-trace.ts';
import { withSeed } from '../../env/seeded-topics.ts';
import type { Conductor } from '../../trace/conductor.ts';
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

export function spawnInThread(host: ThreadHost, conductor: Conductor, spec: ProcessSpec<StartProcess>): HostedProcess {
  const { name, role, program, faults, seed, fail } = spec;
  const { env: unseeded, gates, killed } = host.up(name, role);
  const env = seed === undefined ? unseeded : { ...unseeded, random: withSeed(unseeded.random, seed) };
  host.setFaults(name, faults);
  conductor.attach(name, gates);
  let process: ClusterProcess | undefined;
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
    stop: async () => process?.stop(),
    kill() {
      host.down(name);
      conductor.detach(name);
    },
  };
}

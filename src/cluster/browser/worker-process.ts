// A worker's Comlink interface: start, inspect, pause and stop. All other traffic uses the process's own ports.

import * as Comlink from 'comlink';
import { type Disk, interceptDisk } from '../../base/env/disk.ts';
import type { Json } from '../../base/env/env.ts';
import { disconnectDatabases } from '../../base/env/indexeddb-connection.ts';
import { nullDisk } from '../../base/env/null-disk.ts';
import type { ScaledClock } from '../../base/env/scaled-clock.ts';
import type { ToPage, WorkerInit } from '../../base/env/worker/control.ts';
import { lockDisk } from '../../base/env/worker/disk-locks.ts';
import { createWorkerEnv } from '../../base/env/worker/worker-env.ts';
import type { RaftRequest, RaftStatus } from '../../kubernetes/etcd/server/raft-debugger.ts';
import type { Underlay } from '../../nodes/network/underlay.ts';
import type { MachineKind } from '../config/config.ts';
import type { ClusterPlan } from '../config/plan.ts';
import type {
  ClusterProcess,
  DockerFaults,
  OpenEmulator,
  ProcessHost,
  Progress,
  StartProcess,
} from '../processes/process.ts';
import type { RequestFaults, SetRequestRules } from '../processes/request-faults.ts';

export interface WorkerProcess {
  /** Starts the process; resolves when it serves. */
  start(
    workerInit: WorkerInit,
    plan: ClusterPlan,
    control: MessagePort,
    progress: Progress,
    openEmulator: OpenEmulator,
    supervisor: ProcessHost['supervisor'],
    log: ProcessHost['log'],
    egress: ProcessHost['egress'],
  ): Promise<{ runtime?: MachineKind }>;
  inspect(): Promise<Json | undefined>;
  debugRaft(request: RaftRequest): Promise<RaftStatus | undefined>;
  pendingWork(): number[];
  setPaused(paused: boolean): void;
  setUnderlay(underlay: Underlay): void;
  setDockerFaults(faults: DockerFaults): void;
  setRequestRules: SetRequestRules;
  /** Powers off a Docker node's machine, even while the process is starting. */
  powerOff(): Promise<void>;
  stop(): Promise<void>;
  disconnectDatabases(): Promise<void>;
}

/** What only some workers need, and therefore bundle. */
interface Facilities {
  openDisk?: (name: string) => Disk;
  /** For an API server. */
  faults?: RequestFaults;
}

const noDisk = (name: string) => interceptDisk(nullDisk(), () => Promise.reject(new Error(`there is no disk ${name}`)));

/** Makes this worker a process of the cluster. */
export function runProcess(startProcess: StartProcess, { openDisk = noDisk, faults }: Facilities = {}): void {
  let running: ClusterProcess | undefined;
  let clock: ScaledClock | undefined;
  let paused = false;
  let dockerFaults: DockerFaults | undefined;
  let powerOff = async () => {};
  const onPowerOff = (registered: typeof powerOff) => {
    powerOff = registered;
  };
  const api: WorkerProcess = {
    async start(workerInit, plan, control, progress, openEmulator, supervisor, log, egress) {
      lockDisk(workerInit.disk);
      const env = createWorkerEnv(workerInit, control, openDisk);
      clock = env.clock;
      const host = { openEmulator, supervisor, log, egress, onPowerOff, requestFaults: faults?.requestFaults };
      running = await startProcess(env, plan, progress, host);
      // as any uncaught error of a worker this reaches the page, which ends the process
      void running.failed?.then(reportError);
      if (paused) running.setPaused?.(true);
      if (dockerFaults) running.setDockerFaults?.(dockerFaults);
      control.postMessage({ type: 'started' } satisfies ToPage);
      return running.runtime ? { runtime: running.runtime } : {};
    },
    async inspect() {
      return running?.inspect?.();
    },
    async debugRaft(request) {
      return running?.debugRaft?.(request);
    },
    pendingWork: () => clock?.pendingWork() ?? [],
    setPaused(value) {
      paused = value;
      running?.setPaused?.(value);
    },
    setUnderlay: (underlay) => running?.setUnderlay?.(underlay),
    setDockerFaults(faults) {
      dockerFaults = faults;
      running?.setDockerFaults?.(faults);
    },
    setRequestRules: async (rules, claim) => faults?.setRequestRules(rules, claim),
    powerOff: () => powerOff(),
    async stop() {
      await running?.stop();
      running = undefined;
    },
    disconnectDatabases,
  };
  Comlink.expose(api);
}

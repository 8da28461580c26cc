// A worker's Comlink interface: start, inspect, pause and stop. All other traffic uses the process's own ports.

import * as Comlink from 'comlink';
import type { Json } from '../../env/env.ts';
import type { ToPage, WorkerInit } from '../../env/worker/control.ts';
import { pausableDisk } from '../../env/worker/disk-pause.ts';
import { lockDisk, openIndexedDbDisk } from '../../env/worker/indexeddb-disk.ts';
import { createWorkerEnv } from '../../env/worker/worker-env.ts';
import type { RaftRequest, RaftStatus } from '../../etcd/server/raft-debugger.ts';
import type { Underlay } from '../../network/underlay.ts';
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
  setPaused(paused: boolean): void;
  setUnderlay(underlay: Underlay): void;
  setDockerFaults(faults: DockerFaults): void;
  setRequestRules: SetRequestRules;
  /** Powers off a Docker node's machine, even while the process is starting. */
  powerOff(): Promise<void>;
  stop(): Promise<void>;
}

/** Makes this worker a process of the cluster. An API server passes `faults`. */
export function runProcess(startProcess: StartProcess, faults?: RequestFaults): void {
  let running: ClusterProcess | undefined;
  let paused = false;
  let dockerFaults: DockerFaults | undefined;
  let powerOff = async () => {};
  const onPowerOff = (registered: typeof powerOff) => {
    powerOff = registered;
  };
  const api: WorkerProcess = {
    async start(workerInit, plan, control, progress, openEmulator, supervisor, log, egress) {
      lockDisk(workerInit.disk);
      const env = createWorkerEnv(workerInit, control, (name) => pausableDisk(openIndexedDbDisk(name), name));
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
  };
  Comlink.expose(api);
}

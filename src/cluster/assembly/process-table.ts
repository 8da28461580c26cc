// Starts and ends a cluster's processes on its host, and keeps their status.
//
// Invariant: only the current run of a process changes its status. A killed run's late results are ignored.

import type { ProcessIntent } from '../../base/env/intent.ts';
import { loadModule } from '../../base/env/load-module.ts';
import type { ProcessFaults } from '../../base/env/process-faults.ts';
import { messageOf } from '../../base/lib/errors.ts';
import type { TraceLog } from '../../base/trace/log.ts';
import type { ProcessStatus } from '../cluster.ts';
import { type ClusterConfig, type ProcessRole, processes, processesOn } from '../config/config.ts';
import type { ClusterPki } from '../config/pki.ts';
import { type ClusterPlan, type Launch, processSeed } from '../config/plan.ts';
import type { ConnectEtcd, MemberReport, Progress } from '../processes/process.ts';
import type { Supervisor } from '../static-control-plane/supervisor.ts';
import type { Host, HostedProcess, ProcessServices } from './host.ts';

interface Entry {
  status: ProcessStatus;
  /** Set while the process is alive. */
  run?: HostedProcess;
  /** Settles when `run` has started. */
  started?: Promise<void>;
  /** Set while a static pod's container runs the process. */
  launch?: Launch;
  hasRun?: boolean;
}

export interface ProcessTableOptions<Program> {
  plan: ClusterPlan;
  host: Host<Program>;
  trace: TraceLog;
  programs: Partial<Record<ProcessRole, Program>>;
  /** Every process except etcd waits for them. */
  pki: Promise<ClusterPki> | undefined;
  seed: number | undefined;
  connectEtcd: ConnectEtcd | undefined;
  faultsOf(name: string): ProcessFaults;
  /** A process starts only when this has resolved. */
  prepare(status: ProcessStatus): Promise<void> | undefined;
  /** Called before subscribers learn of a new status. */
  onStatus(status: ProcessStatus): void;
  record(name: string, intent: ProcessIntent): void;
}

export class ProcessTable<Program> {
  readonly #options: ProcessTableOptions<Program>;
  readonly #entries = new Map<string, Entry>();
  /** The Docker nodes whose containers are being killed. Such a name starts again only afterwards. */
  readonly #poweringOff = new Map<string, Promise<void>>();
  readonly #subscribers = new Set<(processes: readonly ProcessStatus[]) => void>();
  #isClosed = false;
  #etcd: Exclude<MemberReport, string> | undefined;
  #supervisor: Promise<Supervisor> | undefined;

  /** Lists the configuration's processes that have a program, and starts none. */
  constructor(options: ProcessTableOptions<Program>) {
    this.#options = options;
    for (const { name, role } of processes(this.config)) if (options.programs[role]) this.add(name, role);
  }

  get config(): ClusterConfig {
    return this.#options.plan.config;
  }

  readonly processes = (): readonly ProcessStatus[] => [...this.#entries.values()].map(({ status }) => status);

  readonly onProcesses = (callback: (processes: readonly ProcessStatus[]) => void): (() => void) => {
    this.#subscribers.add(callback);
    callback(this.processes());
    return () => this.#subscribers.delete(callback);
  };

  status(name: string): ProcessStatus | undefined {
    return this.#entries.get(name)?.status;
  }

  /** Undefined unless the process is alive. */
  run(name: string): HostedProcess | undefined {
    return this.#entries.get(name)?.run;
  }

  add(name: string, role: ProcessRole): void {
    this.#entries.set(name, { status: { name, role, state: 'killed' } });
  }

  /** Forgets a process that has ended. */
  remove(name: string): void {
    this.#entries.delete(name);
    this.#notify();
  }

  /** Starts a process unless it is alive. Resolves when it is running. A failure is also reported in its status. */
  start(name: string): Promise<void> {
    const entry = this.#entries.get(name);
    if (!entry || this.#isClosed) return Promise.resolve();
    if (!entry.run)
      for (const hosted of this.#staticPods(name))
        this.#update(hosted, { state: 'starting', message: `Waiting for its static pod on ${name}` });
    if (!entry.run || entry.status.state === 'failed') this.#update(entry, { state: 'starting' });
    return this.#spawn(entry);
  }

  /** Restarts a failed process. Its status stays 'failed' until it reports progress. */
  retry(name: string): void {
    const entry = this.#entries.get(name);
    if (entry?.status.state === 'failed' && !this.#isClosed) void this.#spawn(entry);
  }

  /** Restarts a process as if it had never run, so that it keeps its seed and its Lease. */
  replace(name: string): void {
    this.kill(name);
    this.#entry(name).hasRun = false;
    void this.start(name);
  }

  /** Ends a process at once. A Docker node's pods keep running, for the next process to adopt. */
  kill(name: string): void {
    const entry = this.#entries.get(name);
    if (entry?.run) this.#end(entry, 'killed');
  }

  /** Ends every process at once. None can be started afterwards. */
  close(): void {
    this.#isClosed = true;
    for (const name of this.#entries.keys()) this.kill(name);
  }

  /** Kills a Docker node's containers. Call `kill` next. */
  powerOff(name: string): void {
    const entry = this.#entries.get(name);
    if (!entry?.run) return;
    // If the engine cannot be reached, the node's next start reports that.
    const ended = Promise.allSettled([this.#poweringOff.get(name), entry.run.powerOff()]).then(() => {
      if (this.#poweringOff.get(name) === ended) this.#poweringOff.delete(name);
    });
    this.#poweringOff.set(name, ended);
  }

  /** Resolves when no Docker node is being powered off. */
  async poweredOff(): Promise<void> {
    await Promise.all(this.#poweringOff.values());
  }

  #spawn(entry: Entry): Promise<void> {
    if (entry.run) return entry.started as Promise<void>;
    const { host, programs, seed, faultsOf } = this.#options;
    const { name, role } = entry.status;
    const { hasRun: isRestart = false } = entry;
    const fail = (error: unknown) => {
      if (entry.run === run) this.#end(entry, 'failed', messageOf(error));
    };
    const run = host.spawn({
      name,
      role,
      program: programs[role] as Program,
      faults: faultsOf(name),
      isRestart,
      // A seeded restart would repeat generated names.
      seed: seed === undefined || isRestart ? undefined : processSeed(seed, name, role),
      fail,
    });
    entry.run = run;
    entry.hasRun = true;
    entry.started = this.#startRun(entry, run);
    entry.started.catch(fail);
    return entry.started;
  }

  async #startRun(entry: Entry, run: HostedProcess): Promise<void> {
    const { plan, pki, connectEtcd, prepare } = this.#options;
    const { launch } = entry;
    const { name, role } = entry.status;
    const poweringOff = this.#poweringOff.get(name);
    const isCurrent = () => entry.run === run;
    const services: ProcessServices = { connectEtcd };
    if (poweringOff) await poweringOff;
    if (pki && role !== 'etcd') plan.pki ??= await pki;
    if (processesOn(this.config, name).length > 0)
      services.supervisor = (await this.#loadSupervisor()).forNode(name, isCurrent);
    const preparing = prepare(entry.status);
    if (preparing) await preparing;
    if (!isCurrent()) return;
    if (launch)
      services.log = (kind, message) => {
        if (isCurrent()) void this.#supervisor?.then((supervisor) => supervisor.log(name, kind, message));
      };
    const progress: Progress = (...report) => isCurrent() && this.#noteProgress(entry, ...report);
    const { runtime } = await run.start(launch ? { ...plan, launch } : plan, progress, services);
    const { damage, message, state } = entry.status;
    // An etcd member's disk may be full from the start. After a `retry`, the message is that of the earlier failure.
    const problem = role === 'etcd' && state !== 'failed' && message ? { message } : {};
    if (isCurrent())
      this.#update(entry, { state: 'running', ...problem, ...(runtime && { runtime }), ...(damage && { damage }) });
  }

  #noteProgress(entry: Entry, ...[message, damage, report]: Parameters<Progress>): void {
    const state = entry.status.state === 'failed' ? 'starting' : entry.status.state;
    if (report) this.#noteMember(entry, report);
    // An etcd member, and the proxy of an external one, keep reporting while they run.
    else if (state === 'starting' || entry.status.role === 'etcd')
      this.#update(entry, { state, ...(message && { message }), ...(damage && { damage }) });
  }

  /** Ignores a membership that is older than the known one, unless a leader reports it. */
  #noteMember(entry: Entry, report: MemberReport): void {
    if (report === 'removed') {
      this.#end(entry, 'absent', 'It was removed from the etcd cluster');
      // It was added again before it learned of its removal.
      if (this.#etcd?.membership.unstarted.includes(entry.status.name)) void this.start(entry.status.name);
    } else if (report.isLeader || report.index > (this.#etcd?.index ?? 0)) {
      this.#etcd = report;
      for (const each of this.#entries.values())
        if (each.status.role === 'etcd') each.status = { ...each.status, membership: report.membership };
      this.#notify();
    }
  }

  #loadSupervisor(): Promise<Supervisor> {
    const { config, processes, onProcesses } = this;
    const { trace, record } = this.#options;
    this.#supervisor ??= loadModule(() => import('../static-control-plane/supervisor.ts')).then(
      ({ Supervisor }) =>
        new Supervisor(
          { config, processes, onProcesses, trace },
          {
            start: (name, launch) => {
              this.#entry(name).launch = launch;
              void this.start(name);
            },
            drain: (name) => this.run(name)?.stop(),
            end: (name, message, state) => this.#end(this.#entry(name), state ?? 'killed', message),
            record,
          },
        ),
    );
    return this.#supervisor;
  }

  #entry(name: string): Entry {
    return this.#entries.get(name) as Entry;
  }

  #staticPods(node: string): Entry[] {
    return processesOn(this.config, node)
      .map((name) => this.#entry(name))
      .filter(({ status }) => status.state !== 'absent');
  }

  #end(entry: Entry, state: 'killed' | 'failed' | 'absent', message?: string): void {
    const { name, damage } = entry.status;
    entry.run?.kill();
    delete entry.run;
    delete entry.launch;
    this.#update(entry, {
      state,
      ...(message && { message }),
      ...(damage && damage.state !== 'rejoined' && { damage }),
    });
    for (const hosted of this.#staticPods(name)) this.#end(hosted, 'killed', `${name} was powered off`);
  }

  #update(entry: Entry, change: Omit<ProcessStatus, 'name' | 'role'>): void {
    const { name, role } = entry.status;
    const { state: type, message = '' } = change;
    const isNewState = entry.status.state !== type;
    entry.status = {
      name,
      role,
      ...change,
      ...(role === 'etcd' && this.#etcd && { membership: this.#etcd.membership }),
    };
    if (isNewState) this.#options.record(name, type === 'failed' ? { type, message } : { type });
    this.#options.onStatus(entry.status);
    this.#notify();
  }

  #notify(): void {
    for (const subscriber of this.#subscribers) subscriber(this.processes());
  }
}

// The supervisor ties the control-plane processes of a kubeadm-style cluster to the containers of their static pods. A
// container's program (programs.ts) starts its process here and follows its log.
//
// Invariant: a process is alive only while its container and its node are, and the container exits when the process
// does.

import type { ProcessIntent } from '../../base/env/intent.ts';
import { killedExitCode } from '../../base/lib/exit-codes.ts';
import type { TraceEvent } from '../../base/trace/event.ts';
import { describeIntents } from '../../base/trace/intent-text.ts';
import { intentOf } from '../../base/trace/intents.ts';
import type { Cluster, ProcessStatus } from '../cluster.ts';
import { type Component, processesOn } from '../config/config.ts';
import type { Launch } from '../config/plan.ts';

interface Output {
  /** An `audit` message is a batch of lines for the audit log. */
  lines: { severity: 'info' | 'error' | 'audit'; message: string }[];
  /** Set once the process serves requests. */
  running?: boolean;
  exitCode?: number;
}

/** A node's access to the supervisor. It is not on the cluster's network. */
export interface NodeSupervisor {
  /** Returns the ID of the run. Rejects if the component already runs on this node. */
  start(component: Component, launch: Launch): Promise<number>;
  /** Waits for the output since the last call. */
  read(id: number): Promise<Output>;
  /** Lets the process release its Lease or its leadership. */
  drain(id: number): Promise<void>;
  kill(id: number): Promise<void>;
  /** Reports components (by default all) as stopped if no container has started them. */
  endBoot(component?: Component): Promise<void>;
  /** Reports components as not set up, until a container starts them. */
  markAbsent(components: readonly Component[]): Promise<void>;
}

export interface ProcessControl {
  start(name: string, launch: Launch): void;
  drain(name: string): Promise<void> | undefined;
  end(name: string, message: string, state?: 'absent'): void;
  record(name: string, intent: ProcessIntent): void;
}

interface Run {
  process: string;
  node: string;
  output: Output;
  wake?: () => void;
}

type Supervised = Pick<Cluster, 'config' | 'processes' | 'onProcesses' | 'trace'>;

const maxUnreadLines = 200;
const isAlive = ({ state }: ProcessStatus) => state === 'running' || state === 'starting';
const notRunning = (node: string) => `Its static pod on ${node} is not running`;

export class Supervisor {
  /** The data directory that each etcd member was last started with. */
  readonly #dataDirectories = new Map<string, string>();
  readonly #cluster: Supervised;
  readonly #control: ProcessControl;
  /** The current run of each live process. */
  readonly #alive = new Map<string, Run>();
  /** The members whose data directory has changed in this generation. */
  readonly #replaced = new Set<string>();
  #generation = 0;
  /** Whether no etcd member has started since the last one was reset. No component has cached anything then. */
  #isReset = false;

  constructor(cluster: Supervised, control: ProcessControl) {
    this.#cluster = cluster;
    this.#control = control;
    cluster.onProcesses((statuses) => {
      for (const status of statuses) this.#observe(status);
    });
    cluster.trace.subscribe((events) => {
      for (const event of events) this.#logEvent(event);
    });
  }

  /** `isCurrent` turns false when this boot of the node ends. */
  forNode(node: string, isCurrent: () => boolean): NodeSupervisor {
    const processes = processesOn(this.#cluster.config, node);
    const statuses = () => this.#cluster.processes().filter(({ name }) => isCurrent() && processes.includes(name));
    const runs = new Map<number, Run>();
    let lastId = 0;
    const aliveProcess = (id: number) =>
      processes.find((name) => runs.has(id) && this.#alive.get(name) === runs.get(id));
    return {
      start: async (component, launch) => {
        const process = processes.find((name) => name.startsWith(component));
        if (!process || !isCurrent()) throw new Error(`${node} is not a running control-plane node`);
        if (this.#alive.has(process)) throw new Error(`Drydock runs one ${component} per node, and ${node} has one`);

        if (launch.dataDirectory) this.#noteDataDirectory(process, launch.dataDirectory.id);
        const { voters, unstarted } = statuses().find(({ name }) => name === process)?.membership ?? {};
        const started = voters?.filter((name) => !unstarted?.includes(name));
        const dataDirectory = launch.dataDirectory && { ...launch.dataDirectory, voters: started };
        this.#control.start(process, { ...launch, dataDirectory, generation: this.#generation });

        const run: Run = { process, node, output: { lines: [] } };
        this.#alive.set(process, run);
        lastId++;
        runs.set(lastId, run);
        return lastId;
      },
      async read(id) {
        const run = runs.get(id);
        if (!run) return { lines: [], exitCode: killedExitCode };
        if (run.output.lines.length === 0 && run.output.exitCode === undefined) {
          await new Promise<void>((resolve) => {
            run.wake = resolve;
          });
        }
        return { ...run.output, lines: run.output.lines.splice(0) };
      },
      drain: async (id) => {
        const process = aliveProcess(id);
        if (process) await this.#control.drain(process);
      },
      kill: async (id) => {
        const process = aliveProcess(id);
        if (process) this.#control.end(process, notRunning(node));
        runs.delete(id);
      },
      endBoot: async (component) => {
        for (const { name, role, state } of statuses()) {
          const isSelected = component ? role === component : state !== 'absent';
          if (isSelected && !this.#alive.has(name)) this.#control.end(name, notRunning(node));
        }
      },
      markAbsent: async (components) => {
        for (const { name, role } of statuses()) {
          if (components.some((each) => each === role)) {
            this.#control.end(name, `kubeadm has not set it up on ${node}`, 'absent');
          }
        }
        this.#isReset = this.#cluster.processes().every(({ role, state }) => role !== 'etcd' || state === 'absent');
        if (this.#isReset) this.#generation++;
      },
    };
  }

  log(process: string, severity: 'info' | 'error' | 'audit', message: string): void {
    const run = this.#alive.get(process);
    if (!run) return;
    const { lines } = run.output;
    lines.push({ severity, message });
    if (lines.length > maxUnreadLines) lines.shift();
    run.wake?.();
  }

  #observe(status: ProcessStatus): void {
    const { name, state, message } = status;
    const run = this.#alive.get(name);
    if (!run) return;
    if (state === 'running' && !run.output.running) {
      run.output.running = true;
      this.log(name, 'info', 'Ready to serve requests');
    }
    if (isAlive(status)) return;
    if (state === 'failed' && message) this.log(name, 'error', message);
    run.output.exitCode ??= state === 'failed' ? 1 : killedExitCode;
    this.#alive.delete(name);
    run.wake?.();
  }

  #logEvent(event: TraceEvent): void {
    const { component, gate, subject, intents } = event;
    const change = intentOf(event, 'changeRole');
    if (change) {
      this.log(component, 'info', `became ${change.role} in term ${change.term}`);
    } else if (gate === 'raft' && intents) {
      this.log(component, 'info', `${describeIntents(event)}`);
    } else if (subject && (gate === 'leader' || gate === 'bind' || gate === 'schedule failed')) {
      this.log(component, 'info', `${subject.kind} ${subject.namespace}/${subject.name}: ${describeIntents(event)}`);
    }
  }

  /**
   * When a quorum of members starts on other data, cached revisions no longer refer to the same objects.
   * The Kubernetes documentation recommends restarting the components after a restore; here it happens before they can
   * write from their stale caches.
   */
  #noteDataDirectory(member: string, id: string): void {
    const members = this.#cluster
      .processes()
      .filter(({ name, role, state }) => role === 'etcd' && (state !== 'absent' || name === member));
    // A machine that joins after a reset has a new directory, but receives the same data.
    const isJoining = members.some(isAlive) && members.some(({ state }) => state === 'absent');
    const previousId = this.#dataDirectories.get(member);
    const hasChanged = previousId !== undefined && previousId !== id;
    if (hasChanged && !isJoining) this.#replaced.add(member);
    this.#dataDirectories.set(member, id);
    const wasReset = this.#isReset;
    this.#isReset = false;

    const voters = members[0]?.membership?.voters ?? members;
    const isQuorumReplaced = this.#replaced.size > voters.length / 2;
    if (!isQuorumReplaced) return;
    this.#replaced.clear();
    this.#control.record(member, { type: 'dataReplaced' });
    if (wasReset) return;

    this.#generation++;
    for (const { process, node, output } of [...this.#alive.values()]) {
      const isEtcd = this.#dataDirectories.has(process);
      if (isEtcd) continue;
      this.log(process, 'error', "Exiting to discard caches, because etcd's data directory has changed");
      output.exitCode = 1;
      this.#control.end(process, notRunning(node));
    }
  }
}

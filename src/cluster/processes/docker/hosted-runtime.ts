// Runs the programs of a Docker node's hosted containers in the node's process.
// Invariants: a container has at most one program at a time; containers outlive this process and its agent session, so
// the program of a running container starts again with the next one.

import { type Cancel, timeoutSignal } from '../../../base/env/clock.ts';
import { monotonic } from '../../../base/lib/async/date-steps.ts';
import { onAbort } from '../../../base/lib/async/on-abort.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import type { DockerControl, HostedContainerInfo } from '../../../kubernetes/cri/docker-control.ts';
import { execHosted, execProgramName } from '../../../kubernetes/cri/hosted-exec.ts';
import {
  type ContainerRuntime,
  type ExecOptions,
  type Process,
  RuntimeError,
} from '../../../kubernetes/cri/runtime.ts';
import { type HostingNode, runProgram, runsProgram } from '../../../nodes/v86/containers/container-host.ts';
import type { AgentConnection } from './agent-connection.ts';
import { attachToContainer, type HostedContainer } from './hosted-container.ts';

const adoptionRetryMs = 1000;
const noGracePeriod = 0;

type Control = Pick<DockerControl, 'hostedContainers' | 'redirect'>;

export class HostedRuntime {
  /** The engine's runtime, whose hosted containers run their programs. */
  readonly runtime: ContainerRuntime;
  readonly #node: Omit<HostingNode, 'agent'>;
  readonly #engine: ContainerRuntime;
  readonly #control: Control;
  readonly #containers = new Map<string, Promise<RunningContainer | undefined>>();
  readonly #connection: AgentConnection;
  #cancelAdoption: Cancel | undefined;
  #stopped = false;

  constructor(
    node: Omit<HostingNode, 'agent'>,
    engine: ContainerRuntime,
    control: Control,
    connection: AgentConnection,
  ) {
    this.#connection = connection;
    this.#node = node;
    this.#engine = engine;
    this.#control = control;
    const overrides: Partial<ContainerRuntime> = {
      startContainer: (id, options) => engine.startContainer(id, options).then(() => this.#start(id)),
      stopContainer: (id, timeoutSeconds) => this.#stopContainer(id, timeoutSeconds),
      exec: (id, options) => this.#exec(id, options),
    };
    this.runtime = new Proxy(engine, {
      get: (_, name: keyof ContainerRuntime) => overrides[name] ?? engine[name]?.bind(engine),
    });
    this.#adopt();
  }

  /** Closes the connection, which ends the programs. Their containers keep running. */
  async stop(): Promise<void> {
    this.#stopped = true;
    this.#cancelAdoption?.();
    await this.#connection.close();
  }

  #adopt(): void {
    this.#control
      .hostedContainers()
      .then((all) => Promise.all(all.map((info) => this.#attach(info))))
      .catch(() => this.#adoptLater()); // the node has no network yet, or the engine is down
  }

  #adoptLater(): void {
    if (this.#stopped) return;
    this.#cancelAdoption ??= this.#node.env.clock.after(adoptionRetryMs, () => {
      this.#cancelAdoption = undefined;
      this.#adopt();
    });
  }

  /** Resolves once the container's program, if it has one, has started. */
  async #start(id: string): Promise<void> {
    try {
      const [info] = await this.#control.hostedContainers(id);
      if (info) await (await this.#attach(info))?.started;
    } catch (error) {
      this.#adoptLater();
      // Without its program, the container would only appear to run.
      await this.#engine.stopContainer(id, noGracePeriod).catch(() => {});
      throw new RuntimeError('Internal', `failed to start the container's hosted program: ${messageOf(error)}`);
    }
  }

  #attach(info: HostedContainerInfo): Promise<RunningContainer | undefined> {
    let attached = this.#containers.get(info.id);
    if (!attached) {
      attached = this.#run(info);
      this.#containers.set(info.id, attached);
      void this.#forgetOnRelease(info.id, attached);
    }
    return attached;
  }

  async #run(info: HostedContainerInfo): Promise<RunningContainer | undefined> {
    const { agent } = await this.#connection.session();
    const container = await attachToContainer({ ...this.#node, agent }, this.#control, info);
    if (!container) return undefined;
    const { programs } = this.#node;
    const started = runsProgram(programs, info) ? runProgram(programs, info, container.host) : undefined;
    return Object.assign(container, { started });
  }

  async #forgetOnRelease(id: string, attached: Promise<HostedContainer | undefined>): Promise<void> {
    const outcome = await (await attached.catch(() => undefined))?.released;
    this.#containers.delete(id);
    if (outcome && !outcome.hasEnded) this.#adoptLater();
  }

  async #stopContainer(id: string, timeoutSeconds: number): Promise<void> {
    const container = timeoutSeconds > 0 ? await this.#containers.get(id)?.catch(() => undefined) : undefined;
    if (!container?.terminate) return this.#engine.stopContainer(id, timeoutSeconds);
    const { clock } = this.#node.env;
    const end = monotonic(clock) + timeoutSeconds * 1000;
    const deadline = timeoutSignal(clock, timeoutSeconds * 1000);
    await Promise.race([container.terminate(), new Promise<void>((resolve) => onAbort(deadline.signal, resolve))]);
    deadline.cancel();
    await this.#engine.stopContainer(id, Math.max(noGracePeriod, Math.ceil((end - monotonic(clock)) / 1000)));
  }

  /** A command that names the image's program starts it again, beside the container's. */
  async #exec(id: string, options: ExecOptions): Promise<Process> {
    const name = execProgramName(options.command);
    const { programs } = this.#node;
    const program = Object.hasOwn(programs, name) ? programs[name] : undefined;
    const [info] = program ? await this.#control.hostedContainers(id) : [];
    const container = info?.hasPlaceholder && info.program === name ? await this.#attach(info) : undefined;
    return program && container ? execHosted(program, container.host, options) : this.#engine.exec(id, options);
  }
}

/** `started` resolves once the program has. It is absent if the pod's command runs instead. */
type RunningContainer = HostedContainer & { started: Promise<void> | undefined };

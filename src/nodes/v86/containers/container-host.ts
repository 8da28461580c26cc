// What Linux nodes and Docker nodes share in hosting a program: the rules for running it, and the parts of its
// ContainerHost that need only the node's agent.

import type { Clock } from '../../../base/env/clock.ts';
import type { Env } from '../../../base/env/env.ts';
import { monotonic, skippedMs } from '../../../base/lib/async/date-steps.ts';
import { onAbort } from '../../../base/lib/async/on-abort.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import { exitCodeMask } from '../../../base/lib/exit-codes.ts';
import type { ContainerHost, HostedContainers } from '../../../kubernetes/cri/hosted-container.ts';
import type { Agent } from '../../machine/agent.ts';
import type { AgentStream } from '../../machine/agent-stream.ts';
import { containerSockets } from '../network/container-sockets.ts';
import { openDatagrams } from '../network/datagrams.ts';
import { placeholder } from './hosted-images.ts';

/** Each `consume` call is a process on the node, and holds some of the agent's descriptors while it works. */
const maxConsumers = 200;
const anyPort = 0;
const atFirstEquals = /=(.*)/s;

export interface HostingNode {
  env: Env;
  agent: Agent;
  /** The machine's time. */
  clock: Clock;
  programs: HostedContainers;
}

/** The main process of a running container, as its runtime provides it. */
export interface HostedProcess {
  /** "NAME=value". Later names win. */
  variables: readonly string[];
  user: { uid: number; gid: number };
  /** The path of its network namespace. Empty for the agent's own. */
  netns: string;
  ended: Promise<unknown> | undefined;
  /** Replaces the stop signal. */
  setTerminate(terminate: () => void): void;
  /** Ends the container. Called at most once. */
  exit(code: number): void;
  resolverFiles(): Promise<{ hosts: string; resolvConf: string }>;
  /** Starts a process that holds the memory until its stream is closed. `spent` resolves once the CPU time is. */
  startConsumer(cpuMicroseconds: number, memoryBytes: number): { stream: AgentStream; spent: Promise<unknown> };
}

type SharedPart = Pick<
  ContainerHost,
  'env' | 'clock' | 'signal' | 'onTerminate' | 'exit' | 'accept' | 'dial' | 'listen' | 'resolve' | 'consume' | 'log'
>;

export function sharedHostPart(
  { env, agent, clock }: HostingNode,
  process: HostedProcess,
  log: ContainerHost['log'],
): SharedPart {
  const ended = new AbortController();
  const { signal } = ended;
  void process.ended?.then(() => ended.abort());
  const socketKeys = ['netns', process.netns, 'uid', String(process.user.uid), 'gid', String(process.user.gid)];
  const epoch = monotonic(env.clock) - clock.now();
  const { timeSync } = env.clock;
  const drains: (() => Promise<void>)[] = [];
  let consumers = 0;
  const host: SharedPart = {
    env: Object.fromEntries(process.variables.map((variable) => variable.split(atFirstEquals))),
    clock: { now: () => epoch + clock.now() + skippedMs(timeSync?.steps), after: clock.after.bind(clock), timeSync },
    signal,
    log,
    onTerminate(drain) {
      drains.push(drain);
      process.setTerminate(() => {
        process.setTerminate(() => {});
        Promise.all(drains.map(async (each) => each())).then(
          () => host.exit(0),
          (error) => fail(host, error),
        );
      });
    },
    exit(code) {
      if (signal.aborted) return;
      ended.abort();
      process.exit(code & exitCodeMask);
    },
    ...containerSockets(agent, socketKeys, signal),
    listen: (port) => openDatagrams(agent, port, signal, socketKeys),
    async resolve(hostname) {
      const { resolveName } = await import('../network/resolver.ts');
      const openPort = (until: AbortSignal) => openDatagrams(agent, anyPort, until, socketKeys);
      const files = await process.resolverFiles();
      return resolveName({ clock, random: env.random, signal, files, openPort }, hostname);
    },
    async consume({ cpuMilliseconds, memoryBytes }, until) {
      if (consumers >= maxConsumers) throw new Error('fork: resource temporarily unavailable');
      consumers++;
      const { stream, spent } = process.startConsumer(Math.ceil(cpuMilliseconds * 1000), Math.ceil(memoryBytes));
      const subscriptions = [signal, until].map((each) => onAbort(each, () => stream.close()));
      const release = () => {
        consumers--;
        for (const unsubscribe of subscriptions) unsubscribe();
      };
      stream.result.then(release, release);
      await spent;
    },
  };
  return host;
}

/** What a container's image and command line say about its program. */
interface ProgramChoice {
  /** The value of the image's label. */
  program: string;
  /** The image's entrypoint is the placeholder. Otherwise the program runs beside a real process. */
  hasPlaceholder: boolean;
  command: readonly string[];
}

export function runsProgram(programs: HostedContainers, { program, hasPlaceholder, command }: ProgramChoice): boolean {
  // As with any image, a pod's `command` runs instead of the image's program.
  return hasPlaceholder ? command[0] === placeholder : Object.hasOwn(programs, program);
}

/** Resolves when the program has started, or its container has ended. */
export async function runProgram(
  programs: HostedContainers,
  { program, hasPlaceholder }: ProgramChoice,
  host: ContainerHost,
): Promise<void> {
  // The placeholder exits at once if the program adds nothing to drain.
  if (hasPlaceholder) host.onTerminate(async () => {});
  try {
    const start = Object.hasOwn(programs, program) ? programs[program] : undefined;
    if (!start) throw new Error(`this node has no hosted program "${program}"`);
    await Promise.race([start(host), new Promise<void>((resolve) => onAbort(host.signal, resolve))]);
  } catch (error) {
    fail(host, error);
  }
}

function fail(host: Pick<ContainerHost, 'log' | 'exit'>, error: unknown): void {
  host.log(messageOf(error));
  host.exit(1);
}

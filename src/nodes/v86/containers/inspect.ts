// Reads a pod's sockets, resolver configuration and executables from the guest kernel. It runs nothing in the pod, so
// it works with any image.

import type { ContainerInspection, Executable, PodInspection } from '../../../kubernetes/cri/inspection.ts';
import type { Agent } from '../../machine/agent.ts';
import { listenersOf, resolverIn } from '../../machine/network-inspection.ts';
import type { Container } from './container.ts';
import { nodePathOf } from './hosted-containers.ts';
import { findBufferedPython } from './python-output.ts';
import { signalNumber, wouldIgnoreSignal } from './signal-handlers.ts';
import { containerCommand, containerEnvironment } from './spec.ts';

const decoder = new TextDecoder('utf-8', { ignoreBOM: true });
/** By ELF e_machine. */
const architectures: Record<number, string> = { 3: '386', 40: 'arm', 62: 'amd64', 183: 'arm64' };
const elfMachineOffset = 18;
const maxCmdlineBytes = 256;
const executableHeadBytes = 256;
const maxNamedProcesses = 5;
const cpuPeriodLines = /nr_periods (?<total>\d+)\nnr_throttled (?<throttled>\d+)/;
const redundantSeparators = /\/(\.?\/)+/g;
const shebang = /^#![ \t]*(?<interpreter>[^\r\n]*)(?<cr>\r)?/;
/** Matches the program's base name in /proc/PID/cmdline. */
const programName = /[^/\0 ]+(?=[\0 ])/;

export const latestAttempts = (containers: readonly Container[]) => [
  ...new Map(containers.map((each) => [each.config.metadata.name, each])).values(),
];

/** `containers`: those of one sandbox, oldest first. */
export async function inspectPod(agent: Agent, containers: readonly Container[], time: number): Promise<PodInspection> {
  const latest = latestAttempts(containers);
  const running = latest.find(({ stream }) => stream);
  const container = running ?? latest[0];
  const [listeners, resolver, inspected] = await Promise.all([
    running && readListeners(agent, running),
    container && readResolver(agent, container),
    Promise.all(latest.map((each) => inspectContainer(agent, each))),
  ]);
  return {
    time,
    listeners,
    listenersAtStop: container?.podSandbox.listenersAtStop,
    ...resolver,
    containers: inspected.map((each) => ({
      ...each,
      cpuHistory: containers
        .filter(({ config }) => config.metadata.name === each.name)
        .flatMap(({ clock }) => clock?.history ?? []),
    })),
  };
}

export const readListeners = (agent: Agent, { status }: Container) => listenersOf(agent, status.pid);

function readResolver(agent: Agent, { config, podSandbox }: Container) {
  const mounted = config.mounts.find(({ containerPath }) => containerPath === '/etc/resolv.conf');
  return resolverIn(agent, mounted?.hostPath ?? `${podSandbox.directory}/resolv.conf`);
}

async function readCpuPeriods(agent: Agent, { cgroup, clock }: Container): Promise<ContainerInspection['cpuPeriods']> {
  const [file, pressure] = await agent.read(['stat', 'pressure'].map((name) => `/sys/fs/cgroup${cgroup}/cpu.${name}`));
  clock?.record(decoder.decode(file), decoder.decode(pressure));
  const { total, throttled } = cpuPeriodLines.exec(decoder.decode(file))?.groups ?? {};
  return total ? { total: Number(total), throttled: Number(throttled) } : undefined;
}

async function readIgnoresStop(agent: Agent, { cgroup, config, image, status: { pid }, terminate }: Container) {
  const [status, members] = await agent.read([`/proc/${pid}/status`, `/sys/fs/cgroup${cgroup}/cgroup.procs`]);
  if (terminate) return undefined;
  const stopSignal = signalNumber(config.stopSignal ?? image.config.StopSignal);
  if (!wouldIgnoreSignal(decoder.decode(status), stopSignal)) return undefined;

  const cgroupPids = decoder.decode(members).match(/\d+/g) ?? [];
  const pids = [...new Set([String(pid), ...cgroupPids])].slice(0, maxNamedProcesses);
  const commands = await agent.read(
    pids.map((each) => `/proc/${each}/cmdline`),
    maxCmdlineBytes,
  );
  return commands.map((command) => programName.exec(decoder.decode(command))?.[0]).filter((name) => name !== undefined);
}

export async function inspectContainer(agent: Agent, container: Container): Promise<ContainerInspection> {
  const { config, image, user, status } = container;
  return {
    name: config.metadata.name,
    image: { id: image.id, created: image.created },
    argv: containerCommand(config, image.config),
    imageArgv: [...(image.config.Entrypoint ?? []), ...(image.config.Cmd ?? [])],
    entrypoint: image.config.Entrypoint ?? undefined,
    uid: user.uid,
    imageEnv: image.config.Env ?? undefined,
    workingDirectory: config.workingDir || image.config.WorkingDir || '/',
    ignoresStop: container.stream && (await readIgnoresStop(agent, container)),
    cpuPeriods: container.stream && (await readCpuPeriods(agent, container)),
    bufferedPython: container.stream && (await findBufferedPython(agent, container)),
    executable:
      status.state === 'exited' || config.metadata.attempt > 0 ? await findExecutable(agent, container) : undefined,
  };
}

/** Searches for the container's command as execvp does. */
export async function findExecutable(agent: Agent, container: Container): Promise<Executable | undefined> {
  const { config, image } = container;
  const [commandName] = containerCommand(config, image.config);
  if (!commandName) return undefined;
  const searchPath = containerEnvironment(config, image.config, '').find((each) => each.startsWith('PATH=')) ?? '';
  const directories = commandName.includes('/')
    ? [config.workingDir || image.config.WorkingDir || '']
    : searchPath.slice('PATH='.length).split(':');
  const paths = commandName.startsWith('/')
    ? [commandName]
    : directories.map((each) => `${each}/${commandName}`.replace(redundantSeparators, '/'));
  const heads = await agent.read(
    paths.map((path) => nodePathOf(container, path)),
    executableHeadBytes,
  );
  const index = heads.findIndex(Boolean);
  return index < 0 ? undefined : classify(paths[index]!, heads[index]!);
}

function classify(path: string, head: Uint8Array): Executable {
  const text = decoder.decode(head);
  if (text.startsWith('\x7fELF')) {
    const machine = head[elfMachineOffset] ?? 0;
    return { path, format: 'elf', architecture: architectures[machine] ?? 'another architecture' };
  }
  const { interpreter, cr } = shebang.exec(text)?.groups ?? {};
  if (interpreter) return { path, format: 'script', interpreter, crlf: cr !== undefined };
  return head.length === 0 || head.includes(0)
    ? { path, format: 'other' }
    : { path, format: 'text', bom: text.startsWith('\ufeff') };
}

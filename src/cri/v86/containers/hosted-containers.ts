// Runs the program of a hosted container on a v86 node, and implements its ContainerHost.

import type { Clock } from '../../../env/clock.ts';
import type { Env } from '../../../env/env.ts';
import { monotonic, skippedMs } from '../../../lib/async/date-steps.ts';
import { onAbort } from '../../../lib/async/on-abort.ts';
import { messageOf } from '../../../lib/errors.ts';
import { exitCodeMask } from '../../../lib/exit-codes.ts';
import { type Agent, inBackground } from '../../../machine/agent.ts';
import { requireNetAdmin } from '../../capabilities.ts';
import { resolveMount } from '../../hollow/files.ts';
import { type ContainerHost, type HostedContainers, hostedContainerLabel } from '../../hosted-container.ts';
import { execHosted, execProgramName } from '../../hosted-exec.ts';
import type { ExecOptions, Process } from '../../runtime.ts';
import { containerSockets } from '../network/container-sockets.ts';
import { openDatagrams } from '../network/datagrams.ts';
import { runWithInput } from '../network/nftables.ts';
import type { Container } from './containers.ts';
import { namesHostedProgram, placeholder } from './hosted-images.ts';
import { containerCommand, containerEnvironment } from './spec.ts';

const encoder = new TextEncoder();
const decoder = new TextDecoder();

/** Each `consume` call is a process in the guest, and holds one of the agent's descriptors while it works. */
const maxConsumers = 200;
const anyPort = 0;
const atFirstEquals = /=(.*)/s;

export interface HostingNode {
  env: Env;
  agent: Agent;
  /** The guest's time. */
  clock: Clock;
  programs: HostedContainers;
}

/** Starts the program that the image of a running container names, if any. Resolves when it has started or ended. */
export async function startHostedProgram(node: HostingNode, container: Container): Promise<void> {
  const image = container.image.config;
  const name = image.Labels?.[hostedContainerLabel] ?? '';
  const hasPlaceholder = image.Entrypoint?.[0] === placeholder;
  // As with any image, a pod's `command` runs instead of the image's program.
  if (hasPlaceholder && containerCommand(container.config, image)[0] !== placeholder) return;
  const program = Object.hasOwn(node.programs, name) ? node.programs[name] : undefined;
  if (!program && !hasPlaceholder) return;
  const host = containerHost(node, container);
  if (hasPlaceholder) container.terminate = () => host.exit(0);
  try {
    if (!program) throw new Error(`this node has no hosted program "${name}"`);
    await Promise.race([program(host), container.ended]);
  } catch (error) {
    fail(host, error);
  }
}

const execHosts = new WeakMap<Container, ContainerHost>();

/** Undefined unless the command is the image's hosted program. */
export function execHostedProgram(node: HostingNode, container: Container, options: ExecOptions): Process | undefined {
  const name = execProgramName(options.command);
  if (!namesHostedProgram([name], container.image.config) || !Object.hasOwn(node.programs, name)) return undefined;
  const host = execHosts.get(container) ?? containerHost(node, container);
  execHosts.set(container, host);
  return execHosted(node.programs[name]!, host, options);
}

function fail(host: ContainerHost, error: unknown): void {
  host.log(messageOf(error));
  host.exit(1);
}

function containerHost({ env, agent, clock }: HostingNode, container: Container): ContainerHost {
  const { podSandbox, config, image, user } = container;
  const { name, namespace, uid } = podSandbox.config.metadata;
  const ended = new AbortController();
  const { signal } = ended;
  void container.ended?.then(() => ended.abort());
  const netns = podSandbox.config.hostNetwork ? '' : `${podSandbox.directory}/net`;
  const socketKeys = ['netns', netns, 'uid', String(user.uid), 'gid', String(user.gid)];
  const variables = containerEnvironment(config, image.config, podSandbox.hostname);
  const epoch = monotonic(env.clock) - clock.now();
  const { timeSync } = env.clock;
  const drains: (() => Promise<void>)[] = [];
  let consumers = 0;
  const host: ContainerHost = {
    namespace,
    pod: { name, uid, ip: podSandbox.status.ip, nodeName: env.name },
    container: config.metadata.name,
    image: config.image,
    command: containerCommand(config, image.config),
    env: Object.fromEntries(variables.map((variable) => variable.split(atFirstEquals))),
    clock: { now: () => epoch + clock.now() + skippedMs(timeSync?.steps), after: clock.after, timeSync },
    signal,
    onTerminate(drain) {
      drains.push(drain);
      container.terminate = () => {
        container.terminate = () => {};
        Promise.all(drains.map(async (each) => each())).then(
          () => host.exit(0),
          (error) => fail(host, error),
        );
      };
    },
    exit(code) {
      if (signal.aborted || container.killed) return;
      container.programExitCode = code & exitCodeMask;
      ended.abort();
      container.stream?.control('kill');
    },
    ...containerSockets(agent, socketKeys, signal),
    listen: (port) => openDatagrams(agent, port, signal, socketKeys),
    async resolve(hostname) {
      const { resolveName } = await import('../network/resolver.ts');
      const openPort = (until: AbortSignal) => openDatagrams(agent, anyPort, until, socketKeys);
      return resolveName({ clock, random: env.random, signal, files: await resolverFiles(), openPort }, hostname);
    },
    async redirect(rules) {
      requireNetAdmin(podSandbox.config, config, user.uid);
      const { nftablesScript } = await import('../../redirect-rules.ts');
      await runWithInput(agent, ['nsenter', `-n${netns}`, 'nft', '-f', '-'], nftablesScript(rules));
    },
    async nodeRouting() {
      requireNetAdmin(podSandbox.config, config, user.uid, 'node');
      return (await import('../network/node-routing.ts')).nodeRouting(agent, signal);
    },
    async consume({ cpuMilliseconds, memoryBytes }, until) {
      if (consumers >= maxConsumers) throw new Error('fork: resource temporarily unavailable');
      consumers++;
      const amounts = ['cpu', String(Math.ceil(cpuMilliseconds * 1000)), 'bytes', String(Math.ceil(memoryBytes))];
      const stream = agent.open(['consume', 'cgroup', container.cgroup, ...amounts], inBackground);
      const subscriptions = [signal, until].map((each) => onAbort(each, () => stream.close()));
      stream.result.catch(() => {
        consumers--;
        for (const unsubscribe of subscriptions) unsubscribe();
      });
      await stream.started;
    },
    async read(path) {
      const [content] = await agent.read([nodePathOf(container, path)]);
      return content && decoder.decode(content);
    },
    async write(path, content, mode = 0o600) {
      const file = nodePathOf(container, path);
      const { uid, gid } = container.user;
      const directory = file.slice(0, file.lastIndexOf('/'));
      await agent.batch([
        ...['mkdir', directory, '755'],
        ...['file', file, mode.toString(8), content],
        ...['chown', file, `${uid}`, `${gid}`],
      ]);
    },
    appender(path) {
      if (resolveMount(config.mounts, path)?.readonly) return undefined;
      // One process for all writes, because starting one costs the emulator far more than a write.
      const script = 'umask 77; /bin/busybox mkdir -p "$(/bin/busybox dirname "$0")"; exec /bin/busybox cat >> "$0"';
      const stream = agent.exec({ command: ['/bin/sh', '-c', script, nodePathOf(container, path)], stdin: true });
      const unsubscribe = onAbort(signal, () => stream.end());
      void stream.result.catch(() => {}).then(unsubscribe);
      void new Response(stream.stderr).text().catch(messageOf).then(host.log);
      return (bytes) => stream.write(bytes);
    },
    nodePath: (path) => nodePathOf(container, path),
    kill: (number) => container.stream?.control('signal', 'number', String(number)),
    log: (line) => void container.stream?.write(encoder.encode(`${line}\n`)),
  };
  async function resolverFiles() {
    const files = await agent.read(['hosts', 'resolv.conf'].map((file) => `${podSandbox.directory}/${file}`));
    const [hosts = '', resolvConf = ''] = files.map((content) => decoder.decode(content));
    return { hosts, resolvConf };
  }
  return host;
}

/** Leaves "/" unchanged. */
const withoutTrailingSlashes = (path: string) => path.replace(/(.)\/+$/, '$1');

/** Maps a container path to a node path, through the innermost mount or the container's root file system. */
export function nodePathOf({ config, bundle }: Container, path: string): string {
  const mount = config.mounts
    .map((each) => ({ ...each, containerPath: withoutTrailingSlashes(each.containerPath) }))
    .filter(({ containerPath }) => path === containerPath || path.startsWith(`${containerPath}/`))
    .sort((a, b) => b.containerPath.length - a.containerPath.length)[0];
  return mount ? mount.hostPath + path.slice(mount.containerPath.length) : `${bundle}/rootfs${path}`;
}

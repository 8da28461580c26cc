// Runs the program of a hosted container on a v86 node, and completes its ContainerHost.

import { onAbort } from '../../../base/lib/async/on-abort.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import { requireNetAdmin } from '../../../kubernetes/cri/capabilities.ts';
import { type ContainerHost, hostedContainerLabel } from '../../../kubernetes/cri/hosted-container.ts';
import { execHosted, execProgramName } from '../../../kubernetes/cri/hosted-exec.ts';
import type { ExecOptions, Process } from '../../../kubernetes/cri/runtime.ts';
import { resolveMount } from '../../hollow/files.ts';
import { inBackground } from '../../machine/agent.ts';
import { runWithInput } from '../network/nftables.ts';
import type { Container } from './container.ts';
import { type HostedProcess, type HostingNode, runProgram, runsProgram, sharedHostPart } from './container-host.ts';
import { namesHostedProgram, placeholder } from './hosted-images.ts';
import { containerCommand, containerEnvironment } from './spec.ts';

const encoder = new TextEncoder();
const decoder = new TextDecoder();

/** Starts the program that the image of a running container names, if any. Resolves when it has started or ended. */
export async function startHostedProgram(node: HostingNode, container: Container): Promise<void> {
  const image = container.image.config;
  const choice = {
    program: image.Labels?.[hostedContainerLabel] ?? '',
    hasPlaceholder: image.Entrypoint?.[0] === placeholder,
    command: containerCommand(container.config, image),
  };
  if (runsProgram(node.programs, choice)) await runProgram(node.programs, choice, containerHost(node, container));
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

function mainProcess({ agent }: HostingNode, container: Container): HostedProcess {
  const { podSandbox, config, image, user, ended } = container;
  return {
    variables: containerEnvironment(config, image.config, podSandbox.hostname),
    user,
    netns: podSandbox.config.hostNetwork ? '' : `${podSandbox.directory}/net`,
    ended,
    setTerminate(terminate) {
      container.terminate = terminate;
    },
    exit(code) {
      if (container.killed) return;
      container.programExitCode = code;
      container.stream?.control('kill');
    },
    async resolverFiles() {
      const files = await agent.read(['hosts', 'resolv.conf'].map((file) => `${podSandbox.directory}/${file}`));
      const [hosts = '', resolvConf = ''] = files.map((content) => decoder.decode(content));
      return { hosts, resolvConf };
    },
    startConsumer(cpuMicroseconds, memoryBytes) {
      const amounts = ['cpu', String(cpuMicroseconds), 'bytes', String(memoryBytes)];
      const stream = agent.open(['consume', 'cgroup', container.cgroup, ...amounts], inBackground);
      return { stream, spent: stream.started };
    },
  };
}

function containerHost(node: HostingNode, container: Container): ContainerHost {
  const { env, agent } = node;
  const { podSandbox, config, image, user } = container;
  const { name, namespace, uid } = podSandbox.config.metadata;
  const process = mainProcess(node, container);
  const shared = sharedHostPart(node, process, (line) => void container.stream?.write(encoder.encode(`${line}\n`)));
  const { signal } = shared;
  return {
    namespace,
    pod: { name, uid, ip: podSandbox.status.ip, nodeName: env.name },
    container: config.metadata.name,
    image: config.image,
    command: containerCommand(config, image.config),
    ...shared,
    async redirect(rules) {
      requireNetAdmin(podSandbox.config, config, user.uid);
      const { nftablesScript } = await import('../../../kubernetes/cri/redirect-rules.ts');
      await runWithInput(agent, ['nsenter', `-n${process.netns}`, 'nft', '-f', '-'], nftablesScript(rules));
    },
    async nodeRouting() {
      requireNetAdmin(podSandbox.config, config, user.uid, 'node');
      return (await import('../network/node-routing.ts')).nodeRouting(agent, signal);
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
    async sync(path) {
      const end = await agent.exec({ command: ['/bin/busybox', 'sync', nodePathOf(container, path)] }).result;
      if (end.get('exit') !== '0') throw new Error(`sync ${path}: input/output error`);
    },
    appender(path) {
      if (resolveMount(config.mounts, path)?.readonly) return undefined;
      // One process for all writes, because starting one costs the emulator far more than a write.
      const script = 'umask 77; /bin/busybox mkdir -p "$(/bin/busybox dirname "$0")"; exec /bin/busybox cat >> "$0"';
      const stream = agent.exec({ command: ['/bin/sh', '-c', script, nodePathOf(container, path)], stdin: true });
      const unsubscribe = onAbort(signal, () => stream.end());
      void stream.result.catch(() => {}).then(unsubscribe);
      void new Response(stream.stderr).text().catch(messageOf).then(shared.log);
      return (bytes) => stream.write(bytes);
    },
    nodePath: (path) => nodePathOf(container, path),
    kill: (number) => container.stream?.control('signal', 'number', String(number)),
  };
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

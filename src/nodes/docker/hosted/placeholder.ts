// Replaces the placeholder of a hosted image with the agent (agent/hosted.c), which can exit with the program's code.

import { hostedContainerLabel } from '../../../kubernetes/cri/hosted-container.ts';
import { executableName } from '../../../kubernetes/cri/hosted-exec.ts';
import type { ContainerConfig } from '../../../kubernetes/cri/runtime.ts';
import type { ImageConfig } from '../../image-store/bundled-registry.ts';
import { placeholder } from '../../v86/containers/hosted-images.ts';
import type { DockerHost } from '../host/host.ts';
import { runOnHost } from '../host/host-tools.ts';
import type { NodeContainer } from '../host/node-container.ts';

const copies = new WeakMap<NodeContainer, Promise<string>>();

/** Whether the image's own process only sleeps. That of CoreDNS does so in a shell, instead of the placeholder. */
export const isIdle = ({ Entrypoint, Labels }: ImageConfig): boolean =>
  Entrypoint?.[0] === placeholder || Labels?.[hostedContainerLabel] === 'coredns';

/** Whether the agent is the container's process. It is native, so the image's architecture does not matter then. */
export const runsAgent = (command: readonly string[], image: ImageConfig): boolean =>
  isIdle(image) &&
  (command.length === 0 ||
    command[0] === placeholder ||
    executableName(command) === image.Labels?.[hostedContainerLabel]);

/** Returns the configuration of any other container unchanged. */
export async function withPlaceholder(
  host: DockerHost,
  config: ContainerConfig,
  image: ImageConfig,
): Promise<ContainerConfig> {
  if (!isIdle(image)) return config;
  // The engine ignores the image's arguments once its entrypoint is replaced.
  const usesDefaults = config.command.length === 0 && config.args.length === 0;
  return {
    ...config,
    command: runsAgent(config.command, image) ? [placeholder, ...config.command.slice(1)] : config.command,
    args: usesDefaults ? (image.Cmd ?? []) : config.args,
    mounts: [...config.mounts, { containerPath: placeholder, hostPath: await agentOnHost(host), readonly: true }],
  };
}

/** The engine can mount only files of its host, so the agent is copied to the node's volume, once per session. */
async function agentOnHost(host: DockerHost): Promise<string> {
  const node = await host.node();
  let copy = copies.get(node);
  if (!copy) {
    copy = copyAgent(host, node);
    copy.catch(() => copies.delete(node));
    copies.set(node, copy);
  }
  return copy;
}

async function copyAgent(host: DockerHost, node: NodeContainer): Promise<string> {
  const path = `${await host.directory()}/placeholder`;
  // A running program cannot be overwritten.
  const script = 'cp "$1" "$2.new" && chmod 755 "$2.new" && mv "$2.new" "$2"';
  await runOnHost(node, ['sh', '-c', script, 'sh', `/proc/${node.pid}/root/agent`, path]);
  return path;
}

// allowPrivilegeEscalation: false on an engine that cannot enforce it. With no_new_privs, AppArmor lets no confined
// process change its profile. The dockerd of Ubuntu's snap is confined, so such a container's first exec fails there.
// https://bugs.launchpad.net/snapd/+bug/1908448

import { type ContainerConfig, RuntimeError } from '../../../kubernetes/cri/runtime.ts';
import type { DockerHost } from '../host/host.ts';
import type { NodeContainer } from '../host/node-container.ts';
import { noOperation, succeedsInContainer } from './trial-run.ts';

/** By session, because a restarted engine may be another installation. */
const results = new WeakMap<NodeContainer, boolean>();

/**
 * Returns the configuration unchanged if the engine can apply it. A hosted program's container does without the flag,
 * because its only process is the agent, which executes nothing. Any other is refused.
 */
export async function withSupportedPrivileges(
  host: DockerHost,
  config: ContainerConfig,
  runsAgent: boolean,
): Promise<ContainerConfig> {
  if (!config.securityContext.noNewPrivs || (await supportsNoNewPrivileges(host))) return config;
  if (runsAgent) return { ...config, securityContext: { ...config.securityContext, noNewPrivs: false } };
  throw new RuntimeError(
    'FailedPrecondition',
    'this Docker engine cannot enforce allowPrivilegeEscalation: false, because AppArmor denies every program with ' +
      "no-new-privileges, as it does in Ubuntu's Docker snap: install Docker from a deb package such as docker.io, or remove the field",
  );
}

async function supportsNoNewPrivileges(host: DockerHost): Promise<boolean> {
  const node = await host.node();
  const result = results.get(node) ?? (await tryNoNewPrivileges(host));
  results.set(node, result);
  return result;
}

async function tryNoNewPrivileges(host: DockerHost): Promise<boolean> {
  const { docker, nodeName } = host;
  const { SecurityOptions } = await docker.json<{ SecurityOptions?: string[] | null }>('GET', '/info');
  if (!SecurityOptions?.some((option) => option.startsWith('name=apparmor'))) return true;
  const trial = { Image: await host.image(), Cmd: noOperation, SecurityOpt: ['no-new-privileges'] };
  return succeedsInContainer(docker, nodeName, trial);
}

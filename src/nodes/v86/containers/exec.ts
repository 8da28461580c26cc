// Runs a further process in a container: the agent's request, and containerd's errors if the process cannot start.

import { capabilityMask, containerCapabilities } from '../../../kubernetes/cri/capabilities.ts';
import type { Container } from './container.ts';
import { containerEnvironment } from './spec.ts';

/** An exec request with the container's namespaces, user, environment and capabilities. */
export function execRequest(container: Container, command: string[], tty: boolean) {
  const { config, image, status, user, cgroup } = container;
  const security = config.securityContext;
  const env = containerEnvironment({ ...config, tty }, image.config, container.podSandbox.hostname);
  return {
    command,
    env,
    cwd: config.workingDir || image.config.WorkingDir || '/',
    uid: user.uid,
    gid: user.gid,
    groups: user.groups,
    pid: status.pid,
    cgroup,
    noNewPrivileges: security.noNewPrivs,
    capabilities: capabilityMask(
      containerCapabilities(security.addCapabilities, security.dropCapabilities, security.privileged),
    ),
  };
}

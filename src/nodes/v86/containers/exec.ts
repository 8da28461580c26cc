// Runs a further process in a container: the agent's request, and containerd's errors if the process cannot start.

import { capabilityMask, containerCapabilities } from '../../../kubernetes/cri/capabilities.ts';
import { RuntimeError } from '../../../kubernetes/cri/runtime.ts';
import { AgentError, type AgentStream, errno } from '../../machine/agent-stream.ts';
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

/** Waits for a process to start; rejects with containerd's wording. */
export async function started(stream: AgentStream, command: string[]): Promise<void> {
  try {
    await stream.started;
  } catch (error) {
    throw execError(error, command);
  }
}

function execFailureReason(error: AgentError, program: string): string {
  if (error.errno !== errno.ENOENT) return error.message.replace(/^[^:]*: /, '').toLowerCase();
  return program.includes('/') ? `stat ${program}: no such file or directory` : 'executable file not found in $PATH';
}

export function execError(error: unknown, command: string[]): Error {
  if (!(error instanceof AgentError)) return error instanceof Error ? error : new Error(String(error));
  const program = command[0] ?? '';
  const why = execFailureReason(error, program);
  return new RuntimeError(
    'Internal',
    `failed to exec in container: failed to start exec: OCI runtime exec failed: exec failed: unable to start container process: exec: "${program}": ${why}: unknown`,
  );
}

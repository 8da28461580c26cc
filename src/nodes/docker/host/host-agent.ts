// Runs the agent in a container of its own, for work on the engine's files while a node has no container.

import { type DockerClient, untilDone } from '../client/client.ts';
import { labelsOf } from '../client/labels.ts';
import { ensureAgentImage } from './agent-image.ts';
import { openAgent } from './agent-session.ts';
import { type HostAgent, hostPidOf } from './host-tools.ts';

/** The container has the node's label, so that it is removed with the node if this process is killed. */
export async function withHostAgent(
  docker: DockerClient,
  nodeName: string,
  work: (agent: HostAgent) => Promise<unknown>,
): Promise<void> {
  const body = {
    Image: await ensureAgentImage(docker),
    Labels: labelsOf(nodeName, 'cleanup'),
    HostConfig: {
      NetworkMode: 'none',
      // As the node's agent, it reaches the engine's files through /proc: a bind mount may be resolved elsewhere.
      PidMode: 'host',
      CapAdd: ['SYS_ADMIN', 'SYS_PTRACE'],
      SecurityOpt: ['apparmor=unconfined', 'seccomp=unconfined'],
    },
  };
  const { Id } = await docker.json<{ Id: string }>('POST', '/containers/create', { body, ...untilDone });
  try {
    await docker.json('POST', `/containers/${Id}/start`, untilDone);
    const { State } = await docker.json<{ State: { Pid: number } }>('GET', `/containers/${Id}/json`, untilDone);
    const { agent, close } = await openAgent(docker, Id);
    await hostPidOf(agent, State.Pid)
      .then((hostPid) => work({ agent, hostPid }))
      .finally(close);
  } finally {
    await docker.json('DELETE', `/containers/${Id}`, { query: { force: true }, ...untilDone });
  }
}

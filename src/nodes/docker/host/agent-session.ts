// A session with the node's agent on a Docker host: one exec process, which exits when the connection closes.

import type { Socket } from 'node:net';
import { corkForTurn } from '../../../base/lib/async/batched-writes.ts';
import { chunksOf } from '../../../base/lib/async/chunks.ts';
import { Serial } from '../../../base/lib/async/serial.ts';
import { Agent, type AgentPort } from '../../machine/agent.ts';
import type { AgentStream } from '../../machine/agent-stream.ts';
import type { CommandLog, DockerClient } from '../client/client.ts';
import { formatAgentOperation } from '../client/command-log.ts';
import { outputFrames } from '../client/streams.ts';

export interface AgentSession {
  agent: Agent;
  /** Resolves when the session is over, whoever ended it. */
  ended: Promise<void>;
  close(): void;
}

class LoggedAgent extends Agent {
  private readonly log: CommandLog;

  constructor(send: AgentPort['send'], log: CommandLog) {
    super({ send, busy: () => {}, isByteStream: true });
    this.log = log;
  }

  override open(items: (string | Uint8Array)[], background?: boolean | 'started'): AgentStream {
    const logLine = formatAgentOperation(items);
    if (logLine) this.log(logLine);
    return super.open(items, background);
  }
}

/** Starts an agent in the node's container, and resolves with its connection. Rejects as the engine does. */
export async function startAgent(docker: DockerClient, containerId: string): Promise<Socket> {
  const { Id } = await docker.json<{ Id: string }>('POST', `/containers/${containerId}/exec`, {
    body: { AttachStdin: true, AttachStdout: true, AttachStderr: true, Cmd: ['/agent', 'serve'] },
  });
  const socket = await docker.takeOver(`/exec/${Id}/start`, { body: { Detach: false, Tty: false }, timeout: 0 });
  closeWithContainer(docker, containerId, socket);
  return socket;
}

export async function openAgent(docker: DockerClient, containerId: string): Promise<AgentSession> {
  const socket = await startAgent(docker, containerId);
  const agent = new LoggedAgent((bytes) => void corkForTurn(socket).write(bytes), docker.log);
  return { agent, ended: pump(socket, agent), close: () => void socket.destroy() };
}

/** Starts another agent through `parent`, with a directory as its root. It ends with the parent's session. */
export function openConfinedAgent(parent: Agent, root: string, log: CommandLog): Omit<AgentSession, 'close'> {
  const stream = parent.exec({ command: ['/agent', 'serve', root], stdin: true });
  const writes = new Serial();
  const send = (bytes: Uint8Array) => void writes.run(() => stream.write(bytes));
  const agent = new LoggedAgent(send, log);
  const receive = async () => {
    for await (const bytes of chunksOf(stream.stdout)) agent.receive(bytes);
  };
  const abandon = () => agent.abandon(new Error('the connection to the Docker host ended'));
  return { agent, ended: receive().then(abandon, abandon) };
}

/** The engine may leave an exec's connection open for ever if its container is removed by force. */
function closeWithContainer(docker: DockerClient, containerId: string, socket: Socket): void {
  const waiting = new AbortController();
  socket.once('close', () => waiting.abort());
  const close = () => socket.destroy();
  docker.json('POST', `/containers/${containerId}/wait`, { signal: waiting.signal, timeout: 0 }).then(close, close);
}

async function pump(socket: Socket, agent: Agent): Promise<void> {
  let detail = '';
  try {
    for await (const { stream, bytes } of outputFrames(socket))
      if (stream === 'stdout') agent.receive(bytes);
      else detail = `: ${new TextDecoder().decode(bytes).trim()}`;
  } catch {
    // The engine disconnected.
  }
  socket.destroy();
  agent.abandon(new Error(`the connection to the Docker host ended${detail}`));
}

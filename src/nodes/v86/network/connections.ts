// Listens on a node's TCP ports and handles the connections in the page.

import type { ConnectionInfo, Duplex, SocketAddress } from '../../../base/lib/socket.ts';
import { type Agent, inBackground } from '../../machine/agent.ts';
import type { AgentStream } from '../../machine/agent-stream.ts';
import { asDuplex } from '../containers/process.ts';

const socketNumberBytes = 4;
const littleEndian = true;

/**
 * `where`: keys of the agent's "listen". Resolves once the port is open, until `signal` aborts; rejects if it is taken.
 */
export function acceptConnections(
  agent: Agent,
  where: readonly string[],
  signal: AbortSignal,
  take: (connection: Duplex, client: string) => void,
): Promise<void> {
  return acceptStreams(agent, where, signal, (stream, { source }) => take(asDuplex(stream), source.ip));
}

/** Like `acceptConnections`, with each connection's agent stream and addresses. */
export function acceptStreams(
  agent: Agent,
  where: readonly string[],
  signal: AbortSignal,
  take: (stream: AgentStream, info: ConnectionInfo) => void,
): Promise<void> {
  return listenOn(agent, where, signal, async (socket) => {
    const stream = agent.open(['accepted', 'socket', String(socket)], inBackground);
    const fields = await stream.started.catch(() => undefined); // the client has gone already
    if (fields)
      take(stream, {
        source: parseAddress(fields.get('source')),
        destination: parseAddress(fields.get('destination')),
      });
  });
}

function parseAddress(text = ''): SocketAddress {
  const [ip = '', port = 0] = text.split(':');
  return { ip, port: Number(port) };
}

/** Socket activation: listens on a port, and resolves with the listener when the first client connects. */
export function waitForFirstConnection(agent: Agent, where: readonly string[], signal: AbortSignal): Promise<number> {
  return new Promise((resolve, reject) => {
    listenOn(agent, [...where, 'knock', '1'], signal, resolve).catch(reject);
  });
}

async function listenOn(
  agent: Agent,
  where: readonly string[],
  signal: AbortSignal,
  onSocket: (number: number) => void,
): Promise<void> {
  const stream = agent.open(['listen', ...where], inBackground);
  stream.batchCredit = true;
  await stream.started;
  const close = () => stream.close();
  if (signal.aborted) close();
  else signal.addEventListener('abort', close, { once: true });
  void (async () => {
    const reader = stream.stdout.getReader();
    for (;;) {
      const { done, value } = await reader.read();
      if (done) return;
      const view = new DataView(value.buffer, value.byteOffset, value.length);
      // The agent never splits a socket's number across chunks.
      for (let at = 0; at + socketNumberBytes <= value.length; at += socketNumberBytes)
        onSocket(view.getUint32(at, littleEndian));
    }
  })();
}

// A second session with the node's agent, whose client is the node's process.
// Invariants: an operation is logged before the agent has it; the session ends with the node's own, since any running
// agent makes the engine refuse the next one.

import type { Socket } from 'node:net';
import type { Duplex } from '../../../base/lib/socket.ts';
import { decodeList, FrameReader, frameTypes } from '../../machine/frames.ts';
import { formatAgentOperation } from '../client/command-log.ts';
import { outputFrames } from '../client/streams.ts';
import { startAgent } from '../host/agent-session.ts';
import type { DockerHost } from '../host/host.ts';

/** A program may do these for every request that it serves, and they change nothing on the host. */
const quietOperations = new Set(['tcp', 'accepted', 'datagrams']);
const quietSubcommands = new Set(['read', 'consume']);

export async function relayAgent(host: DockerHost): Promise<Duplex> {
  const { id, ended } = await host.node();
  const socket = await startAgent(host.docker, id);
  const close = () => void socket.destroy();
  void ended.then(close);
  const requests = new FrameReader(({ type, payload }) => {
    const line = type === frameTypes.open ? formatHostedOperation(decodeList(payload)) : undefined;
    if (line) host.docker.log(line);
  });
  const writable = new WritableStream<Uint8Array>({
    // The windows of the agent's streams limit what is queued.
    write(bytes) {
      try {
        requests.push(bytes);
      } catch (error) {
        close();
        throw error;
      }
      socket.write(bytes);
    },
    close,
    abort: close,
  });
  return { readable: outputOf(socket), writable };
}

/** Undefined for an operation that is not logged. File contents and log lines are input, and so never appear. */
function formatHostedOperation(items: readonly string[]): string | undefined {
  const [operation = '', ...pairs] = items;
  if (quietOperations.has(operation)) return undefined;
  const hasOnlyArguments = pairs.every((item, i) => i % 2 === 1 || item === 'arg');
  const [, program, , subcommand = ''] = pairs;
  if (operation === 'exec' && hasOnlyArguments && program === '/agent' && quietSubcommands.has(subcommand))
    return undefined;
  return formatAgentOperation(items) ?? items.join(' ');
}

function outputOf(socket: Socket): ReadableStream<Uint8Array> {
  const frames = outputFrames(socket);
  return new ReadableStream({
    async pull(controller) {
      for (;;) {
        const { done, value } = await frames.next();
        if (done) return controller.close();
        if (value.stream === 'stdout') return controller.enqueue(value.bytes);
      }
    },
    cancel: () => void socket.destroy(),
  });
}

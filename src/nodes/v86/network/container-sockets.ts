// The TCP sockets of a hosted container. The agent holds them in the pod's network namespace and relays their bytes.
// Their streams are background streams, so an open connection does not keep a paused machine running.

import { onAbort } from '../../../base/lib/async/on-abort.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import { maxPort } from '../../../base/lib/integer-limits.ts';
import type { Duplex } from '../../../base/lib/socket.ts';
import type { ContainerHost } from '../../../kubernetes/cri/hosted-container.ts';
import { type Agent, inBackground } from '../../machine/agent.ts';
import type { AgentStream } from '../../machine/agent-stream.ts';
import { dialError } from '../containers/process.ts';
import { acceptStreams } from './connections.ts';

/** `socketKeys` name the namespace and the owner for the agent. All sockets close when `ended` aborts. */
export function containerSockets(
  agent: Agent,
  socketKeys: readonly string[],
  ended: AbortSignal,
): Pick<ContainerHost, 'accept' | 'dial'> {
  return {
    async accept(port, take, { signal, address } = {}) {
      ended.throwIfAborted();
      const where = ['port', String(port), ...(address ? ['host', address] : []), ...socketKeys];
      try {
        checkPort(port);
        await acceptStreams(agent, where, signal ? AbortSignal.any([ended, signal]) : ended, (stream, info) => {
          if (ended.aborted) stream.control('reset');
          else take(asSocket(stream, ended), info);
        });
      } catch (error) {
        throw new Error(`listen tcp ${address ?? ''}:${port}: ${messageOf(error).toLowerCase()}`);
      }
    },
    async dial(ip, port, { signal, source } = {}) {
      ended.throwIfAborted();
      signal?.throwIfAborted();
      checkPort(port);
      const from = source ? ['source', source] : [];
      const stream = agent.open(['tcp', 'host', ip, 'port', String(port), ...from, ...socketKeys], inBackground);
      const socket = asSocket(stream, ended);
      const unsubscribe = signal && onAbort(signal, () => stream.close());
      const failure = await stream.started.then(
        () => undefined,
        (error) => new Error(dialError(error, ip, port)),
      );
      unsubscribe?.();
      signal?.throwIfAborted();
      if (failure) throw failure;
      return socket;
    },
  };
}

function checkPort(port: number): void {
  if (!Number.isInteger(port) || port < 0 || port > maxPort) throw new Error(`address ${port}: invalid port`);
}

function asSocket(stream: AgentStream, ended: AbortSignal): Duplex {
  stream.batchCredit = true;
  const release = () => stream.control('release');
  const unsubscribe = onAbort(ended, release);
  stream.result.then(unsubscribe, unsubscribe);
  const reader = stream.stdout.getReader();
  let cancelled = false;
  let closed = false;
  const readable = new ReadableStream<Uint8Array>(
    {
      async pull(controller) {
        const { done, value } = await reader.read();
        if (cancelled) return;
        if (!done) controller.enqueue(value);
        else if (stream.outputComplete) controller.close();
        else controller.error(new Error('read: connection reset by peer'));
      },
      cancel() {
        cancelled = true;
        if (closed) release();
        return reader.cancel();
      },
    },
    { highWaterMark: 0 },
  );
  const writable = new WritableStream<Uint8Array>({
    // The sink's abort() would wait for a write in progress, which a peer that does not read blocks forever.
    start: (controller) => controller.signal.addEventListener('abort', () => stream.control('reset')),
    async write(bytes) {
      await stream.write(bytes);
      if (stream.ended) throw new Error('write: broken pipe');
    },
    close() {
      closed = true;
      if (cancelled) release();
      else stream.end();
    },
  });
  return { readable, writable };
}

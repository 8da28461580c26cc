// UDP ports of a node or a pod, served from the page.

import { concat } from '../../../lib/encoding/bytes.ts';
import type { Agent } from '../../../machine/agent.ts';
import type { Datagram, DatagramPort } from '../../hosted-container.ts';

const head = 8;

/** Opens a port until `signal` aborts; rejects if it is taken. `where`: further keys of the agent's "datagrams". */
export async function openDatagrams(
  agent: Agent,
  port: number,
  signal: AbortSignal,
  where: readonly string[] = [],
): Promise<DatagramPort> {
  const stream = agent.open(['datagrams', 'port', String(port), ...where], true);
  stream.batchCredit = true;
  await stream.started;
  const close = () => stream.close();
  if (signal.aborted) close();
  else signal.addEventListener('abort', close, { once: true });
  return {
    received: receive(stream.stdout),
    send: (datagram) => void stream.write(encode(datagram)),
  };
}

function encode({ address, port, payload }: Datagram): Uint8Array {
  const record = new Uint8Array(head + payload.length);
  const view = new DataView(record.buffer);
  view.setUint16(0, payload.length, true);
  record.set(address.split('.').map(Number), 2);
  view.setUint16(6, port);
  record.set(payload, head);
  return record;
}

async function* receive(stream: ReadableStream<Uint8Array>): AsyncGenerator<Datagram> {
  const reader = stream.getReader();
  let rest = new Uint8Array();
  for (;;) {
    const { done, value } = await reader.read();
    if (done) return;
    const bytes = concat([rest, value]);
    const view = new DataView(bytes.buffer);
    let at = 0;
    while (bytes.length - at >= head && bytes.length - at >= head + view.getUint16(at, true)) {
      const length = view.getUint16(at, true);
      const address = bytes.subarray(at + 2, at + 6).join('.');
      yield { address, port: view.getUint16(at + 6), payload: bytes.slice(at + head, at + head + length) };
      at += head + length;
    }
    rest = bytes.slice(at);
  }
}

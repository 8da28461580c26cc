// UDP ports of a node or a pod, served from the page.

import { concat } from '../../../base/lib/encoding/bytes.ts';
import type { Datagram, DatagramPort } from '../../../kubernetes/cri/hosted-container.ts';
import { type Agent, inBackground } from '../../machine/agent.ts';

const littleEndian = true;
/** A record is the payload's length (little-endian u16), an IPv4 address, a port (big-endian u16) and the payload. */
const headerBytes = 8;
const addressOffset = 2;
const portOffset = 6;

/** Opens a port until `signal` aborts; rejects if it is taken. `where`: further keys of the agent's "datagrams". */
export async function openDatagrams(
  agent: Agent,
  port: number,
  signal: AbortSignal,
  where: readonly string[] = [],
): Promise<DatagramPort> {
  const stream = agent.open(['datagrams', 'port', String(port), ...where], inBackground);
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
  const record = new Uint8Array(headerBytes + payload.length);
  const view = new DataView(record.buffer);
  view.setUint16(0, payload.length, littleEndian);
  record.set(address.split('.').map(Number), addressOffset);
  view.setUint16(portOffset, port);
  record.set(payload, headerBytes);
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
    while (bytes.length - at >= headerBytes) {
      const length = view.getUint16(at, littleEndian);
      if (bytes.length - at < headerBytes + length) break;
      const address = bytes.subarray(at + addressOffset, at + portOffset).join('.');
      yield {
        address,
        port: view.getUint16(at + portOffset),
        payload: bytes.slice(at + headerBytes, at + headerBytes + length),
      };
      at += headerBytes + length;
    }
    rest = bytes.slice(at);
  }
}

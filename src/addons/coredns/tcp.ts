// DNS over TCP (RFC 7766): any number of length-prefixed messages per connection.

import { onAbort } from '../../base/lib/async/on-abort.ts';
import { StreamReader } from '../../base/lib/async/stream-reader.ts';
import { concat } from '../../base/lib/encoding/bytes.ts';
import type { Duplex } from '../../base/lib/socket.ts';

/** The length prefix is a big-endian 16-bit number. */
const prefixBytes = 2;

/** Serves until the client closes. `respond` returns undefined for an invalid query, which closes the connection. */
export async function serveTcp(
  { readable, writable }: Duplex,
  respond: (message: Uint8Array) => Promise<Uint8Array | undefined>,
): Promise<void> {
  const writer = writable.getWriter();
  const reader = new StreamReader(readable);
  try {
    for (;;) {
      const query = await readMessage(reader);
      if (!query) return;
      const answer = await respond(query);
      if (!answer) return;
      await writer.write(withPrefix(answer));
    }
  } finally {
    reader.cancel();
    writer.close().catch(() => {});
  }
}

/** Sends one query, and closes the connection. Undefined if the server closes it or `signal` aborts first. */
export async function exchangeOverTcp(
  { readable, writable }: Duplex,
  query: Uint8Array,
  signal: AbortSignal,
): Promise<Uint8Array | undefined> {
  const writer = writable.getWriter();
  const reader = new StreamReader(readable);
  const unsubscribe = onAbort(signal, () => reader.cancel());
  try {
    await writer.write(withPrefix(query));
    return await readMessage(reader);
  } finally {
    unsubscribe();
    reader.cancel();
    writer.close().catch(() => {});
  }
}

async function readMessage(reader: StreamReader): Promise<Uint8Array | undefined> {
  const prefix = await reader.take(prefixBytes);
  return prefix && reader.take(new DataView(prefix.buffer).getUint16(0));
}

function withPrefix(message: Uint8Array): Uint8Array {
  const prefix = new Uint8Array(prefixBytes);
  new DataView(prefix.buffer).setUint16(0, message.length);
  return concat([prefix, message]);
}

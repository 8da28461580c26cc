// DNS over TCP (RFC 7766): any number of length-prefixed messages per connection.

import { StreamReader } from '../../lib/async/stream-reader.ts';
import { concat } from '../../lib/encoding/bytes.ts';
import type { Duplex } from '../../lib/socket.ts';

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
      const prefix = await reader.take(prefixBytes);
      if (!prefix) return;
      const query = await reader.take(new DataView(prefix.buffer).getUint16(0));
      if (!query) return;
      const answer = await respond(query);
      if (!answer) return;
      const answerPrefix = new Uint8Array(prefixBytes);
      new DataView(answerPrefix.buffer).setUint16(0, answer.length);
      await writer.write(concat([answerPrefix, answer]));
    }
  } finally {
    reader.cancel();
    writer.close().catch(() => {});
  }
}

// DNS over TCP (RFC 7766): any number of length-prefixed messages per connection.

import { StreamReader } from '../../lib/async/stream-reader.ts';
import { concat } from '../../lib/encoding/bytes.ts';
import type { Duplex } from '../../lib/socket.ts';

/** Serves until the client closes. `respond` returns undefined for an invalid query, which closes the connection. */
export async function serveTcp(
  { readable, writable }: Duplex,
  respond: (message: Uint8Array) => Promise<Uint8Array | undefined>,
): Promise<void> {
  const writer = writable.getWriter();
  const reader = new StreamReader(readable);
  try {
    for (;;) {
      const length = await reader.take(2);
      const query = length && (await reader.take(new DataView(length.buffer).getUint16(0)));
      const answer = query && (await respond(query));
      if (!answer) return;
      await writer.write(concat([Uint8Array.of(answer.length >> 8, answer.length & 255), answer]));
    }
  } finally {
    reader.cancel();
    writer.close().catch(() => {});
  }
}

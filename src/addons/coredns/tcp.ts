// DNS over TCP (RFC 7766): messages with their length before them, as many as the client likes.

import { concat } from '../../lib/encoding/bytes.ts';
import type { Duplex } from '../../lib/socket.ts';

/** Answers until the client has ended. `respond` gives undefined for what is no query: the connection is then closed. */
export async function serveTcp(
  { readable, writable }: Duplex,
  respond: (message: Uint8Array) => Promise<Uint8Array | undefined>,
): Promise<void> {
  const writer = writable.getWriter();
  const reader = readable.getReader();
  let rest = new Uint8Array();
  try {
    for (;;) {
      const length = ((rest[0] ?? 0) << 8) | (rest[1] ?? 0);
      if (rest.length < 2 || rest.length < 2 + length) {
        const { done, value } = await reader.read();
        if (done) return;
        rest = concat([rest, value]);
        continue;
      }
      const answer = await respond(rest.subarray(2, 2 + length));
      if (!answer) return;
      await writer.write(concat([Uint8Array.of(answer.length >> 8, answer.length & 255), answer]));
      rest = rest.slice(2 + length);
    }
  } finally {
    reader.cancel().catch(() => {});
    writer.close().catch(() => {});
  }
}

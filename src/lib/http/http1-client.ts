// HTTP/1.1 over a raw connection: one request, one response, then the connection closes. For proxying to pods and services through a node.
//
// Invariants: header and chunk sizes are bounded; a response without length and without chunks ends with the connection; a body is never held whole.

import { ByteReader, readChunkedBody, readFixedBody, readHeaders } from './http1-reader.ts';

const encoder = new TextEncoder();

export interface Connection {
  readable: ReadableStream<Uint8Array>;
  writable: WritableStream<Uint8Array>;
}

/** Sends `request` and resolves with the response once its head has come. `path` is what stands in the request line. `amend` sees all headers, of which a browser's Response keeps only some. */
export async function exchangeHttp(
  connection: Connection,
  request: { method: string; path: string; headers: Headers; body: Uint8Array },
  amend?: (answered: Headers) => void,
): Promise<Response> {
  const { method, path, headers, body } = request;
  if (!/^[\w!#$%&'*+.^`|~-]+$/.test(method)) {
    connection.writable.abort().catch(() => {});
    throw new TypeError(`invalid method ${JSON.stringify(method)}`);
  }
  const lines = [`${method} ${path} HTTP/1.1`];
  headers.forEach((value, name) => {
    lines.push(`${name}: ${value}`);
  });
  if (body.length > 0 || !['GET', 'HEAD', 'DELETE', 'OPTIONS'].includes(method))
    lines.push(`content-length: ${body.length}`);
  lines.push('connection: close', '', '');
  const writer = connection.writable.getWriter();
  // Not waited for: who refuses the connection, or answers early, never reads it. What breaks the connection ends the reading.
  writer.write(encoder.encode(lines.join('\r\n'))).catch(() => {});
  if (body.length > 0) writer.write(body).catch(() => {});

  const reader = new ByteReader(connection.readable, 'response');
  const close = () => {
    writer.close().catch(() => {});
    reader.cancel();
  };
  const { status, headers: answered } = await readHead(reader).catch((error) => {
    close();
    throw error;
  });
  amend?.(answered);
  if (method === 'HEAD' || status === 204 || status === 304) {
    close();
    return new Response(null, { status, headers: answered });
  }
  const chunked = /\bchunked\b/i.test(answered.get('transfer-encoding') ?? '');
  const length = answered.get('content-length');
  for (const name of ['transfer-encoding', 'connection', 'keep-alive']) answered.delete(name);
  const pieces = chunked
    ? readChunkedBody(reader)
    : readFixedBody(reader, length === null ? Number.POSITIVE_INFINITY : Number(length));
  return new Response(
    new ReadableStream<Uint8Array<ArrayBuffer>>({
      async pull(controller) {
        const { done, value } = await pieces.next().catch((error) => {
          close();
          if (chunked || length !== null) throw error;
          // A server that does not read the request, such as `nc -l`, ends its response with a reset.
          return { done: true, value: undefined } as const;
        });
        if (!done) {
          controller.enqueue(value);
          return;
        }
        close();
        controller.close();
      },
      cancel: close,
    }),
    { status, headers: answered },
  );
}

/** The status and headers of the answer, past the interim ones. */
async function readHead(reader: ByteReader): Promise<{ status: number; headers: Headers }> {
  if (!(await reader.hasMore())) throw new TypeError('EOF');
  for (;;) {
    const match = /^HTTP\/1\.[01] (\d{3})/.exec(await reader.line());
    if (!match) throw new TypeError('malformed HTTP response');
    const status = Number(match[1]);
    const headers = await readHeaders(reader);
    if (status < 100 || status >= 200) return { status, headers };
  }
}

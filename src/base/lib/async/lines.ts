// Splits a streamed body into lines.

import { chunksOf } from './chunks.ts';

/** Yields non-blank lines, including an unterminated last one. Leaving the loop releases the connection. */
export async function* linesOf(body: ReadableStream<Uint8Array> | AsyncIterable<Uint8Array>): AsyncGenerator<string> {
  const decoder = new TextDecoder();
  let rest = '';
  for await (const chunk of 'getReader' in body ? chunksOf(body) : body) {
    const parts = (rest + decoder.decode(chunk, { stream: true })).split('\n');
    rest = parts.pop() ?? '';
    for (const part of parts) if (part.trim()) yield part;
  }
  rest += decoder.decode();
  if (rest.trim()) yield rest;
}

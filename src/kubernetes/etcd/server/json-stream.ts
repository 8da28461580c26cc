// Parses concatenated JSON values, the format of grpc-gateway's streaming requests.

import { chunksOf } from '../../../base/lib/async/chunks.ts';

/** Yields each value as soon as it is complete. */
export async function* jsonValues(
  body: ReadableStream<Uint8Array> | null,
  parse: (text: string) => unknown,
): AsyncGenerator<unknown> {
  if (!body) return;
  const decoder = new TextDecoder();
  let text = '';
  for await (const chunk of chunksOf(body)) {
    text += decoder.decode(chunk, { stream: true });
    for (let end = valueEnd(text); end > 0; end = valueEnd(text)) {
      yield parse(text.slice(0, end));
      text = text.slice(end);
    }
  }
  if (text.trim() !== '') yield parse(text);
}

/** Length of the first whole object or array in the text, 0 if there is none yet. */
function valueEnd(text: string): number {
  let depth = 0;
  let inString = false;
  for (let i = 0; i < text.length; i++) {
    const char = text[i];
    if (inString) {
      if (char === '\\') i++;
      else if (char === '"') inString = false;
    } else if (char === '"') inString = true;
    else if (char === '{' || char === '[') depth++;
    else if (char === '}' || char === ']') {
      depth--;
      if (depth === 0) return i + 1;
    }
  }
  return 0;
}

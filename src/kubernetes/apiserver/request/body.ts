// Request bodies: size, media type, and text.

import { bodyOf } from '../../../base/lib/encoding/bytes.ts';
import { BufferedRequest, contentOf } from '../../../base/lib/http/buffered-http.ts';
import { newBadRequest, newRequestEntityTooLarge, newUnsupportedMediaType } from '../../api/status.ts';

const limit = 3 * 1024 * 1024;

/** The body's bytes. Throws RequestEntityTooLarge beyond 3 MiB. */
export async function readBody(request: Request): Promise<Uint8Array> {
  const tooLarge = () => newRequestEntityTooLarge(`limit is ${limit}`);
  if (Number(request.headers.get('content-length') ?? 0) > limit) throw tooLarge();
  const whole = contentOf(request);
  if (whole) {
    if (whole.byteLength > limit) throw tooLarge();
    return whole;
  }
  return bodyOf(request, (size) => {
    if (size > limit) throw tooLarge();
  });
}

/** A request body. It stays a string if a client in the same thread sent one. */
export type Content = string | Uint8Array;

const bomOrSurrogate = /^\ufeff|[\ud800-\udfff]/;
const maxBytesPerCodeUnit = 3;

/** Whether the text is certain to round-trip through UTF-8 and to fit the size limit. */
const canSkipEncoding = (text: string) => maxBytesPerCodeUnit * text.length <= limit && !bomOrSurrogate.test(text);

/** Like `readBody`, but avoids encoding a body that is already a string. */
export function readContent(request: Request): Content | Promise<Content> {
  const candidate: unknown = request;
  const text = candidate instanceof BufferedRequest ? candidate.givenText : undefined;
  return text !== undefined && canSkipEncoding(text) ? text : readBody(request);
}

const decoder = new TextDecoder('utf-8', { fatal: true });

/** The body as text. Throws BadRequest when it is not UTF-8. */
export function bodyText(content: Content): string {
  if (typeof content === 'string') return content;
  try {
    return decoder.decode(content);
  } catch {
    throw newBadRequest('the body of the request is not valid UTF-8');
  }
}

export type BodyType = 'json' | 'yaml' | 'protobuf';

const types: Record<string, BodyType> = {
  '': 'json',
  'application/json': 'json',
  'application/yaml': 'yaml',
  'application/vnd.kubernetes.protobuf': 'protobuf',
};

/** The media type of the body, without parameters. */
export function contentType(request: Request): string {
  return (request.headers.get('content-type') ?? '').split(';')[0]?.trim().toLowerCase() ?? '';
}

/** Throws UnsupportedMediaType. */
export function bodyType(request: Request): BodyType {
  const type = contentType(request);
  // fetch defaults to text/plain for a string body, so treat that as unspecified.
  if (type === 'text/plain') return 'json';
  const found = Object.hasOwn(types, type) ? types[type] : undefined;
  if (!found)
    throw newUnsupportedMediaType(['application/json', 'application/yaml', 'application/vnd.kubernetes.protobuf']);
  return found;
}

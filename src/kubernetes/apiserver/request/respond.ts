// Builds responses: encoding, compression, errors and common headers.

import { bufferedResponse, setHeader } from '../../../base/lib/http/buffered-http.ts';
import { ApiError, newInternalError, newUnclassifiedError } from '../../api/status.ts';
import { EtcdError } from '../../etcd/client/types.ts';
import type { Negotiated } from './negotiate.ts';
import { protobuf } from './protobuf/load.ts';
import { yaml } from './yaml.ts';

export const protobufType = 'application/vnd.kubernetes.protobuf';
export const jsonType = 'application/json';
const uncached = 'no-cache, private';

/** A buffered body has a Content-Length, which hosts use to distinguish it from a stream. */
function whole(body: string | Uint8Array<ArrayBuffer>, status: number, type: string): Response {
  return bufferedResponse(body, { status, headers: { 'cache-control': uncached, 'content-type': type } });
}

/** The JSON of YAML and protobuf responses, for the audit log. */
export const convertedFrom = new WeakMap<Response, string>();

/** Responds with JSON text, converted to YAML or protobuf or pretty-printed as negotiated. */
export function textResponse(json: string, code: number, accept?: Negotiated, mediaType = jsonType): Response {
  const converted = convertedResponse(json, code, accept);
  if (!converted) return whole(accept?.pretty ? indented(JSON.parse(json)) : json, code, mediaType);
  convertedFrom.set(converted, json);
  return converted;
}

/** A protobuf or YAML response. Undefined if JSON was negotiated, or the kind has no protobuf form. */
function convertedResponse(json: string, code: number, accept: Negotiated | undefined): Response | undefined {
  if (accept?.encoding === 'protobuf') {
    const binary = protobuf().encodeProtobuf(JSON.parse(json));
    return binary && whole(binary, code, protobufType);
  }
  if (accept?.encoding !== 'yaml') return undefined;
  const text = yaml().toYaml(JSON.parse(json));
  return text ? whole(text, code, 'application/yaml') : undefined;
}

const indented = (value: unknown): string => JSON.stringify(value, null, 2);

export function jsonResponse(value: unknown, code = 200, accept?: Negotiated): Response {
  return textResponse(JSON.stringify(value), code, accept);
}

/** Pretty-printed JSON, regardless of Accept (responsewriters.WriteRawJSON). */
export function rawJsonResponse(value: unknown): Response {
  return whole(indented(value), 200, jsonType);
}

export function streamResponse(body: ReadableStream<Uint8Array<ArrayBuffer>>, mediaType: string): Response {
  return new Response(body, { headers: { 'cache-control': uncached, 'content-type': mediaType } });
}

/** As upstream, only a bare "gzip" token counts, without a q value. */
const readsGzip = (request: Request): boolean =>
  (request.headers.get('accept-encoding') ?? '').split(',').some((token) => token.trim() === 'gzip');

/** Upstream's compression threshold, in bytes. */
const longBody = 128 * 1024;

/** Compresses a buffered response above the threshold, if the client accepts gzip. */
export function compressIfLarge(response: Response, request: Request): Response {
  if (!readsGzip(request) || Number(response.headers.get('content-length')) <= longBody) return response;
  response.headers.set('vary', 'Accept-Encoding');
  return compressed(response, request);
}

/** Streams a large body, with gzip if accepted. Not for watches, whose events compression would delay. */
export function largeResponse(
  body: ReadableStream<Uint8Array<ArrayBuffer>>,
  mediaType: string,
  request: Request,
): Response {
  if (!readsGzip(request)) return streamResponse(body, mediaType);
  const response = streamResponse(body.pipeThrough(new CompressionStream('gzip')), mediaType);
  response.headers.set('content-encoding', 'gzip');
  response.headers.set('vary', 'Accept-Encoding');
  return response;
}

/** Compresses a response if the client accepts gzip, keeping its ETag. */
export function compressed(response: Response, request: Request): Response {
  if (!response.body || !readsGzip(request)) return response;
  const headers = new Headers(response.headers);
  headers.delete('content-length');
  headers.set('content-encoding', 'gzip');
  const body = (response.body as ReadableStream<Uint8Array<ArrayBuffer>>).pipeThrough(new CompressionStream('gzip'));
  return new Response(body, { status: response.status, headers });
}

/**
 * Responds with a Status in the negotiated encoding. Anything but an ApiError is a 500: etcd errors keep their own
 * message, and the rest become internal errors.
 */
export function errorResponse(error: unknown, accept?: Negotiated): Response {
  const { status } = asApiError(error);
  // Without an acceptable encoding, fall back to pretty-printed JSON (WriteRawJSON).
  const text = JSON.stringify(status);
  const response = textResponse(accept ? text : indented(status), status.code ?? 500, accept);
  const retry = status.details?.retryAfterSeconds;
  if (retry) setHeader(response, 'retry-after', String(retry));
  return response;
}

export function asApiError(error: unknown): ApiError {
  if (error instanceof ApiError) return error;
  if (error instanceof EtcdError) return newUnclassifiedError(error.message);
  if (error instanceof Error) return newInternalError(error.message);
  return newInternalError(String(error));
}

// Named byte strings, and the HTTP API for them that the uploads application and the object store share.

import { messageOf } from '../../../base/lib/errors.ts';
import { readBytes } from '../../../base/lib/http/body.ts';
import { HttpError, HttpHeaders, type HttpResponse, textResponse } from '../../../base/lib/http/message.ts';
import type { ServerRequest } from '../../../base/lib/http/server.ts';

/** A method rejects with an HttpError if the client should see its status. */
export interface Storage {
  /** The names, sorted. */
  list(): Promise<string[]>;
  get(name: string): Promise<Uint8Array | undefined>;
  /** Creates the content or replaces all of it. */
  put(name: string, content: Uint8Array): Promise<void>;
  /** Succeeds if the name does not exist. */
  delete(name: string): Promise<void>;
}

export const tokenHeader = 'x-auth-token';
export const errorHeader = 'x-error-code';
export const noSuchBucket = 'NoSuchBucket';

/** A hosted container reads at most 64 KiB of a file, and base64 adds a third. */
export const maxContentBytes = 32 * 1024;
const maxNameLength = 100;
/** No segment starts with a dot, which excludes `..` and a directory's index. */
const namePattern = /^\w[\w.-]*(\/\w[\w.-]*)*$/;

const isValidName = (name: string): boolean => name.length <= maxNameLength && namePattern.test(name);

export const asLines = (names: string[]): string => names.map((name) => `${name}\n`).join('');

export const fromLines = (text: string): string[] => text.split('\n').filter(Boolean);

/** Serves one name, or the list of names if it is empty. */
export async function serveStorage(storage: Storage, name: string, request: ServerRequest): Promise<HttpResponse> {
  const isRead = request.method === 'GET' || request.method === 'HEAD';
  if (name === '') return isRead ? textResponse(200, asLines(await storage.list())) : notAllowed('GET, HEAD');
  if (!isValidName(name))
    throw new HttpError(
      400,
      `invalid name: use up to ${maxNameLength} letters, digits and _ . - /, where no part is empty or starts with . or -`,
    );
  if (isRead) {
    const body = await storage.get(name);
    if (!body) throw new HttpError(404, `${name} not found`);
    return { status: 200, headers: new HttpHeaders({ 'content-type': 'text/plain; charset=utf-8' }), body };
  }
  if (request.method === 'PUT') {
    await storage.put(name, await readBytes(request, maxContentBytes));
    return textResponse(200, `stored ${name}\n`);
  }
  if (request.method !== 'DELETE') return notAllowed('GET, HEAD, PUT, DELETE');
  await storage.delete(name);
  return textResponse(200, `deleted ${name}\n`);
}

const notAllowed = (allow: string) => textResponse(405, `405 method not allowed: use ${allow}\n`, { allow });

export function errorResponse(error: unknown): HttpResponse {
  const status = error instanceof HttpError ? error.status : 500;
  return textResponse(status, `${status} ${messageOf(error)}\n`);
}

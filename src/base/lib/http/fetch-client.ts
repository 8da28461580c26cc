// One request over an open connection, with the Fetch standard's types. The caller enforces timeouts.

import type { Duplex } from '../socket.ts';
import { isStream } from './body.ts';
import { encodeRequest, roundTrip } from './client.ts';
import { HttpConnection } from './connection.ts';
import { fieldValue } from './head.ts';
import { HttpHeaders } from './message.ts';
import { newResponse } from './new-response.ts';

const utf8Sequence = /[\xc2-\xf4][\x80-\xbf]/;

/** A proxied field is already UTF-8, whereas one that a user typed is text. */
const asUtf8 = (value: string) => (utf8Sequence.test(value) ? value : fieldValue(value));

/**
 * Resolves when the response head has arrived, and closes the connection after the body.
 * @param amend sees all response headers, including those that a browser's Response drops
 */
export async function exchangeHttp(
  duplex: Duplex,
  request: { method: string; path: string; headers: Iterable<readonly [string, string]>; body: Uint8Array },
  amend?: (headers: Headers) => void,
): Promise<Response> {
  const connection = new HttpConnection(duplex, 'response', { lenient: true });
  const close = () => void connection.close();
  try {
    const sent = new HttpHeaders([...request.headers].map(([name, value]) => [name, asUtf8(value)] as const));
    sent.delete('upgrade');
    sent.set('connection', 'close');
    const encoded = encodeRequest({ ...request, target: request.path.replaceAll(' ', '%20'), headers: sent }, '');
    const { status, headers: fields, body } = await roundTrip(connection, encoded, close);
    const headers = new Headers([...fields] as [string, string][]);
    amend?.(headers);
    // Response rejects a body with status 205, although HTTP frames one.
    if (status === 205 && isStream(body)) await body.cancel();
    return newResponse(status === 205 ? null : (body as BodyInit | undefined), { status, headers });
  } catch (error) {
    close();
    throw error;
  }
}

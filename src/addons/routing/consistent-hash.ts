// Session affinity by rendezvous hashing. As with Envoy's ring hash, all proxies agree on a key's endpoint, and
// removing an endpoint moves only its own keys.

import { type Random, randomUuid } from '../../base/env/random.ts';
import { toBytes } from '../../base/lib/encoding/bytes.ts';
import { crc32 } from '../../base/lib/encoding/checksum.ts';
import { formatAddress } from '../../base/lib/http/client.ts';
import { queryOf } from '../../base/lib/http/message.ts';
import type { ServerRequest } from '../../base/lib/http/server.ts';
import type { Endpoint, HashPolicy } from './model.ts';

const unsafeInCookie = /[^\x21-\x7e]|;/g;

export function hashKeyOf(
  policy: HashPolicy | undefined,
  request: ServerRequest,
  random: Random,
): { hashKey?: string; setCookie?: string } {
  if (!policy) return {};
  if (policy.type === 'source-ip') return { hashKey: request.info.source.ip };
  const { name } = policy;
  if (policy.type === 'header') return { hashKey: request.headers.get(name) };
  if (policy.type !== 'cookie') return { hashKey: queryOf(request).get(name) ?? undefined };

  const cookies = request.headers.getAll('cookie').flatMap((field) => field.split(';').map((pair) => pair.trim()));
  const cookie = cookies.find((pair) => pair.startsWith(`${name}=`));
  if (cookie || policy.ttl === undefined) return { hashKey: cookie?.slice(name.length + 1).replaceAll('"', '') };
  const hashKey = randomUuid(random).replaceAll('-', '').slice(-16);
  const parts = [`${name}="${hashKey}"`];
  if (policy.ttl) parts.push(`Max-Age=${Math.ceil(policy.ttl / 1000)}`);
  if (policy.path) parts.push(`Path=${policy.path}`);
  parts.push('HttpOnly');
  const setCookie = parts.map((part) => part.replace(unsafeInCookie, '_')).join('; ');
  return { hashKey, setCookie };
}

/** The mixing steps of MurmurHash3. A CRC is linear, so without them some endpoints would get more keys than others. */
function scramble(value: number): number {
  const mixed = Math.imul(value ^ (value >>> 16), 0x85ebca6b);
  return Math.imul(mixed ^ (mixed >>> 13), 0xc2b2ae35) >>> 0;
}

export function pickByHash(endpoints: readonly Endpoint[], key: string): Endpoint | undefined {
  const seed = crc32(toBytes(key));
  const scores = endpoints.map((endpoint) => scramble(seed ^ crc32(toBytes(formatAddress(endpoint)))));
  return endpoints[scores.indexOf(Math.max(...scores))];
}

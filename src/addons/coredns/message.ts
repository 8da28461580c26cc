// DNS messages as plugins see them: one question and its response.

import {
  type Answer,
  AUTHORITATIVE_ANSWER,
  decode,
  encode,
  type Packet,
  RECURSION_AVAILABLE,
  RECURSION_DESIRED,
  TRUNCATED_RESPONSE,
} from '@dnsquery/dns-packet';
import { attempt } from '../../base/lib/errors.ts';
import { authorityOf } from './kubernetes.ts';

export interface Question {
  /** Lower case, without the last dot. */
  name: string;
  type: string;
  /** The client's IP address, if known. */
  from?: string;
}

export type Resource = Answer;

export interface DnsResponse {
  code: 'NOERROR' | 'NXDOMAIN' | 'SERVFAIL' | 'REFUSED' | 'FORMERR' | 'NOTIMP';
  answers: readonly Resource[];
  /** Set if this server is authoritative. */
  zone?: string;
  /** The reason for a failure, for clients that show more than the response code. */
  words?: string;
}

const codes = { NOERROR: 0, FORMERR: 1, SERVFAIL: 2, NXDOMAIN: 3, NOTIMP: 4, REFUSED: 5 };

export interface Query {
  packet: Packet;
  question: Question;
  /** The client's maximum message size, in bytes. */
  room: number;
  /** Whether the client supports EDNS. */
  extended: boolean;
}

const maxMessageSize = 65_535;
/** Every client accepts UDP messages of this size. With EDNS, it can announce a larger one. */
const minUdpSize = 512;
const maxUdpSize = 4096;
const negativeTtlSeconds = 30;

/** Undefined if the message is not a query, in which case it gets no response. */
export function readQuery(bytes: Uint8Array, over: 'udp' | 'tcp' = 'udp'): Query | undefined {
  const packet = attempt(() => decode(bytes));
  if (packet === undefined) return undefined;
  const [question] = packet.questions ?? [];
  if (packet.type !== 'query' || !question) return undefined;
  const option = packet.additionals?.find(({ type }) => type === 'OPT') as { udpPayloadSize?: number } | undefined;
  const udpSize = Math.min(maxUdpSize, Math.max(minUdpSize, option?.udpPayloadSize ?? minUdpSize));
  return {
    packet,
    question: { name: question.name.toLowerCase().replace(/\.$/, ''), type: question.type },
    room: over === 'tcp' ? maxMessageSize : udpSize,
    extended: option !== undefined,
  };
}

/** Encodes a response, truncated to the client's maximum size. */
export function writeAnswer(query: Query, response: DnsResponse): Uint8Array {
  const { packet } = query;
  const empty = response.answers.length === 0;
  const additionals: Answer[] = [];
  if (response.words) additionals.push({ type: 'TXT', name: query.question.name, ttl: 0, data: response.words });
  if (query.extended)
    additionals.push({
      type: 'OPT',
      name: '.',
      udpPayloadSize: maxUdpSize,
      flags: 0,
      options: [],
    } as unknown as Answer);
  const recursionDesired = (packet.flags ?? 0) & RECURSION_DESIRED;
  const flags =
    recursionDesired | RECURSION_AVAILABLE | codes[response.code] | (response.zone ? AUTHORITATIVE_ANSWER : 0);
  const whole = {
    type: 'response' as const,
    id: packet.id,
    questions: packet.questions,
    answers: [...response.answers],
    authorities: empty && response.zone ? [authorityOf(response.zone, negativeTtlSeconds)] : [],
    additionals,
  };
  const bytes = encode({ ...whole, flags });
  return bytes.length <= query.room
    ? bytes
    : encode({ ...whole, answers: [], authorities: [], flags: flags | TRUNCATED_RESPONSE });
}

// Forwards queries to other DNS servers on the cluster network, from the listening port.

import { decode, encode, RECURSION_DESIRED } from '@dnsquery/dns-packet';
import type { DatagramPort } from '../../cri/hosted-container.ts';
import type { Env } from '../../env/env.ts';
import { randomInt } from '../../env/random.ts';
import type { DnsResponse, Question } from './message.ts';

const timeoutMs = 2000;
const headerBytes = 12;
/** A query's ID has 16 bits. */
const idCount = 2 ** 16;
/** The QR bit of the header's flags. */
const responseFlag = 0x8000;

export class Upstreams {
  readonly #env: Env;
  readonly #port: DatagramPort;
  /** The callbacks of unanswered queries, by "address id". */
  readonly #pending = new Map<string, (response: DnsResponse | undefined) => void>();

  constructor(env: Env, port: DatagramPort) {
    this.#env = env;
    this.#port = port;
  }

  /** `server`: "10.0.0.5" or "10.0.0.5:5353". Undefined if it does not answer. */
  exchange(server: string, { name, type }: Question): Promise<DnsResponse | undefined> {
    const [address = '', port] = server.split(':');
    const id = randomInt(this.#env.random, idCount);
    const key = `${address} ${id}`;
    const payload = encode({
      type: 'query',
      id,
      flags: RECURSION_DESIRED,
      questions: [{ name, type: type as 'A' }],
    });
    return new Promise((resolve) => {
      const cancel = this.#env.clock.after(timeoutMs, () => done(undefined));
      const done = (response: DnsResponse | undefined) => {
        cancel();
        this.#pending.delete(key);
        resolve(response);
      };
      this.#pending.set(key, done);
      this.#port.send({ address, port: Number(port ?? 53), payload });
    });
  }

  /** Returns whether a datagram was the response to a forwarded query. */
  take(address: string, payload: Uint8Array): boolean {
    if (this.#pending.size === 0 || payload.length < headerBytes) return false;
    const header = new DataView(payload.buffer, payload.byteOffset, headerBytes);
    const id = header.getUint16(0);
    const flags = header.getUint16(2);
    if ((flags & responseFlag) === 0) return false;
    const done = this.#pending.get(`${address} ${id}`);
    if (!done) return false;
    try {
      const { answers = [], rcode } = decode(payload);
      done({ code: (rcode as unknown as DnsResponse['code']) ?? 'SERVFAIL', answers });
    } catch {
      done(undefined);
    }
    return true;
  }
}

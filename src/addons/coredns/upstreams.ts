// Forwards queries to other DNS servers, from the listening port.

import { decode, encode, RECURSION_DESIRED, TRUNCATED_RESPONSE } from '@dnsquery/dns-packet';
import { timeoutSignal } from '../../base/env/clock.ts';
import type { Env } from '../../base/env/env.ts';
import { randomInt } from '../../base/env/random.ts';
import { attempt } from '../../base/lib/errors.ts';
import type { ContainerHost, Datagram, DatagramPort } from '../../kubernetes/cri/hosted-container.ts';
import type { DnsResponse, Question } from './message.ts';
import { exchangeOverTcp } from './tcp.ts';

const timeoutMs = 2000;
const headerBytes = 12;
/** A query's ID has 16 bits. */
const idCount = 2 ** 16;
/** The QR bit of the header's flags. */
const responseFlag = 0x8000;

export class Upstreams {
  readonly #env: Env;
  readonly #port: DatagramPort;
  readonly #dial: ContainerHost['dial'] | undefined;
  /** The callbacks of unanswered queries, by "address id". */
  readonly #pending = new Map<string, (response: Uint8Array | undefined) => void>();

  /** With `dial`, a query whose response was truncated is repeated over TCP. */
  constructor(env: Env, port: DatagramPort, dial?: ContainerHost['dial']) {
    this.#env = env;
    this.#port = port;
    this.#dial = dial;
  }

  /** `server`: "10.0.0.5" or "10.0.0.5:5353". Undefined if it does not answer. */
  async exchange(server: string, { name, type }: Question): Promise<DnsResponse | undefined> {
    const [address = '', port] = server.split(':');
    const id = randomInt(this.#env.random, idCount);
    const payload = encode({
      type: 'query',
      id,
      flags: RECURSION_DESIRED,
      questions: [{ name, type: type as 'A' }],
    });
    const query = { address, port: Number(port ?? 53), payload };
    let response = await this.#overUdp(query, id);
    if (response && flagsOf(response) & TRUNCATED_RESPONSE) response = (await this.#overTcp(query)) ?? response;
    const packet = response && attempt(() => decode(response));
    if (!packet) return undefined;
    return { code: (packet.rcode as unknown as DnsResponse['code']) ?? 'SERVFAIL', answers: packet.answers ?? [] };
  }

  #overUdp(query: Datagram, id: number): Promise<Uint8Array | undefined> {
    const key = `${query.address} ${id}`;
    return new Promise((resolve) => {
      const cancel = this.#env.clock.after(timeoutMs, () => done(undefined));
      const done = (response: Uint8Array | undefined) => {
        cancel();
        this.#pending.delete(key);
        resolve(response);
      };
      this.#pending.set(key, done);
      this.#port.send(query);
    });
  }

  async #overTcp({ address, port, payload }: Datagram): Promise<Uint8Array | undefined> {
    if (!this.#dial) return undefined;
    const { signal, cancel } = timeoutSignal(this.#env.clock, timeoutMs);
    try {
      return await exchangeOverTcp(await this.#dial(address, port, { signal }), payload, signal);
    } catch {
      return undefined; // the server does not accept TCP
    } finally {
      cancel();
    }
  }

  /** Returns whether a datagram was the response to a forwarded query. */
  take(address: string, payload: Uint8Array): boolean {
    if (this.#pending.size === 0 || payload.length < headerBytes) return false;
    if ((flagsOf(payload) & responseFlag) === 0) return false;
    const done = this.#pending.get(`${address} ${headerOf(payload).getUint16(0)}`);
    done?.(payload);
    return done !== undefined;
  }
}

const headerOf = (message: Uint8Array) => new DataView(message.buffer, message.byteOffset, headerBytes);
const flagsOf = (message: Uint8Array) => headerOf(message).getUint16(2);

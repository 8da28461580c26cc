// Hosted containers on one in-memory address, in virtual time.

import type { ContainerHost } from '../../../../kubernetes/cri/hosted-container.ts';
import { Simulation } from '../../../env/simulated/simulation.ts';
import { byteString, toBytes } from '../../encoding/bytes.ts';
import { closeOnAbort, socketPair } from '../../memory-socket.ts';
import { forEachChunk, readText } from '../body.ts';
import { type ClientRequest, HttpClient } from '../client.ts';
import { HttpHeaders } from '../message.ts';
import { type HttpHandler, serveHttp } from '../server.ts';

export const at = (port: number) => ({ ip: '10.244.0.2', port });

/** Connection attempts to this port never complete. */
export const unreachablePort = 9;

export class TestNetwork {
  readonly simulation = new Simulation({ seed: 1 });
  readonly env = this.simulation.env('node');
  readonly #listeners = new Map<number, Parameters<ContainerHost['accept']>[1]>();
  readonly logs: string[] = [];
  readonly host = this.container();
  readonly client = new HttpClient(this.host);
  dials = 0;
  openConnections = 0;

  container(overrides: Partial<ContainerHost> = {}): ContainerHost {
    const exited = new AbortController();
    const host: Partial<ContainerHost> = {
      clock: this.env.clock,
      signal: exited.signal,
      exit: () => exited.abort(),
      log: (line) => this.logs.push(line),
      resolve: async () => [at(0).ip],
      accept: async (port, take, options) => {
        if (this.#listeners.has(port)) throw new Error('address already in use');
        this.#listeners.set(port, take);
        options?.signal?.addEventListener('abort', () => this.#listeners.delete(port));
      },
      dial: async (ip, port) => {
        if (port === unreachablePort) await new Promise(() => {});
        const take = this.#listeners.get(port);
        if (!take) throw new Error('connection refused');
        const [near, far] = socketPair();
        this.dials++;
        this.openConnections++;
        void near.closed.then(() => this.openConnections--);
        take(far, { source: at(40000), destination: { ip, port } });
        return closeOnAbort(near, exited.signal);
      },
    };
    return { ...host, ...overrides } as ContainerHost;
  }

  serve(port: number, handler: HttpHandler) {
    return serveHttp(this.host, port, handler);
  }

  /** Does not advance time. */
  async start(port: number, request: Partial<ClientRequest> = {}, client = this.client) {
    const response = await client.request(at(port), { target: '/', ...request });
    return { status: response.status, headers: Object.fromEntries(response.headers), body: await readText(response) };
  }

  fetch(port: number, request?: Partial<ClientRequest>, client?: HttpClient) {
    return this.simulation.finish(this.start(port, request, client));
  }

  /** Sends raw text, and returns each write of the server until it closes the connection. */
  async raw(port: number, text: string): Promise<string[]> {
    const { readable, writable } = await this.host.dial(at(port).ip, port);
    void writable.getWriter().write(toBytes(text));
    const writes: string[] = [];
    await this.simulation.finish(forEachChunk(readable, (chunk) => void writes.push(byteString(chunk))));
    return writes;
  }

  /** On each connection, sends one raw reply per request. The request after the last reply closes the connection. */
  script(port: number, ...replies: string[]) {
    return this.host.accept(port, ({ readable, writable }) => {
      const writer = writable.getWriter();
      const remaining = [...replies];
      const reply = () => (remaining.length > 0 ? writer.write(toBytes(remaining.shift()!)) : writer.close());
      forEachChunk(readable, reply).catch(() => {});
    });
  }
}

export const streamedResponse = (source: UnderlyingDefaultSource<Uint8Array>) => ({
  status: 200,
  headers: new HttpHeaders(),
  body: new ReadableStream(source),
});

// The session of a node's process with the agent of its Docker node, for hosted programs and the kubelet's port.

import { type Clock, sleep } from '../../../base/env/clock.ts';
import { chunksOf } from '../../../base/lib/async/chunks.ts';
import type { Duplex } from '../../../base/lib/socket.ts';
import type { DockerControl } from '../../../kubernetes/cri/docker-control.ts';
import { Agent } from '../../../nodes/machine/agent.ts';
import { acceptConnections } from '../../../nodes/v86/network/connections.ts';

const listenRetryMs = 1000;

interface Session {
  agent: Agent;
  /** Never rejects. */
  ended: Promise<void>;
  close(): void;
}

export class AgentConnection {
  readonly #control: Pick<DockerControl, 'openAgent'>;
  readonly #closed = new AbortController();
  #session: Promise<Session> | undefined;

  constructor(control: Pick<DockerControl, 'openAgent'>) {
    this.#control = control;
  }

  /** Opens a session if the last one has ended. Rejects until the node has a network, and while the engine is down. */
  session(): Promise<Session> {
    if (this.#closed.signal.aborted) return Promise.reject(new Error('the node has stopped'));
    if (!this.#session) {
      const forget = () => {
        this.#session = undefined;
      };
      this.#session = openSession(this.#control, forget);
      this.#session.catch(forget);
    }
    return this.#session;
  }

  /** Listens on a TCP port of the node in each session, until `close`. Never rejects. */
  async listen(clock: Clock, port: number, take: (connection: Duplex) => void): Promise<void> {
    const { signal } = this.#closed;
    const listenOnce = async () => {
      const { agent, ended } = await this.session();
      await acceptConnections(agent, ['port', String(port)], signal, take);
      await ended;
    };
    while (!signal.aborted) {
      await listenOnce().catch(() => {}); // there is no session yet, or the last one still has the port
      await sleep(clock, listenRetryMs, signal).catch(() => {});
    }
  }

  async close(): Promise<void> {
    this.#closed.abort();
    (await this.#session?.catch(() => undefined))?.close();
  }
}

async function openSession(control: Pick<DockerControl, 'openAgent'>, onEnd: () => void): Promise<Session> {
  const { readable, writable } = await control.openAgent();
  const writer = writable.getWriter();
  const send = (bytes: Uint8Array) => void writer.write(bytes).catch(() => {});
  const agent = new Agent({ send, busy: () => {}, isByteStream: true });
  const close = () => {
    agent.abandon(new Error('the connection to the Docker host ended'));
    writer.abort().catch(() => {});
  };
  const receive = async () => {
    for await (const bytes of chunksOf(readable)) agent.receive(bytes);
  };
  const ended = receive()
    .catch(() => {}) // the connection broke
    .then(() => {
      onEnd();
      close();
    });
  return { agent, ended, close };
}

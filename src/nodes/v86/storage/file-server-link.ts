// Connects a node's kernel to the file server: a Unix socket in the guest, whose 9P requests are relayed over the
// cluster's network. As with a hard NFS mount, a request is repeated until the server is reachable again.

import { every, sleep } from '../../../base/env/clock.ts';
import type { Env } from '../../../base/env/env.ts';
import { randomHex } from '../../../base/env/random.ts';
import { onAbort } from '../../../base/lib/async/on-abort.ts';
import { StreamReader } from '../../../base/lib/async/stream-reader.ts';
import { RuntimeError } from '../../../kubernetes/cri/runtime.ts';
import type { AgentStream } from '../../machine/agent-stream.ts';
import { fileServer, fileServerHost } from '../../machine/file-server/address.ts';
import { readMessage } from '../../machine/file-server/wire.ts';
import type { Machine } from '../../machine/machine.ts';
import { acceptStreams } from '../network/connections.ts';

const retryDelayMs = 500;
/** Well within the server's lease time. */
const renewalPeriodMs = 5000;

export interface FileServerLink {
  /** The path to mount with trans=unix. */
  socket: string;
  resize(bytes: number): Promise<void>;
  /** Call after unmounting. */
  close(): Promise<void>;
}

/** Rejects if the server is unreachable or cannot open the volume. */
export async function linkFileServer(env: Env, machine: Machine, disk: string, bytes: number): Promise<FileServerLink> {
  const mountId = randomHex(env.random, 8);
  const socket = `/run/${fileServer}-${mountId}`;
  const closed = new AbortController();
  let capacity = bytes;

  async function send(method: string, id = '', body?: Uint8Array<ArrayBuffer>): Promise<Uint8Array> {
    const query = new URLSearchParams({ disk, node: env.name, bytes: String(capacity), id });
    const response = await env.network
      .fetch(`http://${fileServerHost}/?${query}`, { method, body: body?.slice() ?? null })
      .catch(() => undefined);
    if (response?.ok) return new Uint8Array(await response.arrayBuffer());
    throw new RuntimeError('Unavailable', `${fileServerHost}: ${(await response?.text()) ?? 'connection timed out'}`);
  }

  async function relay(stream: AgentStream): Promise<void> {
    stream.batchCredit = true;
    const input = new StreamReader(stream.stdout);
    for (let count = 0; ; count++) {
      const request = await readMessage(input);
      if (!request) return;
      const attempt = () => send('POST', `${mountId}-${count}`, request).catch(() => undefined);
      let reply = await attempt();
      while (!reply && !stream.ended) {
        await sleep(env.clock, retryDelayMs, closed.signal);
        reply = await attempt();
      }
      if (reply) await stream.write(reply);
    }
  }

  // A POST without a 9P request opens the volume or renews its lease.
  await send('POST');
  let isConnected = false;
  // The guest's disk agent keeps running while the main agent is blocked on this volume.
  await acceptStreams(machine.disks, ['path', socket], closed.signal, (stream) => {
    if (isConnected) return stream.close();
    isConnected = true;
    // A failed renewal is repeated in the next period.
    const endRenewal = every(env.clock, renewalPeriodMs, () => void send('POST').catch(() => {}));
    onAbort(closed.signal, () => {
      endRenewal();
      stream.close();
    });
    relay(stream)
      .catch(() => {}) // the link was closed
      .finally(() => closed.abort());
  });
  return {
    socket,
    async resize(size) {
      capacity = size;
      await send('POST');
    },
    async close() {
      closed.abort();
      await machine.agent.batch(['remove', socket]);
      // If this is lost, the lease expires instead.
      await send('DELETE').catch(() => {});
    },
  };
}

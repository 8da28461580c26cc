// Test fixture: serves a cluster with control, and attaches viewers to it over sockets in memory.

import { onTestFinished } from 'vitest';
import type { Clock } from '../../base/env/clock.ts';
import { realClock } from '../../base/env/scaled-clock.ts';
import { HttpServerLink } from '../../base/lib/http/http-link.ts';
import { type Socket, SocketLink } from '../../base/lib/http/socket-link.ts';
import { poll } from '../../base/lib/testing/poll.ts';
import type { Cluster } from '../cluster.ts';
import { ClusterControl } from '../link/cluster-control.ts';
import { LinkedCluster } from '../link/linked-cluster.ts';
import { serveCluster } from '../link/serve-cluster.ts';

/** One end of a connection. */
class MemorySocket implements Socket {
  binaryType = '';
  onmessage: Socket['onmessage'] = null;
  onclose: Socket['onclose'] = null;
  peer: MemorySocket = this;
  /** Set while this end is suspended. */
  unread: ArrayBuffer[] | undefined;

  send({ buffer }: Uint8Array<ArrayBuffer>): void {
    setImmediate(() => this.peer.receive(buffer));
  }

  receive(data: ArrayBuffer): void {
    if (this.unread) this.unread.push(data);
    else this.onmessage?.({ data });
  }

  close(): void {
    for (const end of [this, this.peer]) setImmediate(() => end.onclose?.({ code: 1006, reason: '' }));
  }
}

/** `clock` times out the viewers' answers. */
export function serveViewers(first: Cluster, clock: Clock = realClock) {
  const serve = (cluster: Cluster) => serveCluster(cluster, { control: new ClusterControl(cluster, { clock }) });
  let createHandler = serve(first);
  const sockets = new Set<MemorySocket>();

  function open() {
    let socket = new MemorySocket();
    const connect = async () => {
      socket = new MemorySocket();
      socket.peer = Object.assign(new MemorySocket(), { peer: socket });
      sockets.add(socket);
      new HttpServerLink(new SocketLink(socket.peer), createHandler());
      return new SocketLink(socket);
    };
    const cluster = new LinkedCluster({ config: first.config, connect, real: realClock, readOnly: false });
    onTestFinished(() => cluster.stop());
    return {
      cluster,
      /** The viewer then connects again. */
      drop: () => socket.close(),
      suspend() {
        socket.unread = [];
      },
      unreadBytes: () => (socket.unread ?? []).reduce((sum, { byteLength }) => sum + byteLength, 0),
      wake() {
        const { unread = [] } = socket;
        socket.unread = undefined;
        for (const data of unread) socket.receive(data);
      },
    };
  }

  return {
    open,
    async attach() {
      const viewer = open();
      await poll(async () => viewer.cluster.isAttached, { interval: 5 });
      return viewer;
    },
    /** As after a restart of the process. */
    replace(cluster: Cluster) {
      createHandler = serve(cluster);
      for (const socket of sockets) socket.close();
    },
  };
}

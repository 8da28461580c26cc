// Connects the page to the process of `drydock up` (the other end is src/cli/bridge/up/endpoint.ts), and tells why it cannot.

import { sleep } from '../../base/env/clock.ts';
import { realClock } from '../../base/env/scaled-clock.ts';
import { messageOf } from '../../base/lib/errors.ts';
import { HttpClientLink } from '../../base/lib/http/http-link.ts';
import type { Link } from '../../base/lib/http/link.ts';
import { type Socket, SocketLink } from '../../base/lib/http/socket-link.ts';
import type { BridgeClient, DockerClusterLink } from '../cluster.ts';
import type { DockerClusterInfo } from '../config/docker-cluster.ts';
import { currentSandbox } from '../storage/sandboxes/list.ts';
import { connectToServer, dockerClusterKey, serverAddress, unknownKey } from './local-server.ts';
import { lockNameOf } from './page-lock.ts';

/** Polls with HTTP, because browsers delay a WebSocket by seconds after failed attempts. */
const pollIntervalMs = 1000;

/** Undefined if the server is gone, or is not `drydock up`. */
const fetchInfo = (): Promise<DockerClusterInfo | undefined> =>
  fetch('./bridge/up', { cache: 'no-store' })
    .then((response) => (response.ok ? response.json() : undefined))
    .catch(() => undefined);

/** Resolves with undefined if the connection is refused. */
function openLink(cluster: string, key: string): Promise<Link | undefined> {
  const socket = connectToServer(key, serverAddress(`/up/${cluster}`));
  return new Promise((resolve) => {
    // The server's only text message accepts the key.
    socket.onmessage = () => resolve(new SocketLink(socket as unknown as Socket));
    socket.onclose = ({ code }) => {
      if (code === unknownKey && dockerClusterKey.read() === key) void dockerClusterKey.write(undefined);
      resolve(undefined);
    };
  });
}

class DockerLink implements DockerClusterLink {
  state: DockerClusterLink['state'] = 'connecting';
  visitors: readonly BridgeClient[] = [];
  /** Why the move failed. */
  problem = '';
  readonly #subscribers = new Set<() => void>();
  #hasMoved = false;

  subscribe(callback: () => void): () => void {
    this.#subscribers.add(callback);
    return () => this.#subscribers.delete(callback);
  }

  update(change: Partial<Pick<DockerLink, 'state' | 'visitors' | 'problem'>>): void {
    Object.assign(this, change);
    for (const subscriber of this.#subscribers) subscriber();
  }

  /** Resolves once the server accepts this tab. Rejects only if `signal` aborts. */
  async connect(cluster: string, signal: AbortSignal): Promise<Link> {
    for (;;) {
      const link = await this.#connectOnce(cluster);
      if (link) return link;
      await sleep(realClock, pollIntervalMs, signal);
    }
  }

  async #connectOnce(cluster: string): Promise<Link | undefined> {
    const info = await fetchInfo();
    const key = dockerClusterKey.read();
    if (!info) this.update({ state: 'stopped' });
    else if (info.id !== cluster) this.update({ state: 'superseded' });
    else if (info.awaitedSandbox && info.awaitedSandbox !== currentSandbox.id) this.update({ state: 'unmoved' });
    else if (key === null) this.update({ state: 'unauthorized' });
    else if (info.awaitedSandbox && !this.#hasMoved) await this.#moveObjects(cluster, key);
    else {
      this.update({ state: 'connecting' });
      return openLink(cluster, key);
    }
    return undefined;
  }

  /** After a failure, it waits for the user to set another state. */
  async #moveObjects(cluster: string, key: string): Promise<void> {
    if (this.state === 'move failed') return;
    this.update({ state: 'moving' });
    // Another tab that has the lock is moving them.
    await navigator.locks.request(lockNameOf(currentSandbox.id), { ifAvailable: true }, async (lock) => {
      const link = lock && (await openLink(cluster, key));
      if (!link) return;
      const client = new HttpClientLink(link);
      try {
        const { uploadStoredCluster } = await import('../storage/legacy/docker-cluster.ts');
        await uploadStoredCluster((path, init) => client.fetch(`http://cluster${path}`, init));
        this.#hasMoved = true;
      } catch (error) {
        this.update({ state: 'move failed', problem: messageOf(error) });
      } finally {
        client.close();
      }
    });
  }
}

/** The page shows its state before there is a cluster. */
export const dockerLink = new DockerLink();

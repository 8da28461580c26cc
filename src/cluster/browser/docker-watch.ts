// Watches the cluster of `drydock up` from a tab that shows another sandbox. The tab also makes itself known to the
// server, which can then tell kubectl why the cluster is stopped.

import { type Cancel, sleep } from '../../env/clock.ts';
import { ScaledClock } from '../../env/scaled-clock.ts';
import { dockerSlotOf } from '../sandbox/kinds.ts';
import { sandboxUrl } from '../storage/sandboxes/navigation.ts';
import { connectToChannel, fetchDockerCluster } from './docker-link.ts';
import { dockerClusterKey } from './local-server.ts';
import { lockNameOf } from './page-lock.ts';

export interface DockerClusterStatus {
  url: string;
  /** Whether another tab runs it. */
  isRunning: boolean;
}

const pollIntervalMs = 2000;

/** Reports the status until the server stops, and then undefined. Reports nothing unless `drydock up` is serving now. */
export function watchDockerCluster(report: (status: DockerClusterStatus | undefined) => void): Cancel {
  const clock = new ScaledClock();
  const cancelled = new AbortController();
  let socket: WebSocket | undefined;

  async function watch(): Promise<void> {
    for (;;) {
      const info = await fetchDockerCluster();
      if (!info || cancelled.signal.aborted) return;
      const key = dockerClusterKey.read();
      // The server drops a connection that a busy page does not authenticate in time.
      const isClosed = !socket || socket.readyState === WebSocket.CLOSED;
      if (isClosed && key !== null) socket = connectToChannel(info.id, 'other', key);
      const { held = [] } = await navigator.locks.query();
      const isRunning = held.some(({ name }) => name === lockNameOf(info.sandbox ?? ''));
      report({ url: sandboxUrl(dockerSlotOf(info.id)), isRunning });
      await sleep(clock, pollIntervalMs);
    }
  }

  void watch().then(() => report(undefined));
  return () => {
    cancelled.abort();
    socket?.close();
  };
}

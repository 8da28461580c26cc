// Reads and follows the log files of containers, through the agent.

import type { EventStream } from '../../../kubernetes/cri/event-stream.ts';
import type { LogLine, LogOptions } from '../../../kubernetes/cri/runtime.ts';
import { type Agent, inBackground } from '../../machine/agent.ts';
import type { Containers } from './containers.ts';
import { logLines } from './process.ts';

export class LogReader {
  private readonly agent: Agent;
  private readonly containers: Pick<Containers, 'find'>;
  private readonly events: EventStream;

  constructor(agent: Agent, containers: Pick<Containers, 'find'>, events: EventStream) {
    this.agent = agent;
    this.containers = containers;
    this.events = events;
  }

  async *read(containerId: string, options: LogOptions): AsyncGenerator<LogLine> {
    const container = this.containers.find(containerId);
    if (options.signal?.aborted) return;
    const items = ['log', 'path', container.log, 'id', containerId];
    if (options.follow && container.status.state !== 'exited') {
      // The agent cannot follow the log until the container has started.
      while (container.status.state === 'created' && !options.signal?.aborted)
        await this.changed(containerId, options.signal);
      items.push('follow', '1');
    }
    if (options.tailLines !== undefined) items.push('tail', String(options.tailLines));
    const log = this.agent.open(items, inBackground);
    const abort = () => log.close();
    options.signal?.addEventListener('abort', abort, { once: true });
    const since = options.sinceTime === undefined ? '' : new Date(options.sinceTime).toISOString();
    try {
      for await (const line of logLines(log.stdout)) if (since === '' || line.timestamp >= since) yield line;
    } finally {
      options.signal?.removeEventListener('abort', abort);
      log.close();
    }
  }

  /** Resolves at the container's next event, or when the signal aborts. */
  private async changed(containerId: string, signal: AbortSignal | undefined): Promise<void> {
    const controller = new AbortController();
    const abort = () => controller.abort();
    signal?.addEventListener('abort', abort, { once: true });
    for await (const event of this.events.subscribe(controller.signal)) if (event.containerId === containerId) break;
    signal?.removeEventListener('abort', abort);
    controller.abort();
  }
}

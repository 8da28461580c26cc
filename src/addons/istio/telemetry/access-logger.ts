// Writes a proxy's access logs. Each write is a call into the emulator, so lines that follow closely are batched.

import { loadModule } from '../../../base/env/load-module.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import type { ContainerHost } from '../../../kubernetes/cri/hosted-container.ts';
import { accessLogLine, type LogEntry } from '../../routing/access-log.ts';
import type { AccessLogConfig } from './config.ts';

const flushIntervalMs = 200;
const maxPendingLines = 100;

type Filter = (entry: LogEntry) => boolean;

export class AccessLogger {
  readonly #host: Pick<ContainerHost, 'clock' | 'log'>;
  readonly #filters = new WeakMap<AccessLogConfig, Promise<Filter>>();
  readonly #pending: string[] = [];
  #batching = false;

  constructor(host: Pick<ContainerHost, 'clock' | 'log'>) {
    this.#host = host;
  }

  async log(config: AccessLogConfig, entry: LogEntry): Promise<void> {
    if (config.filter) {
      const filter = this.#filters.get(config) ?? this.#compile(config.filter);
      this.#filters.set(config, filter);
      if (!(await filter)(entry)) return;
    }
    this.#pending.push(accessLogLine(entry, config.format));
    if (this.#pending.length >= maxPendingLines) this.flush();
    if (!this.#batching) this.#tick();
  }

  flush(): void {
    if (this.#pending.length > 0) this.#host.log(this.#pending.splice(0).join('\n'));
  }

  #tick(): void {
    this.#batching = this.#pending.length > 0;
    this.flush();
    if (this.#batching) this.#host.clock.after(flushIntervalMs, () => this.#tick());
  }

  async #compile(expression: string): Promise<Filter> {
    try {
      return (await loadModule(() => import('./log-filter.ts'))).compileLogFilter(expression);
    } catch (error) {
      this.#host.log(`ignoring the access log filter ${JSON.stringify(expression)}: ${messageOf(error)}`);
      return () => true;
    }
  }
}

// Reloads the container's nginx. Sending a signal proves nothing: it is lost if nginx does not handle signals yet, and
// the entrypoint may still overwrite the configuration with its initial one.
//
// Invariants: a configuration is active once nginx has created the PID file unique to it. A possibly invalid
// configuration is never written before nginx runs, since it would abort startup and take every Ingress down.

import { type Clock, sleep } from '../../base/env/clock.ts';
import type { ContainerHost } from '../../kubernetes/cri/hosted-container.ts';

const sighup = 1;
// Before its first reload, nginx may not handle signals yet.
const attempts = { first: 6, later: 2 };
const maxPolls = 8;
const pollIntervalMs = 300;
/** Always valid, so loading it shows whether nginx handles reloads yet. */
const placeholderConfig = 'events {} http { server { listen 80; return 503; } }';

export class Nginx {
  readonly #clock: Clock;
  readonly #host: ContainerHost;
  readonly #startedAt: number;
  #generation = 0;
  #hasResponded = false;

  constructor(clock: Clock, host: ContainerHost) {
    this.#clock = clock;
    this.#host = host;
    this.#startedAt = clock.now();
  }

  /** Resolves with false if nginx rejects the configuration. It then logs why and keeps the previous one. */
  async take(config: string): Promise<boolean> {
    this.#hasResponded ||= await this.#reload(placeholderConfig, attempts.first);
    return this.#hasResponded && this.#reload(config, attempts.later);
  }

  async #reload(config: string, maxAttempts: number): Promise<boolean> {
    this.#generation += 1;
    const pidFile = `/tmp/nginx-${this.#startedAt}-${this.#generation}.pid`;
    for (let attempt = 0; attempt < maxAttempts; attempt++) {
      await this.#host.write('/tmp/nginx.conf', `pid ${pidFile};\n${config}`);
      this.#host.kill(sighup);
      for (let poll = 0; poll < maxPolls; poll++) {
        if ((await this.#host.read(pidFile)) !== undefined) return true;
        await sleep(this.#clock, pollIntervalMs, this.#host.signal);
      }
    }
    return false;
  }
}

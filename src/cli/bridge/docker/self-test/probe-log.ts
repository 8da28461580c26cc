// Follows the test pod's log, in which the agent reports each attempt of its probes.

import { createInterface } from 'node:readline';
import { Readable } from 'node:stream';
import { type Clock, sleep } from '../../../../base/env/clock.ts';
import { attempt } from '../../../../base/lib/errors.ts';
import { getOrInsert } from '../../../../base/lib/maps.ts';
import type { Cluster } from '../../../../cluster/cluster.ts';
import { apiPath } from '../../../../kubernetes/api/paths.ts';
import { objectName, type Probe } from './objects.ts';

const retryMs = 200;

interface Progress {
  passed: PromiseWithResolvers<true>;
  lastError?: string;
}

export class ProbeLog {
  /** By target. */
  readonly #progress = new Map<string, Progress>();

  /** Reads until `signal` aborts. Never rejects. */
  async follow(api: Pick<Cluster, 'fetch'>, namespace: string, clock: Clock, signal: AbortSignal): Promise<void> {
    const path = `${apiPath`/api/v1/namespaces/${namespace}/pods/${objectName}/log`}?follow=true`;
    while (!signal.aborted) {
      // A broken stream is opened again. If it never works, the probes have no result.
      await api
        .fetch(path, { signal })
        .then((response) => this.#read(response, signal))
        .catch(() => {});
      await sleep(clock, retryMs, signal).catch(() => {});
    }
  }

  /** Resolves once an attempt has passed. */
  passed(probe: Probe): Promise<true> {
    return this.#of(probe).passed.promise;
  }

  lastError(probe: Probe): string | undefined {
    return this.#of(probe).lastError;
  }

  async #read({ body }: Response, signal: AbortSignal): Promise<void> {
    for await (const line of createInterface({ input: Readable.fromWeb(body as never, { signal }) })) {
      const report = attempt(() => JSON.parse(line) as Partial<Probe & { error: string }>);
      if (!report?.target) continue;
      const progress = this.#of({ target: report.target });
      if (report.error) progress.lastError = report.error;
      else progress.passed.resolve(true);
    }
  }

  #of({ target }: Pick<Probe, 'target'>): Progress {
    return getOrInsert(this.#progress, target, () => ({ passed: Promise.withResolvers<true>() }));
  }
}

// The page's `WhatIfHost`, which its terminals and its dialog share.

import { createSubscriber } from 'svelte/reactivity';
import { currentSandbox } from '../../cluster/storage/index.ts';
import type { OpenedReplay, ReplayRequest, Run, WhatIfHost } from '../../experiments/whatif/host.ts';
import type { Features } from '../state/features.ts';
import { isFigure } from '../state/figure-mode.ts';
import { openPagePool } from './page-pool.ts';
import { readStoredRun, type StoredRun, storeRun } from './stored-run.ts';

type Dependencies = Pick<Features, 'connection' | 'files' | 'layout'>;

export class PageHost implements WhatIfHost {
  openPool = openPagePool;
  /** Absent if the page has no sandbox. */
  openReplay?: (request: ReplayRequest) => Promise<OpenedReplay>;
  readonly #page: Dependencies;
  /** A figure and a view of a real cluster have none, and keep the last run only in memory. */
  readonly #sandboxId: string | undefined;
  #run: StoredRun | undefined;
  #isStored = true;
  #loading: Promise<void> | undefined;
  #notify: (() => void) | undefined;
  readonly #track = createSubscriber((update) => {
    this.#notify = update;
  });

  constructor(page: Dependencies) {
    this.#page = page;
    if (isFigure || page.layout.window) return;
    this.#sandboxId = currentSandbox.id;
    this.openReplay = (request) => this.#openReplay(request);
  }

  /** Reactive: the last run. A stored one appears when `lastRun` has read it. */
  get run(): StoredRun | undefined {
    this.#track();
    return this.#run;
  }

  /** Reactive: false if a reload would lose `run`. */
  get isStored(): boolean {
    this.#track();
    return this.#isStored;
  }

  async lastRun(): Promise<Run | undefined> {
    this.#loading ??= this.#load();
    await this.#loading;
    return this.#run;
  }

  async saveRun(run: Run): Promise<void> {
    this.#run = run;
    this.#notify?.();
    // Only the tab that runs a sandbox writes to it.
    const sandboxId = this.#page.connection.readOnly ? undefined : this.#sandboxId;
    this.#isStored = sandboxId !== undefined && (await storeRun(sandboxId, run));
    this.#notify?.();
  }

  async #load(): Promise<void> {
    if (this.#sandboxId === undefined) return;
    const stored = await readStoredRun(this.#sandboxId);
    this.#run ??= stored;
    this.#notify?.();
  }

  async #openReplay(request: ReplayRequest): Promise<OpenedReplay> {
    const run = await this.lastRun();
    if (!run) throw new Error('There is no result to replay. Run whatif first.');
    const { openReplay } = await import('./replay/open-replay.ts');
    // The replay's sandbox gets a copy of the editor's files.
    await this.#page.files.flush();
    const pool = this.openPool();
    return openReplay(run, request, pool).finally(() => pool.close());
  }
}

const hosts = new WeakMap<Features['connection'], PageHost>();

/** The same host on every call for one page. */
export function pageHostOf(page: Dependencies): PageHost {
  const host = hosts.get(page.connection) ?? new PageHost(page);
  hosts.set(page.connection, host);
  return host;
}

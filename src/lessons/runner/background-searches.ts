// Explores the learner's program in the page's workers. A check never waits for a search, because that would hold up
// the lesson's other checks.
//
// Invariant: only the searches of the latest text are kept or continued.

import { loadModule } from '../../base/env/load-module.ts';
import { getOrInsert } from '../../base/lib/maps.ts';
import type { ExploreHost } from '../../experiments/explore/host.ts';
import { type ExploredProgram, undecided } from '../check.ts';
import type { AttemptHost } from './attempts.ts';
import type { SearchRequest } from './explore-program.ts';

export interface SearchHost extends Pick<AttemptHost, 'later'> {
  /** Loads the workers of `explore`. */
  explore?: (() => Promise<ExploreHost>) | undefined;
}

interface Search {
  /** Set once it has ended. */
  result?: Promise<ExploredProgram>;
}

/** An error may be the network's and not the program's, so the search is repeated after this long. */
const retryMs = 30_000;

export class BackgroundSearches {
  readonly #host: SearchHost;
  readonly #searches = new Map<string, Search>();
  #source: string | undefined;
  #stopper = new AbortController();
  #isClosed = false;

  constructor(host: SearchHost) {
    this.#host = host;
  }

  /** Starts the search if necessary. Rejects with an `undecided` verdict until it has ended. */
  async resultOf(request: SearchRequest): Promise<ExploredProgram> {
    if (request.source !== this.#source && !this.#isClosed) {
      this.#stopper.abort();
      this.#stopper = new AbortController();
      this.#searches.clear();
      this.#source = request.source;
    }
    const key = JSON.stringify(request);
    const { result } = getOrInsert(this.#searches, key, () => this.#start(key, request));
    if (!result) throw new Error(undecided('the check is still exploring your program'));
    return result;
  }

  close(): void {
    this.#isClosed = true;
    this.#stopper.abort();
  }

  #start(key: string, request: SearchRequest): Search {
    const search: Search = {};
    const result = this.#run(request, this.#stopper.signal);
    const forget = () => {
      if (this.#searches.get(key) === search) this.#searches.delete(key);
    };
    void result
      .catch(() => this.#host.later(retryMs, forget))
      .then(() => {
        search.result = result;
      });
    return search;
  }

  async #run(request: SearchRequest, signal: AbortSignal): Promise<ExploredProgram> {
    if (!this.#host.explore) throw new Error('this page cannot explore programs');
    const [host, { exploreProgram }] = await Promise.all([
      this.#host.explore(),
      loadModule(() => import('./explore-program.ts')),
    ]);
    return exploreProgram(host, request, signal);
  }
}

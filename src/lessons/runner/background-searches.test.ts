import { beforeEach, expect, test, vi } from 'vitest';
import type { ExploreHost } from '../../experiments/explore/host.ts';
import { type ExploredProgram, isUndecided } from '../check.ts';
import { BackgroundSearches } from './background-searches.ts';
import type { SearchRequest } from './explore-program.ts';

const started: (PromiseWithResolvers<ExploredProgram> & { signal: AbortSignal })[] = [];

vi.mock('./explore-program.ts', () => ({
  exploreProgram(_host: ExploreHost, _request: SearchRequest, signal: AbortSignal) {
    const search = { ...Promise.withResolvers<ExploredProgram>(), signal };
    started.push(search);
    return search.promise;
  },
}));

beforeEach(() => void started.splice(0));

const explored = { objects: [] } as unknown as ExploredProgram;
const startOf = (index: number) => vi.waitUntil(() => started[index], { interval: 1, timeout: 5000 });

function setUp() {
  const later = vi.fn((_milliseconds: number, _callback: () => void) => () => {});
  const searches = new BackgroundSearches({ later, explore: async () => ({}) as ExploreHost });
  const poll = (source: string) =>
    searches
      .resultOf({ source, manifests: [], invariants: [] })
      .catch(({ message }: Error) => (isUndecided(message) ? 'undecided' : message));
  return { searches, later, poll };
}

test('a check is undecided during the search, which runs once for a text', async () => {
  const { poll } = setUp();
  expect([await poll('a'), await poll('a')]).toEqual(['undecided', 'undecided']);
  (await startOf(0)).resolve(explored);
  await expect.poll(() => poll('a')).toBe(explored);
  expect(started).toHaveLength(1);
});

test("another text stops the search, and does not get the earlier text's result", async () => {
  const { poll, searches } = setUp();
  await poll('a');
  const first = await startOf(0);
  await poll('b');
  first.resolve(explored);
  const second = await startOf(1);
  expect(await poll('b')).toBe('undecided');
  expect([first.signal.aborted, second.signal.aborted]).toEqual([true, false]);
  searches.close();
  expect(second.signal.aborted).toBe(true);
});

test('an error is reported, and the search is repeated later', async () => {
  const { poll, later } = setUp();
  await poll('a');
  (await startOf(0)).reject(new Error('The simulator could not be loaded.'));
  await expect.poll(() => poll('a')).toBe('The simulator could not be loaded.');
  later.mock.calls[0]![1]();
  expect(await poll('a')).toBe('undecided');
  (await startOf(1)).resolve(explored);
  await expect.poll(() => poll('a')).toBe(explored);
});

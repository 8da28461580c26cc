import { expect, test } from 'vitest';
import { seedCount } from './seed-count.ts';
import { runCluster } from './store-cluster.ts';

const seeds = seedCount(12);

test(`${seeds} seeds of whole members behind HTTP`, { timeout: 20_000 * seeds }, async () => {
  for (let seed = 1; seed <= seeds; seed++) expect((await runCluster(seed)).acknowledged).toBeGreaterThan(10);
});

test(`${seeds} seeds with membership changes`, { timeout: 20_000 * seeds }, async () => {
  let changes = 0;
  for (let seed = 1; seed <= seeds; seed++) changes += (await runCluster(seed, true)).changes;
  expect(changes).toBeGreaterThan(2 * seeds);
});

test('an added voter that dies after claiming its ID can still join', { timeout: 60_000 }, async () => {
  expect((await runCluster(119534, true)).changes).toBeGreaterThan(0);
});

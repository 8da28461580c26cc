import { expect, test } from 'vitest';
import type { Cluster } from '../../cluster/cluster.ts';
import { runExclusive } from './exclusive.ts';

test('runs serially, even after a failure, and independently per cluster', async () => {
  const [one, other] = [{}, {}] as Cluster[] as [Cluster, Cluster];
  const done: string[] = [];
  let letGo = () => {};
  const held = new Promise<void>((resolve) => {
    letGo = resolve;
  });
  const first = runExclusive(one, async () => {
    await held;
    done.push('first');
    throw new Error('no');
  });
  const second = runExclusive(one, async () => void done.push('second'));
  await runExclusive(other, async () => void done.push('other'));
  letGo();
  await expect(first).rejects.toThrow('no');
  await second;
  expect(done).toEqual(['other', 'first', 'second']);
});

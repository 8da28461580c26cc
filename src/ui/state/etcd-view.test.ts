import { expect, test } from 'vitest';
import type { ProcessStatus } from '../../cluster/cluster.ts';
import { MemberViews } from './etcd-view.ts';

test('polls members in turn, all on demand and a new one immediately; a stopped member has no status', async () => {
  const members = ['a', 'b', 'c'].map((name): ProcessStatus => ({ name, role: 'etcd', state: 'running' }));
  let asked = '';
  const views = new MemberViews({
    processes: () => members,
    async inspect(name) {
      asked += name;
      return { revision: asked.length };
    },
  });
  const ask = async (all: boolean) => {
    await views.ask(all);
    asked += ' ';
  };
  for (const all of [false, false, false, false, true]) await ask(all);
  expect(asked).toBe('abc b c a abc ');
  members[2] = { name: 'c', role: 'etcd', state: 'killed' };
  await ask(false);
  expect(Object.keys(views.told)).toEqual(['a', 'b']);
});

import { expect, onTestFinished, test, vi } from 'vitest';
import { Expectations } from '../../kubernetes/client/index.ts';
import { kindOf } from './faults.ts';
import { builtInScenarios, createBuiltInExplorer } from './testing/built-in-controllers.ts';

test.each([
  ['replicaset', '1.skip.1b0d62y'],
  ['daemonset', '1.skip.1b0d62y'],
  ['job', '1.skip.1a6ed01'],
] as const)('the %s controller creates no extra pod when its pod watch outlasts its expectations', async (name, id) => {
  const explorer = createBuiltInExplorer();
  const { outcome } = await explorer.load(builtInScenarios[name]);
  // Its first lists are consistent.
  expect(outcome.points.map((point) => kindOf(point.id))).not.toContain('older');
  expect(await explorer.run([id])).toMatchObject({
    faults: [{ kind: 'skip', watched: 'Pod', event: { type: 'creation' } }],
    violation: undefined,
  });

  const guard = vi.spyOn(Expectations.prototype, 'created').mockReturnValue();
  onTestFinished(() => guard.mockRestore());
  expect((await explorer.run([id])).violation).toMatchObject({ type: 'invariant' });
});

import { readFileSync } from 'node:fs';
import { afterEach, expect, test, vi } from 'vitest';
import { parseClusterConfig } from '../../../cluster/config/parse-config.ts';
import { writeStored } from '../../../cluster/storage/sandboxes/settings.ts';
import { stubBrowser } from '../../../cluster/storage/testing/browser.ts';
import { describeReplay } from './describe.ts';
import { objectsOf } from './plan.ts';
import { readReplay } from './stored-replay.ts';

/** As 0.7 writes it, but with only one of etcd's entries. */
const storedPlan = new URL('../../../../test/fixtures/replay-plan-1.json', import.meta.url);

afterEach(() => vi.unstubAllGlobals());

test('a replay of format 1 stays readable', () => {
  stubBrowser();
  writeStored('whatif-replay', { format: 1, isInjected: true, isChanged: false });
  writeStored('whatif-replay/plan', JSON.parse(readFileSync(storedPlan, 'utf8')));

  const { plan, progress } = readReplay()!;
  expect(progress).toEqual({ isInjected: true, isChanged: false });
  expect(describeReplay(plan)).toMatchObject({
    disruption: 'Lose node-1',
    object: 'Service web',
    prediction: 'down 351 s, dead traffic 50 s',
    model: expect.stringContaining('run: 0 s. Start-up time: 2 s (as given). Time to exit after SIGTERM: 0 s.'),
    causes: [
      { field: 'Deployment web, spec.replicas: 1' },
      { field: 'Deployment web, spec.template.spec.tolerations: not set' },
      { withoutField: 'Decided by node failure detection, not by a field.' },
    ],
  });
  expect(plan.seeds).toBe(1);
  expect(plan.state.now).toBe(1767225605556);
  expect(plan.nodes.map(({ name }) => name)).toEqual(['node-1', 'node-2', 'node-3']);
  expect([...objectsOf(plan.state).values()]).toMatchObject([{ kind: 'Service', metadata: { name: 'web' } }]);
  expect(parseClusterConfig(JSON.stringify(plan.config))).toHaveProperty('config');
});

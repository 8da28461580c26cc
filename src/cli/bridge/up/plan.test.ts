import { dirname } from 'node:path';
import { afterAll, expect, test, vi } from 'vitest';
import { needsPosix } from '../../../base/lib/testing/posix.ts';
import { newSocketPath, nodeOf, startMockEngine } from '../docker/engine/testing/mock-engine.ts';
import { defaultSettings } from './settings/settings.ts';
import { clusterLabelOf, UpFiles } from './state.ts';

vi.mock('node:os', async (original) => ({ ...(await original<object>()), networkInterfaces: vi.fn(() => ({})) }));

// Other test files load these modules without the mocks.
vi.resetModules();
const { planUp } = await import('./plan.ts');
afterAll(() => void vi.resetModules());

interface Situation {
  flag?: number;
  stored?: number;
  onEngine?: string[];
}

function plan({ flag, stored, onEngine = [] }: Situation) {
  const files = new UpFiles(dirname(newSocketPath()));
  const id = files.newClusterId();
  const socketPath = startMockEngine({ containers: onEngine.map((name) => nodeOf(clusterLabelOf(id), name)) });
  if (stored !== undefined) files.writeCluster({ id, socketPath, port: 4173, settings: defaultSettings(stored) });
  return planUp(files, { socketPath, resolveSettings: async (kept) => (flag ? defaultSettings(flag) : kept) });
}

needsPosix('Unix sockets').describe('the number of nodes', () => {
  const three = ['node-1', 'node-2', 'node-3'];

  test.each<[string, Situation, number, string[]]>([
    ['is two for a new cluster', {}, 2, []],
    ['is kept', { stored: 3, onEngine: three }, 3, []],
    ['is kept after down', { stored: 1 }, 1, []],
    ['is kept without the state file', { onEngine: ['node-1', 'node-3'] }, 3, []],
    ['follows --nodes', { flag: 2, stored: 3, onEngine: three }, 2, ['node-3']],
  ])('%s', async (_, situation, count, removed) => {
    const { nodeNames, surplus } = await plan(situation);
    expect([nodeNames.length, surplus]).toEqual([count, removed]);
  });
});

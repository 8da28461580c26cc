import { expect, test } from 'vitest';
import type { Cluster } from '../../cluster/cluster.ts';
import { DaemonClient } from './client.ts';

test.each([
  ['linux', 'hollow', 'running', true],
  ['hollow', 'hollow', 'running', false],
  ['linux', 'linux', 'stopped', false],
])('a %s node that is %s and %s gets advice about the window: %s', (configured, runtime, state, isAdvised) => {
  const cluster = {
    fetchNode() {},
    config: { nodes: [{ name: 'worker', runtime: configured }] },
    processes: () => [{ role: 'node', name: 'worker', runtime, state }],
  } as unknown as Cluster;
  const advice = isAdvised ? /widen it or zoom out, and reload/ : /Linux node\. Hollow nodes run no processes/;
  expect(() => new DaemonClient({ cluster })).toThrow(advice);
});

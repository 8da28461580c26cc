import { expect, test } from 'vitest';
import { Simulation } from '../../../base/env/simulated/simulation.ts';
import type { Pod } from '../../api/generated/types.ts';
import type { ContainerStatus } from '../../cri/runtime.ts';
import { ProbeWorker } from './worker.ts';

test('a container that is created but not started does not fail its liveness probe', async () => {
  const simulation = new Simulation();
  const { clock } = simulation.env('node-1');
  const status = { id: 'a', state: 'created', startedAt: 0 } as ContainerStatus;
  const verdicts: string[] = [];
  const container = { name: 'main' };
  const worker = new ProbeWorker({
    kind: 'liveness',
    pod: () => ({ metadata: {}, spec: { containers: [container] } }) as unknown as Pod,
    container,
    probe: { periodSeconds: 1 },
    clock,
    clusterClock: clock,
    status: () => status,
    started: () => true,
    probeOnce: async () => ({ verdict: 'success', message: '' }),
    onResult: () => {},
    onVerdict: (_, verdict) => verdicts.push(verdict),
  });
  await simulation.run(5000);
  expect(worker.verdictOf('a')).toBe('success');
  status.state = 'running';
  worker.trigger();
  await simulation.run(5000);
  expect(verdicts).toEqual([]);
  worker.stop();
});

test.each(['liveness', 'startup'] as const)(
  'runtime events do not use up the failureThreshold of a %s probe',
  async (kind) => {
    const simulation = new Simulation();
    const { clock } = simulation.env('node-1');
    const worker = new ProbeWorker({
      kind,
      pod: () => ({ metadata: {} }) as Pod,
      container: { name: 'main' },
      probe: { periodSeconds: 10, failureThreshold: 3 },
      clock,
      clusterClock: clock,
      status: () => ({ id: 'a', state: 'running', startedAt: 0 }) as ContainerStatus,
      started: () => kind === 'liveness',
      probeOnce: async () => ({ verdict: 'failure', message: '' }),
      onResult: () => {},
      onVerdict: () => {},
    });
    for (let second = 0; second < 19; second++) {
      worker.trigger();
      await simulation.run(1000);
    }
    expect(worker.verdictOf('a')).not.toBe('failure');
    await simulation.run(2000);
    expect(worker.verdictOf('a')).toBe('failure');
    worker.stop();
  },
);

test.each(['liveness', 'startup'] as const)('a %s probe that failed resumes for the next container', async (kind) => {
  const simulation = new Simulation();
  const { clock } = simulation.env('node-1');
  let id = 'a';
  const probed: string[] = [];
  const worker = new ProbeWorker({
    kind,
    pod: () => ({ metadata: {} }) as Pod,
    container: { name: 'main' },
    probe: { periodSeconds: 1, failureThreshold: 2 },
    clock,
    clusterClock: clock,
    status: () => ({ id, state: 'running', startedAt: 0 }) as ContainerStatus,
    started: () => kind === 'liveness',
    probeOnce: async () => ({ verdict: 'failure', message: '' }),
    onResult: (containerId) => probed.push(containerId),
    onVerdict: () => {},
  });
  await simulation.run(10_000);
  id = 'b';
  worker.trigger();
  await simulation.run(10_000);
  expect(probed).toEqual(['a', 'a', 'b', 'b']);
  expect(worker.verdictOf('b')).toBe('failure');
  worker.stop();
});

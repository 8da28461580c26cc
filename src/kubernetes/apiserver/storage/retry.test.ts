import { describe, expect, test } from 'vitest';
import { PeerDownError } from '../../../base/env/network.ts';
import { Simulation } from '../../../base/env/simulated/simulation.ts';
import { connectionError, connectionLostError } from '../../../base/lib/http/fetch-errors.ts';
import { newBadRequest, newInternalError } from '../../api/status.ts';
import { EtcdError } from '../../etcd/client/types.ts';
import { retryTransient } from './retry.ts';

const clock = () => {
  const simulation = new Simulation({ seed: 1 });
  return { simulation, clock: simulation.env('kube-apiserver').clock };
};

describe('start-up work', () => {
  test('is retried while etcd has no leader, with exponential backoff capped at two seconds', async () => {
    const { simulation, clock: time } = clock();
    const tries: number[] = [];
    const startTime = time.now();
    const done = retryTransient(time, async () => {
      tries.push(time.now() - startTime);
      if (tries.length < 8) throw new EtcdError(14, 'etcdserver: no leader');
      return 'ready';
    });
    expect(await simulation.finish(done)).toBe('ready');
    expect(tries).toEqual([0, 100, 300, 700, 1500, 3100, 5100, 7100]);
  });

  test.each([
    new EtcdError(4, 'etcdserver: request timed out'),
    newInternalError('etcdserver: request timed out'),
    connectionError('https://etcd-1:2379'),
    connectionLostError(),
    new TypeError('fetch failed'),
    new PeerDownError('etcd-1 is down'),
  ])('is retried after %s', async (error) => {
    const { simulation, clock: time } = clock();
    let tries = 0;
    const work = async () => {
      if (tries++ === 0) throw error;
      return tries;
    };
    expect(await simulation.finish(retryTransient(time, work))).toBe(2);
  });

  test.each([
    newBadRequest('no'),
    new TypeError('Cannot read properties of undefined'),
    new EtcdError(3, 'etcdserver: key is not provided'),
  ])('is not retried after %s', async (error) => {
    const { simulation, clock: time } = clock();
    let tries = 0;
    const work = async () => {
      tries++;
      throw error;
    };
    await expect(simulation.finish(retryTransient(time, work))).rejects.toBe(error);
    expect(tries).toBe(1);
  });
});

// Compares our responses with the real kube-apiserver's, field by field. Ours is two versions ahead; pair.ts and
// known-differences.ts list what may differ.

import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { firstNewSeed } from '../../../src/base/lib/testing/new-seeds.ts';
import { fullOnly, skipIf } from '../../../src/base/lib/testing/skip.ts';
import { findApiServer } from '../../../src/kubernetes/api/testing/real-apiserver.ts';
import { hasRealEtcd } from '../../support/real-etcd.ts';
import { kinds, sessions } from './cases.ts';
import { type ApiServerPair, startApiServerPair } from './pair.ts';
import { runUpdates, samples } from './updates.ts';

const drawn = firstNewSeed(3);
/** For a longer search: DRYDOCK_UPDATE_SEEDS="$(seq 1 20)". */
const chosen = process.env['DRYDOCK_UPDATE_SEEDS']
  ?.trim()
  .split(/[\s,]+/)
  .map(Number);
const seeds = chosen ?? (drawn ? [drawn, drawn + 1, drawn + 2] : [1]);

const found = hasRealEtcd() ? findApiServer() : { missing: 'there is no etcd (Debian package etcd-server)' };

skipIf(found.missing).describe('parity with kube-apiserver', () => {
  let pair: ApiServerPair;
  beforeAll(async () => {
    pair = await startApiServerPair(found.path ?? '');
    // Normally created by a controller.
    await pair.ask({
      method: 'POST',
      path: '/api/v1/namespaces/default/serviceaccounts',
      body: { metadata: { name: 'default' } },
    });
  }, 600_000);
  afterAll(() => pair?.stop());

  for (const { name, calls } of [...sessions, ...kinds])
    skipIf(fullOnly).test(name, async () => {
      for (const call of calls) {
        const [ours, real] = await pair.ask(call);
        expect({ call, ...ours }).toEqual({ call, ...real });
      }
    });

  describe.each(seeds)('generated updates, seed %i', (seed) => {
    test.each(samples)('$index: $resource.kind', async (sample) => {
      const exchanges = await runUpdates(pair, sample, seed);
      expect(exchanges.filter(({ differences }) => differences.length > 0)).toEqual([]);
    });
  });
});

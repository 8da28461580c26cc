// Compares our responses and errors with Debian's etcd, field by field. Each set of calls is one session on a fresh
// pair.

import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { skipIf } from '../../../src/base/lib/testing/skip.ts';
import { hasRealEtcd } from '../../support/real-etcd.ts';
import { clusterCases } from './cluster-cases.ts';
import { gatewayCases } from './gateway-cases.ts';
import { kvCases } from './kv-cases.ts';
import { type EtcdPair, startEtcdPair } from './pair.ts';
import { parityCases } from './parity-cases.ts';
import { watchCases } from './watch-cases.ts';

const sets = [
  { set: 'a bit of everything', cases: parityCases, members: 1 },
  { set: 'gateway', cases: gatewayCases, members: 1 },
  { set: 'keys and values', cases: kvCases, members: 1 },
  { set: 'watches and leases', cases: watchCases, members: 1 },
  { set: 'cluster of three', cases: clusterCases, members: 3 },
];

skipIf(!hasRealEtcd() && 'etcd is not installed').describe('parity with etcd', () => {
  describe.each(sets)('$set', ({ cases, members }) => {
    let pair: EtcdPair;

    beforeAll(async () => {
      pair = await startEtcdPair(members);
    });

    afterAll(async () => {
      await pair?.stop();
    });

    test.each(cases.map((parityCase, i) => ({ name: `${i + 1} ${parityCase.name}`, parityCase })))(
      '$name',
      async ({ parityCase }) => {
        const { wait = 0, loose = false } = parityCase;
        if (wait > 0) await new Promise((resolve) => setTimeout(resolve, wait));
        const [ours, theirs] = await pair.ask(parityCase);
        expect(ours.status, JSON.stringify(ours.body)).toBe(theirs.status);
        if (!loose) expect(ours).toEqual(theirs);
      },
    );
  });
});

// Sends seeded random call sequences to our etcd and Debian's, each ending with a watch of all its changes. Failures
// name the seed. DRYDOCK_PARITY_SEED sets the first seed, and DRYDOCK_PARITY_SEQUENCES the count.

import { expect } from 'vitest';
import { seededRandom } from '../../../src/base/env/random.ts';
import { firstNewSeed } from '../../../src/base/lib/testing/new-seeds.ts';
import { skipIf } from '../../../src/base/lib/testing/skip.ts';
import { hasRealEtcd } from '../../support/real-etcd.ts';
import { type EtcdPair, type ParityCase, type Shown, startEtcdPair } from './pair.ts';
import { CallMaker } from './random-calls.ts';

const { DRYDOCK_PARITY_SEED, DRYDOCK_PARITY_SEQUENCES } = process.env;
const sequences = Number(DRYDOCK_PARITY_SEQUENCES ?? 120);
const first = Number(DRYDOCK_PARITY_SEED ?? firstNewSeed(sequences) ?? 1);
const calls = 10;

const everything = JSON.stringify({ key: 'AA==', range_end: 'AA==' });

function revisionOf({ body }: Shown): number {
  const [result] = body as { header?: { revision?: string } }[];
  return Number(result?.header?.revision ?? 0);
}

/** Empties both, then compares call by call. */
async function runSequence(pair: EtcdPair, seed: number): Promise<void> {
  const maker = new CallMaker(seededRandom(seed));
  const history: string[] = [];
  const both = async (call: ParityCase): Promise<Shown> => {
    history.push(`${call.path} ${call.body}`);
    const [ours, theirs] = await pair.ask(call);
    expect(ours, `seed ${seed}:\n${history.join('\n')}\n`).toEqual(theirs);
    return ours;
  };
  const start = await both({ name: 'empty it', path: '/v3/kv/deleterange', body: everything });
  for (const ID of [1, 2])
    await both({ name: 'grant', path: '/v3/lease/grant', body: JSON.stringify({ TTL: 3600, ID }) });
  let revision = revisionOf(start);
  let since = revision + 1;
  for (let i = 0; i < calls; i++) {
    const call = maker.next(revision);
    const result = await both(call);
    revision = Math.max(revision, revisionOf(result));
    // At the compacted revision, etcd returns the surviving events and ours returns none (docs/administration/etcd.md).
    if (call.path === '/v3/kv/compaction' && result.status === 200)
      since = Math.max(since, (JSON.parse(call.body) as { revision: number }).revision + 1);
  }
  await both({ name: 'all there is', path: '/v3/kv/range', body: everything });
  await both({ name: 'an end', path: '/v3/kv/put', body: JSON.stringify({ key: 'ZW5k' }) });
  await both(maker.watch(since));
}

skipIf(!hasRealEtcd() && 'etcd is not installed').test(
  `${sequences} sequences of random calls from seed ${first}`,
  { timeout: 60_000 + 2_000 * sequences },
  async () => {
    const pair = await startEtcdPair(1);
    try {
      for (let seed = first; seed < first + sequences; seed++) await runSequence(pair, seed);
    } finally {
      await pair.stop();
    }
  },
);

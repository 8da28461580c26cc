// Generated CEL rules, CRD schemas and custom objects, sent to our API server and to the real one. CRD_SEEDS=1-200 runs
// a range of seeds, CRD_SEEDS=7 one. The release tier draws new ones.

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { beforeAll, expect, test } from 'vitest';
import { seededRandom } from '../../../src/base/env/random.ts';
import { firstNewSeed } from '../../../src/base/lib/testing/new-seeds.ts';
import { skipIf } from '../../../src/base/lib/testing/skip.ts';
import { findApiServer } from '../../../src/kubernetes/api/testing/real-apiserver.ts';
import { startHarness } from '../../../src/kubernetes/apiserver/testing/harness.ts';
import { hasRealEtcd } from '../../support/real-etcd.ts';
import { startRealServer } from '../apiserver/pair.ts';
import { Comparison, type Send } from './comparison.ts';
import { knownAs } from './known-differences.ts';
import { scenarios } from './scenarios.ts';

const found = hasRealEtcd() ? findApiServer() : { missing: 'there is no etcd (Debian package etcd-server)' };

const drawn = firstNewSeed(10);
const range = process.env['CRD_SEEDS'] ?? (drawn ? `${drawn}-${drawn + 9}` : '1-3');
const [first = 1, last = first] = range.split('-').map(Number);
const seeds = Array.from({ length: last - first + 1 }, (_, i) => first + i);

skipIf(found.missing).describe('custom resources behave as on kube-apiserver', () => {
  let ours: Send;
  let real: Send;
  beforeAll(async () => {
    const folder = mkdtempSync(join(tmpdir(), 'crd-differential-'));
    const [server, api] = await Promise.all([startRealServer(found.path ?? '', folder), startHarness()]);
    // The real server responds with 503 while it replaces the storage of a definition, before it handles the request.
    real = async (call) => {
      for (let tries = 0; ; tries++) {
        const response = await server.send(call);
        if (response.status !== 503 || tries === 10) return response;
        await response.body?.cancel();
        await delay(500);
      }
    };
    ours = ({ method, path, body, headers }) =>
      api.raw(method, path, {
        body: JSON.stringify(body),
        headers: { 'content-type': 'application/json', ...headers },
      });
    return async () => {
      await server.stop();
      rmSync(folder, { recursive: true, force: true });
    };
  }, 600_000);

  // Concurrent, because the real server delays creates for a few seconds after a definition is established.
  for (const [name, scenario] of Object.entries(scenarios))
    test.concurrent.each(seeds)(`${name}, seed %i`, async (seed) => {
      const servers = new Comparison(ours, real);
      await scenario(servers, seededRandom(seed), `${name}-${seed}.example.com`);
      for (const { call, context, ...outcomes } of servers.differences.filter((each) => !knownAs(each)))
        expect(outcomes.ours, JSON.stringify({ call, context })).toEqual(outcomes.real);
      expect(servers.statuses).toContain(name === 'costs' ? 422 : 201);
    });
});

// Generated Dockerfiles give the configuration, files and history that BuildKit gives, or a message with the cause.

import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { seededRandom } from '../../../src/base/env/random.ts';
import { skipIf } from '../../../src/base/lib/testing/skip.ts';
import { noEngine, startTestEngine, type TestEngine } from '../../../src/nodes/docker/testing/engine.ts';
import { buildWithBuildKit, buildWithDrydock } from './generated/builders.ts';
import { compareBuilds } from './generated/compare-builds.ts';
import { generateDockerfile } from './generated/dockerfile.ts';
import { seedsOf } from './generated/seeds.ts';

const engineTimeoutMs = 300_000;

skipIf(noEngine).describe('Dockerfiles', { timeout: 60_000 }, () => {
  let engine: TestEngine;

  beforeAll(async () => {
    // The BuildKit of Debian 12 has no here-documents.
    vi.stubEnv('DRYDOCK_TEST_ENGINE', 'sid-classic');
    engine = await startTestEngine({ diskMebibytes: 1024 }).finally(vi.unstubAllEnvs);
  }, engineTimeoutMs);
  afterAll(() => engine?.stop(), engineTimeoutMs);

  test.each(seedsOf(100))('seed %i', async (seed) => {
    const input = generateDockerfile(seededRandom(seed));
    const real = await buildWithBuildKit(engine.docker, input);
    const ours = await buildWithDrydock(input);
    const details = `${input.text}\n${JSON.stringify({ args: input.args, real, ours }, null, 2)}`;
    expect(await compareBuilds(input, real, ours), details).not.toBe('different');
  });
});

import { expect, it } from 'vitest';
import { madeFrom } from '../src/nodes/docker/agent/program.ts';
import { sourceHash } from './docker-agent.mjs';

it('the agent of Docker hosts was compiled from the sources beside it (if not: node scripts/docker-agent.mjs)', () => {
  expect(madeFrom).toBe(sourceHash());
});

// The Pages workflow must publish only binaries whose source it has published.

import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { parse } from 'yaml';

interface Job {
  needs?: string | string[];
  if?: string;
  steps: { uses?: string; run?: string }[];
}

const workflow = parse(readFileSync('.github/workflows/pages.yml', 'utf8'));
const { build, release, deploy }: Record<'build' | 'release' | 'deploy', Job> = workflow.jobs;

test('builds the layers in the job that assembles their source, without a cache', () => {
  expect(build.steps.map(({ run }) => run).join('\n')).toMatch(/npm run image.*npm run source/s);
  expect(build.steps.filter(({ uses }) => uses?.includes('cache'))).toEqual([]);
});

test('deploys only after the source is released', () => {
  expect(release.needs).toContain('build');
  expect(deploy.needs).toBe('release');
  expect([release.if, deploy.if]).toEqual([undefined, undefined]);
});

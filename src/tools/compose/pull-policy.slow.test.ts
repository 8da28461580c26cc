// Pulls and builds happen as recorded from real Compose, for each combination of policy, flags and existing images.

import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { runWithFakeDaemon } from './testing/fake-daemon.ts';

const lines = readFileSync(new URL('./testing/pull-and-build.txt', import.meta.url), 'utf8').split(/\r?\n/);
const commands = lines.filter((line) => line.startsWith('$ ')).map((line) => line.slice(2));
const rows = lines.filter((line) => line.includes('|')).map((line) => line.split('|').map((half) => half.trim()));

test.for(rows)('%s', async ([situation = '', recorded = '']) => {
  const [policy, attributes, local, registry] = situation.split(/ +/);
  const image = attributes === 'build' ? 'shop-web' : 'acme/web:1';
  const web = {
    ...(attributes !== 'build' && { image }),
    ...(attributes !== 'image' && { build: '.' }),
    ...(policy !== '-' && { pull_policy: policy }),
  };
  const places = { local: local === '-' ? [] : [image], registry: registry === '-' ? [] : [image] };

  const expected = recorded.split(/ +/).map((cell, column) => `${commands[column]}: ${cell}`);
  const actual: string[] = [];
  for (const command of commands) {
    const { steps, error } = await runWithFakeDaemon(`${command} web`, { web }, places);
    const letters = steps.map((step) => (step === 'build' ? 'B' : 'P')).join('');
    const cell = error ? `${letters}!` : letters || '.';
    actual.push(`${command}: ${cell}`);
  }
  expect(actual).toEqual(expected);
});

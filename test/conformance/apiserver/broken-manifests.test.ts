// Broken manifests: the server rejects each, the line and cause are reported, and the fixed text is accepted.

import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { findLikelyMistakes, findMistakes, fixAll } from '../../../src/tools/kubectl/advice/index.ts';
import { type KubectlFixture, startFixture } from '../kubectl/our-kubectl.ts';
import { kinds } from './manifests/broken.ts';
import { sound } from './manifests/sound.ts';

let world: KubectlFixture;
/** The server's response to a manifest, ignoring warnings about unimplemented kinds. */
const take = async (text: string) => {
  world.files.set('it.yaml', text);
  const { code, err } = await world.ours('apply -f it.yaml --dry-run=server');
  return { code, err: err.replace(/^Warning: .* is stored and not acted on .*\n/gm, '') };
};

beforeAll(async () => {
  world = await startFixture();
  await world.ours('create serviceaccount default');
}, 60_000);
afterAll(async () => {
  await world.stop();
  const all = Object.values(kinds).flat().length;
  console.log(`${named} of ${all} broken manifests are named with their line, their cause and their mend`);
});

let named = 0;

test.each(Object.entries(sound))('a valid %s has no mistakes', async (_, text) => {
  expect(findMistakes(text)).toEqual([]);
  expect((await take(text)).err).toBe('');
});

describe.each(Object.entries(kinds))('%s', (_, rows) => {
  test.each(rows.map((row, i) => ({ ...row, number: i + 1 })))(
    '$number: $line',
    async ({ text, line, cause, fix, taken }) => {
      expect((await take(text)).code).toBe(taken ? 0 : 1);
      const mistake = (taken ? findLikelyMistakes(text) : findMistakes(text)).find((each) =>
        each.message.includes(cause),
      );
      expect(text.split('\n')[(mistake?.line ?? 0) - 1]).toContain(line);
      expect(mistake?.fix !== undefined).toBe(fix);
      if (fix) expect(await take(fixAll(text))).toMatchObject({ code: 0, err: '' });
      named++;
    },
  );
});

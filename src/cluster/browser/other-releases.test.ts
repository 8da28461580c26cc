import { afterEach, expect, test, vi } from 'vitest';
import { locksOfOtherReleases } from './other-releases.ts';

const own = 'https://a.test/site/assets/index-new.js';
const old = 'https://a.test/site/assets/index-old.js';
const script = (name: string): LockInfo => ({ name, mode: 'shared', clientId: 'other' });
const exclusive = (name: string): LockInfo => ({ name, mode: 'exclusive', clientId: 'other' });
const sandbox = exclusive('drydock/sandbox-1');

afterEach(() => vi.unstubAllGlobals());

test.each<[string, boolean, LockManagerSnapshot]>([
  ['another build of this site', true, { held: [script(old)] }],
  ['a tab up to 0.3 that runs a sandbox', true, { held: [sandbox] }],
  ['a tab up to 0.3 that follows', true, { pending: [sandbox] }],
  [
    'another build at another path, in a sandbox of this site',
    true,
    { held: [script(old.replace('site', 'b')), sandbox] },
  ],
  [
    'a course of another release',
    false,
    { held: [script(old.replace('site', 'site/b')), exclusive('drydock/sandbox-2')] },
  ],
  ['this build', false, { held: [script(own), sandbox] }],
  ['this build at another path', false, { held: [script(own.replace('site', 'b')), sandbox] }],
  ['this build, waiting for a tab that has closed', false, { held: [script(own)], pending: [exclusive(old), sandbox] }],
  [
    'a worker that outlives its page',
    false,
    { held: [exclusive('drydock/scratch'), exclusive('disk drydock/sandbox-1/a')] },
  ],
])('%s stops the page: %s', async (_, stops, { held = [], pending }) => {
  const query = async () => ({ held: [{ ...script(own), clientId: 'this' }, ...held], pending });
  vi.stubGlobal('navigator', { locks: { query } });
  expect((await locksOfOtherReleases(own, ['sandbox-1'])).length > 0).toBe(stops);
});

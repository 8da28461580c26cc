// The privacy page covers everything that Drydock stores in a browser.

import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { learnerStores } from '../../src/cluster/storage/learner/records.ts';
import { settingNames } from '../../src/cluster/storage/learner/settings.ts';
import { sharedNames } from '../e2e/stores.ts';

const page = readFileSync(new URL('../../docs/reference/privacy.md', import.meta.url), 'utf8');

// The page describes a sandbox's stores as a whole, because they are deleted together.
test('docs/reference/privacy.md names every store that outlives a sandbox', () => {
  const names = [...sharedNames(), ...learnerStores.filter((store) => store !== 'settings'), ...settingNames];
  expect(names.filter((name) => !page.includes(`\`${name}\``))).toEqual([]);
});

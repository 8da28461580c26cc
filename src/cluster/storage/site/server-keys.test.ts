import { afterEach, expect, test } from 'vitest';
import { stubBrowser, unstubBrowser } from '../testing/browser.ts';
import { openPage } from '../testing/page.ts';
import { storedKey } from './server-keys.ts';

afterEach(unstubBrowser);

const key = storedKey('bridge');

test('a key that does not fit in storage is kept in memory', async () => {
  const faults = stubBrowser();
  await openPage();
  faults.inject({ fault: 'full', at: 0 });
  expect([await key.write('one'), key.read()]).toEqual([false, 'one']);
  await key.write(undefined);
  expect(key.read()).toBe(null);
});

test('the key of an earlier release outlasts reloads until it is removed', async () => {
  stubBrowser();
  localStorage.setItem('drydock/bridge', 'old');
  await openPage();
  await openPage();
  expect(key.read()).toBe('old');
  await key.write(undefined);
  await openPage();
  expect(key.read()).toBe(null);
});

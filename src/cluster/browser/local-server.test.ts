import { afterEach, expect, test, vi } from 'vitest';
import { storedKey } from './local-server.ts';

afterEach(() => void vi.unstubAllGlobals());

test('a key that does not fit in storage is kept in memory', () => {
  vi.stubGlobal('localStorage', {
    getItem: () => null,
    removeItem: () => {},
    setItem() {
      throw new DOMException('full', 'QuotaExceededError');
    },
  });
  const key = storedKey('drydock/bridge');
  key.write('one');
  expect(key.read()).toBe('one');
  key.write(undefined);
  expect(key.read()).toBe(null);
});

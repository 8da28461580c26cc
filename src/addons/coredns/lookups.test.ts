import { expect, test, vi } from 'vitest';
import type { Clock } from '../../base/env/clock.ts';
import { lookupsPort } from '../../kubernetes/api/endpoints/failures.ts';
import { serveLookups } from './lookups.ts';

test('other pods cannot connect to the record of lookups', async () => {
  const accept = vi.fn(async () => {});
  await serveLookups({} as Clock, { accept });
  expect(accept.mock.calls).toEqual([[lookupsPort, expect.any(Function), { address: '127.0.0.1' }]]);
});

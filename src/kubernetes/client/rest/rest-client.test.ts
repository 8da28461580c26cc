import { expect, test, vi } from 'vitest';
import { isNotFound } from '../../api/status.ts';
import { pods } from '../resources.ts';
import { RestClient } from './rest-client.ts';

test.each([
  ...['', '..', 'shop/web', '50%'].map((name) => ({ namespace: 'default', name })),
  { namespace: 'a/b', name: 'web' },
  { name: 'web' },
])('the invalid reference %j is NotFound, without a request', async (key) => {
  const fetch = vi.fn();
  const client = new RestClient({ fetch, server: '', userAgent: 'test' });
  await expect(client.get(pods, key)).rejects.toSatisfy(isNotFound);
  expect(fetch).not.toHaveBeenCalled();
});

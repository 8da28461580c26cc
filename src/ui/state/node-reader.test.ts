import { expect, test, vi } from 'vitest';
import { dilatedClock } from '../../base/env/dilation/clock.ts';
import { NodeReader } from './node-reader.ts';

test('a silent node gives a TimeoutError, by which a diagnosis names it', async () => {
  using after = vi.spyOn(dilatedClock, 'after').mockReturnValue(() => {});
  const text = new NodeReader(() => new Promise(() => {})).read('/api/v1/namespaces/default/pods/web/log');
  const [, expire] = after.mock.lastCall!;
  expire();
  await expect(text).rejects.toMatchObject({ name: 'TimeoutError' });
});

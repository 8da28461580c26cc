import { expect, test, vi } from 'vitest';
import { onAbort } from './on-abort.ts';

test('notifies current subscribers through one listener, and late ones immediately', () => {
  const controller = new AbortController();
  const listen = vi.spyOn(controller.signal, 'addEventListener');
  const notified: string[] = [];
  const [, leave] = ['first', 'gone', 'last'].map((name) => onAbort(controller.signal, () => notified.push(name)));
  leave?.();
  controller.abort();
  onAbort(controller.signal, () => notified.push('late'));
  expect(notified).toEqual(['first', 'last', 'late']);
  expect(listen).toHaveBeenCalledTimes(1);
});

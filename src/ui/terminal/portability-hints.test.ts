import { expect, test } from 'vitest';
import type { CoreV1Event } from '../../kubernetes/api/generated/types.ts';
import { portabilityReason } from '../../kubernetes/api/portability.ts';
import { portabilityHints } from './portability-hints.ts';

test('shows each new message once, and none from before the terminal opened', () => {
  const events = { loaded: false, now: new Map<string, CoreV1Event>() };
  const add = (name: string, message: string, reason = portabilityReason) =>
    events.now.set(name, {
      apiVersion: 'v1',
      kind: 'Event',
      metadata: { name, uid: name },
      involvedObject: { kind: 'Pod', name },
      reason,
      message,
    });
  const take = portabilityHints(events);
  add('old', 'Earlier.');
  events.loaded = true;
  expect(take()).toBe('');
  add('web-1', 'Fix it.');
  add('web-2', 'Fix it.');
  add('other', 'Back-off', 'BackOff');
  expect(take()).toBe('\x1b[33m→ Pod web-1: This fails on a real cluster. Fix it.\x1b[0m\n');
  expect(take()).toBe('');
});

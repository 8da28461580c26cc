import { expect, test } from 'vitest';
import { runKubectl } from '../index.ts';
import { podsTerminal } from '../testing/pods-server.ts';

test('events lists all pages', async () => {
  const { io, seen } = podsTerminal(async (path) => {
    const next = new URLSearchParams(path.split('?')[1]).get('continue');
    const message = next ? 'second' : 'first';
    const event = { metadata: { name: message }, involvedObject: { kind: 'Pod', name: 'a' }, message };
    return Response.json({ metadata: next ? {} : { continue: 'more' }, items: [event] });
  });
  expect(await runKubectl('events --no-headers', io)).toBe(0);
  expect(seen.out.match(/first|second/g)).toEqual(['first', 'second']);
});

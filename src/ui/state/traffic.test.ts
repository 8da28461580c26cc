import { expect, test, vi } from 'vitest';
import type { RaftMessageType } from '../../env/trace-payloads/payloads.ts';
import type { TraceEvent } from '../../trace/event.ts';
import type { TraceLog } from '../../trace/log.ts';
import { Traffic } from './traffic.svelte.ts';

vi.mock('./page-time.ts', () => ({ batchUpdate: (update: () => void) => update(), later: () => () => {} }));

test.each<[RaftMessageType, number]>([
  ['heartbeat', 0],
  ['heartbeatResp', 0],
  ['app', 1],
  ['vote', 1],
])('the Raft message %s is drawn as %i signals', (type, count) => {
  const traffic = new Traffic();
  const event = { gate: 'raft send', component: 'etcd-1', detail: { type, to: 'etcd-2' } } as TraceEvent;
  traffic.draw([event], {} as TraceLog, { leader: undefined, members: [] });
  expect(traffic.signals).toHaveLength(count);
});

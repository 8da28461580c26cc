import { expect, test } from 'vitest';
import type { RaftMessageType } from '../../base/env/trace-payloads/payloads.ts';
import type { TraceEvent } from '../../base/trace/event.ts';
import type { TraceLog } from '../../base/trace/log.ts';
import { Traffic } from './traffic.svelte.ts';

test.each<[RaftMessageType, string[]]>([
  ['heartbeat', ['etcd-1 etcd-2']],
  ['heartbeatResp', ['etcd-1 etcd-2']],
  ['app', []],
  ['vote', []],
])('the Raft message %s only highlights the links %j', (type, links) => {
  const traffic = new Traffic();
  const event = { gate: 'raft send', component: 'etcd-1', detail: { type, to: 'etcd-2' } } as TraceEvent;
  traffic.draw([event], {} as TraceLog, { leader: undefined, members: [] });
  traffic.pulse();
  expect([...traffic.beats]).toEqual(links);
});

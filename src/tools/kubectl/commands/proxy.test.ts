import { expect, test } from 'vitest';
import { runKubectl } from '../index.ts';
import type { LocalPort } from '../io.ts';
import { podsTerminal } from '../testing/pods-server.ts';

test('proxy listens on a terminal port until it is stopped', async () => {
  const { io, seen } = podsTerminal(async () => new Response());
  const ports = new Map<number, LocalPort>();
  const stop = new AbortController();
  const running = runKubectl('proxy', { ...io, ports, signal: stop.signal });
  await expect.poll(() => ports.get(8001)).toEqual({ kind: 'api', credentials: {} });
  expect(seen.out).toBe('Starting to serve on 127.0.0.1:8001\n');
  expect(await runKubectl('proxy', { ...io, ports })).toBe(1);
  expect(seen.err).toBe('error: listen tcp 127.0.0.1:8001: bind: address already in use\n');
  stop.abort();
  expect(await running).toBe(130);
  expect(ports.size).toBe(0);
});

import { expect, test } from 'vitest';
import type { KubectlIo } from '../io.ts';
import { ApiClient } from './client.ts';

test('prints each warning once, decoded as UTF-8', async () => {
  const printed: string[] = [];
  const warning = Buffer.from(String.raw`299 - "unknown field \"größe‘名\"", 299 - "two"`).toString('latin1');
  const io = {
    clock: { now: () => 0 },
    fetch: async () => new Response('{}', { headers: { warning } }),
    stderr: (text: string) => void printed.push(text),
  };
  const client = new ApiClient(io as unknown as KubectlIo, async () => ({}), 'http://kube-apiserver:6443');
  await client.send('/api');
  await client.send('/api');
  expect(printed).toEqual(['Warning: unknown field "größe‘名"\n', 'Warning: two\n']);
});

test('only the requests of one command share a Kubectl-Session', async () => {
  const sessions: (string | null)[] = [];
  const io = {
    clock: { now: () => sessions.length },
    fetch: async (_: string, init: RequestInit) => {
      sessions.push(new Headers(init.headers).get('kubectl-session'));
      return new Response('{}');
    },
  };
  const command = () => new ApiClient(io as unknown as KubectlIo, async () => ({}), 'http://kube-apiserver:6443');
  const first = command();
  await first.send('/api');
  await first.send('/api');
  await command().send('/api');
  expect(sessions[1]).toBe(sessions[0]);
  expect(sessions[2]).not.toBe(sessions[0]);
});

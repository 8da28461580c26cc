import { expect, test, vi } from 'vitest';
import type { WebSocket } from 'ws';
import { ContextRouter } from './context-router.ts';
import type { Keys } from './keys.ts';

test("a pod's request goes only to its own sandbox, wherever the context is", async () => {
  const router = new ContextRouter({} as Keys, 'http://page.test/');
  const named = (id: string) => ({ browser: 'firefox', id, title: id });
  const [bound, other] = ['bound', 'other'].map((id) => {
    const socket = { on() {}, close() {}, send: vi.fn() };
    router.claim(named(id), 'if-free', false);
    router.attach(named(id), socket as unknown as WebSocket);
    return socket;
  });
  const fromPodOf = (id: string) => router.forPodsOf(named(id))(new Request('http://kube-apiserver/version'));

  expect((await fromPodOf('closed')).status).toBe(503);
  void fromPodOf('other');
  await expect.poll(() => other?.send).toHaveBeenCalled();
  expect(bound?.send).not.toHaveBeenCalled();
});

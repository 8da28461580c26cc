import { expect, test } from 'vitest';
import { runKubectl } from '../index.ts';
import type { LocalPort } from '../io.ts';
import { podsTerminal } from '../testing/pods-server.ts';

const pod = {
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name: 'web', namespace: 'default' },
  spec: { containers: [{ name: 'web', ports: [{ name: 'http', containerPort: 80 }] }] },
  status: { phase: 'Running' },
};

test.each([
  ['80', [80]],
  ['http', [80]],
  ['8080:80', [8080]],
  ['8080:http', [8080]],
  [':80', [40_000]],
  ['0:80 :http', [40_000, 40_001]],
])('port-forward web %s listens on %j', async (specs, expected) => {
  const { io, seen } = podsTerminal(async () => Response.json(pod));
  const ports = new Map<number, LocalPort>();
  const stop = new AbortController();
  const running = runKubectl(`port-forward web ${specs}`, { ...io, ports, signal: stop.signal });
  await expect.poll(() => [...ports.keys()]).toEqual(expected);
  expect(seen.out).toContain(`Forwarding from 127.0.0.1:${expected[0]} -> 80\n`);
  stop.abort();
  await running;
});

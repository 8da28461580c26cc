import { expect, test } from 'vitest';
import { runKubectl } from '../index.ts';
import { podsTerminal } from '../testing/pods-server.ts';

const pod = {
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name: 'tick', namespace: 'default' },
  spec: { nodeName: 'node-1', containers: [{ name: 'main' }] },
  status: { containerStatuses: [{ name: 'main', containerID: 'crun://1', state: { running: {} } }] },
};
const buffered = () => Response.json({ containers: [{ name: 'main', bufferedPython: { isLogEmpty: true } }] });

test.each([
  ['logs tick', buffered, [expect.stringMatching(/Python buffers.*PYTHONUNBUFFERED=1/)]],
  ['logs tick --previous', buffered, []],
  ['logs tick', () => Response.json({ containers: [{ name: 'main' }] }), []],
  ['logs tick', () => new Response('forbidden', { status: 403 }), []],
])('%s hints at buffering only by evidence, and prints nothing else (%#)', async (line, inspect, expected) => {
  const { io, seen } = podsTerminal(async (path) =>
    path.includes('/inspect/') ? inspect() : path.includes('/log?') ? new Response('') : Response.json(pod),
  );
  const hints: string[] = [];
  expect(await runKubectl(line, { ...io, hint: (sentence) => void hints.push(sentence) })).toBe(0);
  expect({ ...seen, hints }).toEqual({ out: '', err: '', hints: expected });
});

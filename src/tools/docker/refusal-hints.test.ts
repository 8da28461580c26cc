import { expect, test } from 'vitest';
import type { ContainerRecord } from '../../nodes/dockerd/api.ts';
import { describeRefusal } from './refusal-hints.ts';

const now = { date: 60_000, steps: undefined };
const running = { state: 'running', startedAt: 0 };
const tcp = (address: string, port: number) => ({ protocol: 'TCP', address, port });
const containerWith = (status: object) =>
  ({ name: 'web', status, config: {}, options: { ports: [{ host: 8080, container: 80 }] } }) as ContainerRecord;
const toAddress = { port: 80, isPublished: false };

test.each([
  [{ state: 'exited' }, [], 'has exited. To see its output, run: docker logs web'],
  [running, [], 'has no listening socket. Check that the container starts a server. To see its output'],
  [running, [{ ...tcp('0.0.0.0', 80), protocol: 'UDP' }], 'listens on UDP 80, not on TCP 80.'],
  [{ ...running, startedAt: now.date - 1000 }, [], 'may still be starting, and does not listen on TCP 80 yet'],
  [{ ...running, slowSince: 0 }, [tcp('::', 9000)], 'is starting slowly'],
  [{ ...running, slowSince: 0 }, [tcp('::1', 80)], 'listens on TCP [::1]:80, a loopback address'],
  [
    running,
    [tcp('0.0.0.0', 3000), tcp('::', 3000), tcp('127.0.0.1', 9229)],
    'listens on TCP 3000 and TCP 127.0.0.1:9229, not on TCP 80.',
  ],
  [running, [tcp('127.0.0.1', 80), tcp('::', 80)], 'has only just begun to listen'],
])('%j with the sockets %j', (status, listeners, expected) => {
  const hint = describeRefusal(containerWith(status), { listeners, isBusy: false }, toAddress, now);
  expect(hint).toContain(`The container web ${expected}`);
});

test('the hint for a published port names the mapping', () => {
  const activity = { listeners: [tcp('::', 3000)], isBusy: false };
  const hint = describeRefusal(containerWith(running), activity, { port: 80, isPublished: true }, now);
  expect(hint).toContain('Use `-p 8080:3000` in a new container, or make the program listen on port 80.');
});

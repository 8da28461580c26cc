import { expect, test } from 'vitest';
import type { Pod } from '../../kubernetes/api/generated/types.ts';
import { dueFor } from './due.ts';

const pod = (state: object, more: object = {}): Pod =>
  ({
    metadata: { name: 'web-1' },
    spec: { containers: [{ name: 'main', readinessProbe: { periodSeconds: 2 }, startupProbe: {} }] },
    status: { containerStatuses: [{ name: 'main', ready: false, started: true, ...state }] },
    ...more,
  }) as unknown as Pod;
const running = { state: { running: {} } };

test.each<[string | undefined, Pod]>([
  ['The readiness probe of Pod web-1 is due within 2 s.', pod(running)],
  ['The startup probe of Pod web-1 is due within 10 s.', pod({ ...running, started: false })],
  [
    'The readiness probe of Pod web-1 is due within 35 s.',
    pod(running, {
      spec: { containers: [{ name: 'main', readinessProbe: { initialDelaySeconds: 30, periodSeconds: 5 } }] },
    }),
  ],
  [
    'Container main in Pod web-1 will be restarted after its backoff.',
    pod({ state: { waiting: { reason: 'CrashLoopBackOff' } } }),
  ],
  [
    'Pod web-1 is in its termination grace period.',
    pod(running, { metadata: { name: 'web-1', deletionTimestamp: 'now' } }),
  ],
  [undefined, pod({ ...running, ready: true })],
])('%s', (sentence, each) => {
  expect(dueFor([each])).toBe(sentence);
});

import { expect, it } from 'vitest';
import type { Container } from '../../../kubernetes/api/generated/types.ts';
import { chooseTiming, type ObservedTiming, type TimingFlags } from './timing.ts';

const tcpSocket = { port: 80 };
const lateReadiness = { readinessProbe: { tcpSocket, initialDelaySeconds: 60 } };
const liveness = { livenessProbe: { tcpSocket } };

it.each<[string, Partial<Container>, TimingFlags, ObservedTiming, number | undefined]>([
  ['30 s without probes', {}, {}, {}, 30_000],
  ['30 s without probes, whatever was observed', {}, {}, { startupMs: 0 }, 30_000],
  ['what a liveness probe alone allows', liveness, {}, {}, 19_500],
  ['a readiness delay that the liveness probe does not allow', { ...lateReadiness, ...liveness }, {}, {}, 60_000],
  [
    'not tried if the pods were seen to start in time',
    { ...lateReadiness, ...liveness },
    {},
    { startupMs: 0 },
    undefined,
  ],
  ['not tried if a readiness probe hides it', lateReadiness, {}, {}, undefined],
  ['not tried if the time is given', {}, { startupMs: 0 }, {}, undefined],
])('a slow start-up is %s', (_, container, flags, observed, expected) => {
  const template = { spec: { containers: [{ name: 'app', ...container }] } };
  expect(chooseTiming(template, flags, observed).slowStartupMs).toBe(expected);
});

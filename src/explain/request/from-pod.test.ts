import { expect, test } from 'vitest';
import type { ProbeResult } from '../../nodes/v86/capture/protocol.ts';
import { examplePath } from '../packet-path/example.ts';
import { observedIn } from './from-pod.ts';

const connected: ProbeResult = { lookups: [], address: '10.96.0.5', connected: true, timedOut: false, conntrack: [] };
const layersOf = ({ steps }: ReturnType<typeof observedIn>) =>
  steps.map(({ layer, failed }) => (failed ? `${layer}!` : layer)).join(' ');
const upTo = (end: number, failure: 'dropped' | 'refused') =>
  examplePath.hops.slice(0, end + 1).map((hop, i) => (i === end ? { ...hop, failure } : hop));
const indexOf = (kind: string) => examplePath.hops.findLastIndex((hop) => hop.phase === 'request' && hop.kind === kind);

test('a trace across racks becomes the steps that a client can act on', () => {
  const observed = observedIn({ ...examplePath, client: { ...connected, status: 302, location: '/a' } });
  expect(layersOf(observed)).toMatch(/^dns service (policy )*connect$/);
  expect(observed).toMatchObject({ peer: { kind: 'Pod' }, response: { status: 302, location: '/a' } });
});

test('a drop on the way is the last step', () => {
  const client = { ...connected, connected: false, error: 'timed out' };
  const observed = observedIn({ ...examplePath, hops: upTo(indexOf('router'), 'dropped'), client });
  expect(layersOf(observed)).toBe('dns service connect!');
  expect(observed.failure?.layer).toBe('connect');
});

test('a certificate error is not a failed connection', () => {
  const client: ProbeResult = { ...connected, error: 'hostname mismatch', tlsFailure: 'name-mismatch' };
  const observed = observedIn({ ...examplePath, hops: upTo(indexOf('pod'), 'refused'), client });
  expect(layersOf(observed)).not.toContain('!');
  expect(observed.failure).toEqual({ layer: 'tls', message: 'hostname mismatch' });
});

test('only the notes on what a sidecar hides are left out, whatever the pods are named', () => {
  const notes = ['Pod web has a sidecar.', 'Pod sidecar-demo is starting slowly.'];
  expect(observedIn({ ...examplePath, notes, sidecarNotes: notes.slice(0, 1) }).notes).toEqual(notes.slice(1));
});

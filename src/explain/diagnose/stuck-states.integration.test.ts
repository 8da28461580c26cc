import { beforeAll, describe, expect, it } from 'vitest';
import { useSimulatedCluster } from '../../cluster/testing/simulated-cluster.ts';
import type { CoreV1Event } from '../../kubernetes/api/generated/types.ts';
import { findKind } from '../../kubernetes/api/resources.ts';
import { createClusterReader } from '../create-reader.ts';
import { summarizeEvents } from '../narrate/event-summaries.ts';
import { stuckStates } from '../testing/stuck-states.ts';
import { explain } from './diagnose.ts';

const { cluster, send, reader } = useSimulatedCluster();

const namespaceOf = (index: number) => `case-${index + 1}`;

function collection(apiVersion: string, kind: string, namespace: string): string {
  const resource = findKind(apiVersion, kind);
  if (!resource) throw new Error(`${apiVersion} ${kind} is not served`);
  const base = resource.group === '' ? '/api/v1' : `/apis/${apiVersion}`;
  return `${base}${resource.namespaced ? `/namespaces/${namespace}` : ''}/${resource.plural}`;
}

const diagnose = (kind: string, name: string, namespace?: string) => {
  return cluster.simulation.finish(explain(reader(), { kind, namespace, name }));
};

beforeAll(async () => {
  for (const [index, { objects }] of stuckStates.entries()) {
    const namespace = namespaceOf(index);
    await send('POST', '/api/v1/namespaces', { apiVersion: 'v1', kind: 'Namespace', metadata: { name: namespace } });
    await cluster.simulation.run(200); // its default service account
    for (const object of objects) {
      const { apiVersion, kind } = object as { apiVersion: string; kind: string };
      await send('POST', collection(apiVersion, kind, namespace), object);
    }
  }
  await cluster.simulation.run(15_000);
  for (const [index, { after = [] }] of stuckStates.entries())
    for (const [method, path, body] of after) {
      const at = path.startsWith('/')
        ? path.replace(/\/([^/]+\/[^/]+)$/, `/namespaces/${namespaceOf(index)}/$1`)
        : `/api/v1/namespaces/${namespaceOf(index)}${path && '/'}${path}`;
      await send(method, at, method === 'DELETE' ? undefined : body);
    }
  await cluster.simulation.run(25_000);
}, 120_000);

describe('why? on states in which learners get stuck', () => {
  it.each(stuckStates.map((state, index) => ({ ...state, index })))('$name', async (state) => {
    const [kind = '', name = ''] = state.ask.split(' ');
    const why = await diagnose(kind, name.replace('@', namespaceOf(state.index)), namespaceOf(state.index));
    expect(why?.sentence).toMatch(state.says);
    expect(why?.state).toBe(state.state ?? 'stuck');
    for (const { text, evidence } of why?.findings ?? []) expect(evidence, text).not.toHaveLength(0);
    if (why?.state === 'stuck')
      expect(why.cause?.basis, why.sentence).toBe(state.isCauseUnknown ? undefined : 'observed');
    expect(why?.sentence).not.toMatch(/\b(?:likely|probably)\b/i);
    const inferences = why?.findings.filter(({ basis }) => basis === 'inferred') ?? [];
    if (state.suggests) expect(inferences.map(({ text }) => text).join('\n')).toMatch(state.suggests);
    const fix = why?.fix ?? inferences[0]?.fix;
    const { command = '' } = fix ?? {};
    if (!/^$| (nodes?|pv|storageclass|ingressclass|clusterrole)\b| -A\b| -n dev$/.test(command))
      expect(command).toContain(` -n ${namespaceOf(state.index)}`);
    if (state.fix) expect(`${fix?.text} ${fix?.command}`).toMatch(state.fix);
  });

  it('their Events are summarized without duplicates', async () => {
    const reader = createClusterReader({ fetch: cluster.fetch, now: cluster.clock.now() });
    const events = await cluster.simulation.finish(reader.list<CoreV1Event>('Event'));
    const about = ({ involvedObject: { kind, namespace, name } }: CoreV1Event) => `${kind} ${namespace} ${name}`;
    const reports = [...new Set(events.map(about))].flatMap((one) =>
      summarizeEvents(events.filter((each) => about(each) === one)),
    );
    expect(reports.flatMap((report) => report.events)).toHaveLength(events.length);
    for (const { text } of reports) expect(text).not.toMatch(/undefined|NaN| {2}|\.\.$/);
    expect(reports.map(({ text }) => text)).toEqual(
      expect.arrayContaining([
        expect.stringMatching(/^The scheduler found no node for it.*: insufficient CPU \(2 nodes\)\.$/),
        expect.stringMatching(
          /^node-\d (already had|pulled) the image busybox\S* and started container \w+ (twice|\d times)\.$/,
        ),
        expect.stringMatching(
          /^node-\d could not pull the image \S+ for container \w+: .* It retries with exponential backoff\.$/,
        ),
        expect.stringMatching(/^The ReplicaSet controller created \d pods \(.*\)\.$/),
        expect.stringMatching(/^The Deployment controller scaled ReplicaSet \S+ to \d replicas?\.$/),
      ]),
    );
  });

  it('a powered-off node: first undetected, then its pods are about to be replaced', async () => {
    cluster.faults.kill('node-2');
    await cluster.simulation.run(5000);
    expect((await diagnose('Node', 'node-2'))?.sentence).toMatch(
      /^node-2 is stopped\. Its containers have stopped, and the control plane has not detected it yet\..* its \d+ pods are evicted 5 min later/,
    );
    await cluster.simulation.run(60_000);
    expect((await diagnose('Node', 'node-2'))?.sentence).toMatch(
      /^node-2 is stopped\..* The node is NotReady, and the cluster evicts its \d+ pods when/,
    );
    cluster.faults.start('node-2');
    await cluster.simulation.run(30_000);
    expect((await diagnose('Node', 'node-2'))?.state).toBe('ok');
  });
});

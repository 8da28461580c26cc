// The view's model, over records from the real scheduling algorithm.

import { describe, expect, test, vi } from 'vitest';
import type { TraceRecord } from '../../../base/env/trace.ts';
import type { FailureRecord } from '../../../base/env/trace-payloads/scheduling.ts';
import { TraceLog } from '../../../base/trace/log.ts';
import type { Pod } from '../../../kubernetes/api/generated/types.ts';
import { readSchedulerConfiguration } from '../../../kubernetes/scheduler/config/read.ts';
import { CycleState } from '../../../kubernetes/scheduler/framework/types.ts';
import { preemptionRecord } from '../../../kubernetes/scheduler/plugins/defaultpreemption/record.ts';
import { cycleRecord } from '../../../kubernetes/scheduler/scheduling/record.ts';
import { newFixture, node, pod, type SchedulerFixture } from '../../../kubernetes/scheduler/testing/fixture.ts';
import { attemptLabel, attemptsOf, isSchedulingEvent } from './attempts.ts';
import { listPods, podState, searchPods } from './pods.ts';
import {
  describeCandidate,
  describeIgnoredErrors,
  describeNoAttempt,
  describeOutcome,
  describePostFilter,
  describeRow,
} from './summary.ts';
import { buildTable, nodesLabel, pluginLabel } from './table.ts';

/** Each argument holds the records of one span. */
function traced(...spans: TraceRecord[][]) {
  const log = new TraceLog();
  const common = {
    time: 0,
    component: 'kube-scheduler-1',
    traceId: '',
    subject: { kind: 'Pod', name: 'web', uid: 'old' },
  };
  log.append(spans.flatMap((records, i) => records.map((record) => ({ ...common, ...record, spanId: `${i}` }))));
  const events = log.events().filter(isSchedulingEvent);
  return { events, attempts: attemptsOf(events, log) };
}

async function schedule(cluster: SchedulerFixture, incoming: Pod) {
  const state = new CycleState();
  const decision = cluster.decide(incoming, state);
  const { detail } = cycleRecord(cluster, state, incoming, decision);
  const records: TraceRecord[] = [{ gate: 'schedule', detail }];
  if ('diagnosis' in decision && !decision.diagnosis.preFilterMessage) {
    const { message } = await cluster.framework.postFilter(state, incoming, decision.diagnosis.rejected);
    const preemption = preemptionRecord(state, incoming);
    records.push({
      gate: 'schedule failed',
      detail: { stage: 'postFilter', message, ...(preemption && { preemption }) },
    });
  }
  const attempt = traced(records).attempts[0]!;
  return { records, attempt, outcome: describeOutcome(attempt), ...buildTable(detail) };
}

const taints = [{ key: 'team', value: 'ml', effect: 'NoSchedule' }];
const labels = { disk: 'ssd' };
const two = [node('a'), node('b', { labels })];

describe('filters', () => {
  test('the verdicts are those that the plugins returned', async () => {
    const cluster = newFixture({
      nodes: [
        ...two,
        node('c', { taints }),
        node('d', { labels, allocatable: { cpu: '500m' } }),
        node('e', { unschedulable: true }),
      ],
    });
    const spies = cluster.framework.at('filter').map((plugin) => vi.spyOn(plugin, 'filter').mock);
    const table = await schedule(cluster, pod('web', { nodeSelector: labels, requests: { cpu: '1' } }));
    for (const { nodes, verdicts } of table.rows) {
      const returned = spies.map(({ calls, results }) => {
        const result = results[calls.findIndex(([, , { name }]) => name === nodes[0])];
        if (!result) return calls.length > 0 ? 'not run' : 'skipped';
        return result.value ? 'rejected' : 'passed';
      });
      expect(verdicts).toEqual(returned);
    }
    expect(table.outcome).toBe('b is the only feasible node.');
    expect(table.rows[0]?.score).toBeUndefined();
    expect(table.rows.flatMap(({ observed }) => observed ?? [])).toEqual([
      'has no label disk',
      'team=ml:NoSchedule',
      'requested 1, unreserved 500m of 500m',
    ]);
    expect(describeRow(table.rows[2]!, table)).toContain(
      'c: rejected. Passed NodeUnschedulable, NodeName. Rejected by TaintToleration. Not run: NodeAffinity',
    );
  });

  test('no filter passes a node that PreFilter rejected', async () => {
    const volumes = [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }];
    const nodeSelectorTerms = [{ matchFields: [{ key: 'metadata.name', operator: 'In', values: ['a'] }] }];
    const affinity = { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms } } };
    for (const draft of [{ volumes }, { affinity }]) {
      const { rows } = await schedule(newFixture({ nodes: two }), pod('web', draft));
      expect(rows[1]?.reason).toMatch(/^PreFilter: /);
      expect(rows[1]?.verdicts.filter((verdict) => verdict === 'passed' || verdict === 'rejected')).toEqual([
        'rejected',
      ]);
    }
  });

  test('a feasible nominated node leaves the others unevaluated', async () => {
    const { rows, outcome } = await schedule(newFixture({ nodes: two }), {
      ...pod('web'),
      status: { nominatedNodeName: 'b' },
    });
    expect(outcome).toBe('Its nominated node, b, is feasible.');
    expect(rows.map(({ result }) => result)).toEqual(['chosen', 'not evaluated']);
  });
});

describe('scores', () => {
  test("use the profile's weights and add up", async () => {
    const configuration = readSchedulerConfiguration(`
apiVersion: kubescheduler.config.k8s.io/v1
kind: KubeSchedulerConfiguration
profiles: [{plugins: {score: {enabled: [{name: NodeAffinity, weight: 7}]}, filter: {disabled: [{name: NodeName}]}}}]`);
    const preference = { matchExpressions: [{ key: 'disk', operator: 'Exists' }] };
    const affinity = { nodeAffinity: { preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 1, preference }] } };
    const { rows, filters, outcome } = await schedule(
      newFixture({ nodes: two, configuration }),
      pod('web', { affinity }),
    );
    expect(outcome).toBe('b leads a by 700 (NodeAffinity +700).');
    expect(filters.map(({ name }) => name)).not.toContain('NodeName');
    expect(rows[0]?.score?.terms).toContainEqual({ plugin: 'NodeAffinity', score: 100, weight: 7, points: 700 });
    for (const { score } of rows)
      expect(score?.terms.reduce((sum, term) => sum + term.score * term.weight, 0)).toBe(score!.total);
  });

  test('1,000 nodes make a few rows that count every node and start with the chosen one', async () => {
    const cluster = newFixture({
      nodes: Array.from({ length: 1000 }, (_, i) => node(`n${i}`, i % 2 ? {} : { taints })),
    });
    const { rows, outcome, attempt } = await schedule(cluster, pod('web'));
    expect(rows.map((row) => `${nodesLabel(row)} ${row.result}`)).toEqual([
      `${attempt.cycle?.chosen} chosen`,
      '49 nodes tied',
      '370 other nodes tied',
      '420 nodes rejected',
      '160 other nodes not evaluated',
    ]);
    expect(outcome).toMatch(/^420 nodes tie .* at random/);
    expect(JSON.stringify(attempt.cycle).length).toBeLessThan(15_000);
  });

  test('the lowest of many different scores share a row', async () => {
    const nodes = Array.from({ length: 30 }, (_, i) => node(`n${i}`, { allocatable: { cpu: `${10 + i}` } }));
    const { rows } = await schedule(newFixture({ nodes }), pod('web', { requests: { cpu: '10' } }));
    expect(rows).toHaveLength(9);
    expect(rows.flatMap((row) => row.nodes)).toHaveLength(30);
    expect(rows[8]?.reason).toMatch(/^Total scores from \d+ to \d+$/);
  });
});

describe('preemption', () => {
  const sized = (name: string, priority: number, cpu = '4') => pod(name, { priority, requests: { cpu } });
  const full = () =>
    newFixture({
      nodes: [...two, node('c'), node('d'), node('e', { taints })],
      pods: {
        a: [sized('api', 5)],
        b: [sized('batch', 1)],
        c: [sized('x', 1, '2'), sized('y', 1, '2')],
        d: [sized('db', 99)],
      },
    });

  test('ranks the candidates, and names the victims that were evicted', async () => {
    const cluster = full();
    const { attempt, outcome } = await schedule(cluster, sized('web', 10));
    const { candidates, unsuitable } = attempt.failure!.preemption!;
    expect(outcome).toBe('No node is feasible, so it preempts 1 pod on b.');
    expect(candidates[0]?.victims).toEqual(
      cluster.evicted.map((name) => ({ namespace: 'default', name, priority: 1 })),
    );
    expect(candidates.map((each, rank) => `${each.node}: ${describeCandidate(each, rank)}`)).toEqual([
      'b: Nominated node',
      'c: More victims, or a higher sum of priorities',
      'a: Has a victim of higher priority',
    ]);
    expect(unsuitable.flatMap(({ nodes }) => nodes).sort()).toEqual(['d', 'e']);
  });

  test('says why a pod is not eligible', async () => {
    const { attempt } = await schedule(full(), pod('web', { requests: { cpu: '4' }, preemptionPolicy: 'Never' }));
    expect(describePostFilter(attempt)).toContain('preemptionPolicy=Never');
  });
});

test('attempts are numbered from the queue, merged if identical, and kept for a deleted pod', async () => {
  const rejected = (await schedule(newFixture({ nodes: [node('a', { taints })] }), pod('web'))).records;
  const placed = (await schedule(newFixture({ nodes: [node('a')] }), pod('web'))).records;
  const failed = (stage: FailureRecord['stage']): TraceRecord => ({
    gate: 'schedule failed',
    detail: { stage, message: 'timeout' },
  });
  const { attempts, events } = traced(
    [
      { gate: 'dequeue', saw: { attempts: 3, active: 0, backoff: 0, unschedulable: 0, gated: 0, inFlight: 1 } },
      ...rejected,
    ],
    rejected,
    [failed('cycle')],
    [...placed, failed('binding')],
    placed,
  );
  expect(attempts.map(attemptLabel)).toEqual(['3–4: unschedulable', '5: error', '6: binding failed', '7: a']);
  expect(describeOutcome(attempts[2]!)).toBe('a was chosen, but binding failed: timeout');
  const entries = listPods([pod('db'), pod('web', { nodeName: 'a' }), pod('web-2')], events);
  expect(searchPods(entries, 'Web').map(podState)).toEqual(['unscheduled', 'a', 'deleted']);
});

test.each([
  [{ nodeName: 'a' }, undefined, 'The decision is not in the trace'],
  [{ nodeName: 'a' }, 'system:kube-scheduler', 'The decision is not in the trace'],
  [{ nodeName: 'a' }, 'kubernetes-admin', 'Bound by another client'],
  [{ schedulerName: 'batch' }, undefined, 'Waiting for batch'],
])('a pod %j without attempts, bound by %s: %s', (draft, boundBy, title) => {
  expect(describeNoAttempt(pod('web', draft), boundBy).title).toBe(title);
});

test.each([
  ['NodeAffinity', 'NodeAffinity'],
  ['http://localhost:8888/power', 'Extender power'],
  ['http://licences.tools.svc:8888/v1/', 'Extender licences'],
])('%s is labelled %s', (plugin, label) => expect(pluginLabel(plugin)).toBe(label));

test("an extender's ignored error is described", async () => {
  const { attempt } = await schedule(newFixture({ nodes: [node('a')] }), pod('web'));
  expect(describeIgnoredErrors(attempt)).toEqual([]);
  attempt.cycle!.ignoredErrors = [{ point: 'score', message: 'it timed out' }];
  expect(describeIgnoredErrors(attempt)).toEqual(['A score was left out: it timed out']);
});

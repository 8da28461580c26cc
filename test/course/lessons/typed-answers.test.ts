// Typed answers: one that only mentions the right value fails, and natural wordings pass.

import { describe, expect, test } from 'vitest';
import { lessonFolders, loadFolder } from '../../../scripts/lib/lesson-folders.ts';
import type { Cluster } from '../../../src/cluster/cluster.ts';
import { lookAt } from '../../../src/lessons/check.ts';
import { runChecks } from '../../../src/lessons/checks/evaluate.ts';
import { solutionOf } from '../../../src/lessons/runner/solve.ts';

const noCluster = { processes: () => [] } as unknown as Cluster;

/** Without a cluster, only a check that needs nothing but the answer can pass. */
async function accepts(id: string, task: string, answer: string): Promise<boolean> {
  const { checks } = await loadFolder(id);
  const verdicts = await runChecks({ [task]: checks[task]! }, lookAt(noCluster), { [task]: answer });
  return verdicts[task] === true;
}

describe.each([
  {
    id: 'cluster-architecture',
    task: 'started-by',
    right: [
      'The kubelet.',
      'It was the kubelet on node-1',
      'kubelet, node-2',
      'the kubelet, I think',
      'kubelet, because no other component starts containers',
    ],
    wrong: [
      'not the kubelet, the scheduler',
      "it isn't the kubelet",
      'anything but the kubelet',
      'kubelet scheduler',
      'kubelet/kube-proxy',
      'CoreDNS, kubelet',
      'CoreDNS, which calls the kubelet',
    ],
  },
  {
    id: 'rbac',
    task: 'status-code',
    right: ['HTTP 403', '403, Forbidden', 'Forbidden (403)'],
    wrong: ['401 403', '401,403', '401/403', '403 (or 404)', '!= 403'],
  },
  { id: 'upgrade-a-cluster', task: 'oldest', right: ['1.33', 'v1.33.0'], wrong: ['v1.32 v1.33 v1.34', '1.33, 1.34'] },
  { id: 'failure-domains', task: 'downtime', right: ['about 350 seconds'], wrong: ['350 50', 'less than 350'] },
  { id: 'distributed-tracing', task: 'path', right: ['POST /checkout'], wrong: ['/cart /checkout'] },
  {
    id: 'build-a-cluster',
    task: 'taint',
    right: ['node.kubernetes.io/not-ready:NoSchedule'],
    wrong: ['node.kubernetes.io/unreachable, node.kubernetes.io/not-ready'],
  },
  {
    id: 'node-troubleshooting',
    task: 'unit-state',
    right: [
      'activating (auto-restart)',
      'activating, auto-restart',
      'Active: activating (auto-restart) (Result: exit-code)',
    ],
    wrong: ['running activating dead'],
  },
])('$id: $task', ({ id, task, right, wrong }) => {
  test.each(right)('accepts %j', async (answer) => expect(await accepts(id, task, answer)).toBe(true));
  test.each(wrong)('refuses %j', async (answer) => expect(await accepts(id, task, answer)).toBe(false));
});

test('no answer of a solution passes when it is negated, or is one of several', async () => {
  const tested: string[] = [];
  for (const id of lessonFolders()) {
    for (const { operation } of solutionOf((await loadFolder(id)).lesson).flat()) {
      if (!('answer' in operation && 'text' in operation.from)) continue;
      const { answer: task, from } = operation;
      // In PromQL, commas and "or" are syntax, and Prometheus judges the query.
      const isQuery = from.text.includes('rate(');
      if (isQuery || !(await accepts(id, task, from.text))) continue;
      tested.push(task);
      const other = /\d/.test(from.text) ? '77' : 'other';
      for (const answer of [`not ${from.text}`, `${from.text} or ${other}`, `${other}, ${from.text}`])
        expect(await accepts(id, task, answer), `${id}: ${answer}`).toBe(false);
    }
  }
  expect(tested.length).toBeGreaterThan(30);
});

import { expect, test } from 'vitest';
import { effectsOf } from '../../../../lessons/_helpers/command.ts';
import { wasKilled } from '../../../../lessons/_helpers/queries.ts';
import type { Intent } from '../../../../src/base/env/intent.ts';
import { TraceLog } from '../../../../src/base/trace/log.ts';
import type { Cluster } from '../../../../src/cluster/cluster.ts';
import { lookAt, ownWrites } from '../../../../src/lessons/check.ts';

const withProcessEvent = (intent: Intent) => {
  const trace = new TraceLog();
  trace.append([
    { gate: 'process', component: 'kube-apiserver-1', time: 1, traceId: 'a', spanId: 'b', intents: [intent] },
  ]);
  return lookAt({ trace } as unknown as Cluster);
};

test.each<[Intent, boolean]>([
  [{ type: 'killed' }, true],
  [{ type: 'running' }, false],
  [{ type: 'failed', message: 'it was killed' }, false],
])('wasKilled for the process event %j is %s', (intent, killed) => {
  expect(wasKilled(withProcessEvent(intent), 'kube-apiserver')).toBe(killed);
});

test("ownWrites counts only the learner's writes since the lesson started", () => {
  const look = withProcessEvent({ type: 'running' });
  const subject = { kind: 'Pod', namespace: 'default', name: 'web' };
  for (const user of ['kubernetes-admin', 'system:kube-scheduler'])
    look.trace.append([
      {
        gate: 'committed',
        component: 'api',
        time: 1,
        traceId: 'a',
        spanId: user,
        subject,
        detail: { user, verb: 'create' },
      },
    ]);
  expect(ownWrites(look, { kind: 'Pod' })).toBe(1);
  expect(ownWrites({ ...look, began: 3 }, { kind: 'Pod' })).toBe(0);
});

test("a command's effects include the files that tee writes", () => {
  const command = ['sh', '-c', String.raw`mkdir -p /site && printf '%s\n' Welcome | tee /site/index.html`];
  expect(effectsOf({ name: 'writer', command })).toEqual({
    writes: [{ file: '/site/index.html', content: 'Welcome\n', append: false }],
    exits: true,
    code: 0,
  });
});

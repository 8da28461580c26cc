import { expect, test } from 'vitest';
import type { UnplacedEvent } from '../../base/trace/event.ts';
import { TraceLog } from '../../base/trace/log.ts';
import { event } from '../../base/trace/testing/event.ts';
import { describeCache, describeQueue } from './queue-and-cache.ts';

const about = (gate: UnplacedEvent['gate'], revision: number, time = 0): UnplacedEvent =>
  event({
    gate,
    time,
    component: gate === 'committed' ? 'kube-apiserver-1' : 'kube-controller-manager-1',
    traceId: 't',
    spanId: `${gate} ${revision}`,
    subject: { apiVersion: 'apps/v1', kind: 'Deployment', name: 'web', uid: 'u', resourceVersion: `${revision}` },
  });

test('the cache is as recent as the last watch event delivered before the step', () => {
  const log = new TraceLog();
  const step = about('reconcile', 7, 4000);
  log.append([about('committed', 7), about('watch event', 7), step]);
  const fresh = 'It reads from its informer cache, last updated 4 s ago (revision 7).';
  const outrun = 'Its cache has Deployment web at revision 7, but etcd has the newer revision 9.';
  expect(describeCache(step, log, [step])).toBe(fresh);
  const watchEvent = about('watch event', 9);
  log.append([about('committed', 9), watchEvent]);
  expect(describeCache(step, log, [step, watchEvent])).toBe(`${fresh} 1 watch event is still pending. ${outrun}`);
  expect(describeCache(step, log, [step])).toBe(`${fresh} ${outrun}`);
  expect(describeCache(about('committed', 9), log, [])).toBeUndefined();
});

test('the queue', () => {
  const description = (more: object) => describeQueue(event({ detail: { controller: 'c', key: 'a/web', ...more } }));
  expect(description({})).toBe('It took the key a/web from its work queue, where no other key is waiting.');
  expect(description({ queued: 2, failures: 3 })).toMatch(
    /where 2 more are waiting. Reconciling it has failed 3 times in a row.$/,
  );
  expect(describeQueue(about('write', 1))).toBeUndefined();
});

import { expect, test } from 'vitest';
import { runKubectl } from '../index.ts';
import { podsTerminal } from '../testing/pods-server.ts';

/** A server whose pod is reported as running once, and has terminated by the time of the attach. */
function shortLived(
  statuses: object[] = [
    { phase: 'Running', containerStatuses: [{ state: { running: {} } }] },
    { phase: 'Succeeded', containerStatuses: [{ state: { terminated: { exitCode: 0 } } }] },
  ],
  deletion?: Response,
) {
  const requested = { deletion: false };
  const { io, seen } = podsTerminal(async (path, init) => {
    const pod = { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'tmp', namespace: 'default' } };
    if (path.includes('/attach')) {
      const message = 'cannot attach a container in a completed pod; current phase is Succeeded';
      const refusal = { kind: 'Status', status: 'Failure', reason: 'BadRequest', message, code: 400 };
      return Response.json(refusal, { status: 400 });
    }
    if (path.includes('/log')) return new Response('hi\n');
    if (init?.method === 'DELETE') requested.deletion = true;
    if (init?.method === 'DELETE' && deletion) return deletion;
    if (init?.method === 'POST' || init?.method === 'DELETE') return Response.json(pod);
    return Response.json({ metadata: { resourceVersion: '1' }, items: [{ ...pod, status: statuses.shift() }] });
  });
  return { io, seen, requested };
}

test('prints the logs of a container that exits before the attach', async () => {
  const { io, seen, requested } = shortLived();
  expect(await runKubectl('run tmp --rm --attach --image=busybox --restart=Never -- echo hi', io)).toBe(0);
  expect(seen.out).toBe('hi\npod "tmp" deleted from default namespace\n');
  expect(seen.err).toBe(
    "warning: couldn't attach to pod/tmp, falling back to streaming logs: cannot attach a container in a completed pod; current phase is Succeeded\n",
  );
  expect(requested.deletion).toBe(true);
});

test('prints the logs of a crash-looping container that is never seen running', async () => {
  const terminated = { exitCode: 0 };
  const waiting = { reason: 'CrashLoopBackOff' };
  const { io, seen, requested } = shortLived([
    { phase: 'Running', containerStatuses: [{ state: { waiting }, lastState: { terminated } }] },
  ]);
  expect(await runKubectl('run tmp -it --rm --image=busybox -- echo hi', io)).toBe(0);
  expect(seen.out).toBe('hi\npod "tmp" deleted from default namespace\n');
  expect(requested.deletion).toBe(true);
});

test.each([
  ['Forbidden', 403, ['warning: pod "tmp" was not deleted: refused']],
  ['NotFound', 404, []],
])('--rm does not claim a deletion that fails with %s', async (reason, code, warnings) => {
  const status = { kind: 'Status', status: 'Failure', reason, message: 'refused', code };
  const { io, seen } = shortLived(undefined, Response.json(status, { status: code }));
  expect(await runKubectl('run tmp --rm --attach --image=busybox --restart=Never -- echo hi', io)).toBe(0);
  expect(seen.out).toBe('hi\n');
  expect(seen.err.split('\n').slice(1, -1)).toEqual(warnings);
});

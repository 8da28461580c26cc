import { expect, it } from 'vitest';
import type { ContainerStatus, Pod } from '../../../kubernetes/api/generated/types.ts';
import { conclude } from '../../causes/render.ts';
import { createClusterReader } from '../../create-reader.ts';
import { explainContainer } from './container.ts';

it.each([
  [1, 'It was killed and restarted, because'],
  [4, 'It is repeatedly killed and restarted (4 times), because'],
])('a container whose liveness probe fails, after %i restarts', async (restartCount, expected) => {
  const pod = { kind: 'Pod', metadata: { name: 'horn', namespace: 'default', uid: 'u' }, spec: {} } as Pod;
  const event = {
    metadata: { name: 'horn.1' },
    involvedObject: { kind: 'Pod', name: 'horn', namespace: 'default', uid: 'u' },
    reason: 'Unhealthy',
    message: 'Liveness probe failed: no steam',
  };
  const reader = createClusterReader({
    fetch: async () =>
      Response.json({
        items: [
          event,
          { ...event, reason: 'Killing', message: 'Container horn failed liveness probe, will be restarted' },
        ],
      }),
    now: 0,
  });
  const status = {
    restartCount,
    ready: false,
    state: { running: {} },
    lastState: { terminated: { exitCode: 137 } },
  } as ContainerStatus;
  const why = await explainContainer(reader, { pod, spec: { name: 'horn' }, status, who: 'It' });
  expect(why?.sentence).toContain(expected);
});

const at = (minute: number) => `2026-01-01T00:0${minute}:00Z`;

/** Diagnoses a container that ran from minute 1 to 2, given its exit code and a Killing Event at `minute`. */
async function whyAfter(exitCode: number, killing: string, minute: number, reason = 'CrashLoopBackOff') {
  const pod = { kind: 'Pod', metadata: { name: 'web', namespace: 'default', uid: 'u' }, spec: {} } as Pod;
  const involvedObject = { uid: 'u', fieldPath: 'spec.containers{web}' };
  const items = [
    ['Killing', killing],
    ['Unhealthy', 'Liveness probe failed: statuscode: 404'],
    ['Unhealthy', 'Startup probe failed: connection refused'],
  ].map(([reason, message]) => ({ metadata: {}, involvedObject, reason, message, lastTimestamp: at(minute) }));
  const fetch = async (path: unknown) => (String(path).includes('/log') ? new Response('') : Response.json({ items }));
  const status = {
    state: { waiting: { reason, message: 'PostStartHookError: no ink' } },
    lastState: { terminated: { exitCode, startedAt: at(1), finishedAt: at(2) } },
  } as ContainerStatus;
  const spec = { name: 'web', lifecycle: { postStart: { exec: { command: ['print', 'it'] } } } };
  return (await explainContainer(createClusterReader({ fetch, now: 0 }), { pod, spec, status, who: 'It' }))?.sentence;
}

const liveness = 'Container web failed liveness probe, will be restarted';

it.each([
  ['ends with 0 when asked, as nginx does', 0, liveness, 2, 'because its liveness probe fails: statuscode: 404.'],
  ['ends with 2 when asked', 2, liveness, 2, 'because its liveness probe fails'],
  ['was stopped so often that the event is old', 0, liveness, 0, 'because its liveness probe fails'],
  ['crashes by itself since', 1, liveness, 0, 'It exited with code 1'],
  ['starts too slowly', 137, 'Container web failed startup probe', 2, 'its startup probe fails: connection refused.'],
  ['has a hook that fails', 0, 'FailedPostStartHook', 1, 'because its postStart hook, `print it`, fails.'],
])('a container that %s', async (_, exitCode, killing, minute, expected) => {
  expect(await whyAfter(exitCode, killing, minute)).toContain(expected);
});

it('reports a recently failed hook with its output', async () => {
  expect(await whyAfter(0, 'FailedPostStartHook', 1, 'PostStartHookError')).toBe(
    'It was killed, because its postStart hook fails: no ink.',
  );
});

it.each([
  ['Always', 'waiting', 'The kubelet is starting it again.'],
  ['OnFailure', 'waiting', 'The kubelet is starting it again.'],
  ['Never', 'stuck', 'it is not started again.'],
])(
  'a container that was lost in a node restart is not blamed, with restartPolicy %s',
  async (restartPolicy, state, next) => {
    const pod = { metadata: { name: 'web' }, spec: { nodeName: 'node-1', restartPolicy } } as Pod;
    const terminated = {
      reason: 'ContainerStatusUnknown',
      exitCode: 137,
      message: 'The container could not be located',
    };
    const status = { restartCount: 2, state: { terminated } } as ContainerStatus;
    const reader = createClusterReader({ fetch: async () => Response.json({ items: [] }), now: 0 });
    const why = await explainContainer(reader, { pod, spec: { name: 'web' }, status, who: 'It' });
    expect(why && conclude(why)).toMatchObject({
      state,
      sentence: expect.stringMatching(`node-1, as after a restart.*${next}`),
    });
    expect(JSON.stringify(why)).not.toMatch(/137|located|its command/);
  },
);

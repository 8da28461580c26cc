import { expect, test } from 'vitest';
import { diagnose, object } from '../../testing/fake-cluster.ts';

test('a container that cannot start is reported before a sibling that crashes', async () => {
  const containerStatuses = [
    { name: 'app', restartCount: 2, state: { terminated: { exitCode: 1 } } },
    { name: 'db', state: { waiting: { reason: 'CreateContainerConfigError', message: 'secret "db" not found' } } },
  ];
  const pod = object('Pod', 'shop', {
    spec: { nodeName: 'node-1', containers: [{ name: 'app' }, { name: 'db' }] },
    status: { phase: 'Pending', containerStatuses },
  });
  expect(await diagnose([pod])).toMatch(
    /^stuck: Its container `db` cannot start.* Its container `app` exited with code 1/,
  );
});

test.each([
  [110, /^stuck: It exited with code 1 after 20 s.* restarted 10 s ago/],
  [30, /^waiting: It has been running for /],
])('an unready container that was restarted at %i s of 120', async (restarted, expected) => {
  const at = (seconds: number) => new Date(seconds * 1000).toISOString();
  const status = {
    name: 'app',
    restartCount: 2,
    state: { running: { startedAt: at(restarted) } },
    lastState: { terminated: { reason: 'Error', exitCode: 1, startedAt: at(0), finishedAt: at(20) } },
  };
  const pod = object('Pod', 'shop', {
    spec: { nodeName: 'node-1', containers: [{ name: 'app' }] },
    status: { phase: 'Running', containerStatuses: [status] },
  });
  expect(await diagnose([pod])).toMatch(expected);
});

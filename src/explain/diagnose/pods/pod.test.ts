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

import { expect, test } from 'vitest';
import { runKubectl } from '../index.ts';
import { podsTerminal } from '../testing/pods-server.ts';

test('the default debug profile allows process tracing, and prints no warning', async () => {
  const spec = { containers: [{ name: 'app', image: 'web' }] };
  let sent = '';
  const { io, seen } = podsTerminal(async (_path, init) => {
    if (init?.method === 'PATCH') sent = String(init.body);
    return Response.json({ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'p' }, spec });
  });
  expect(await runKubectl('debug p --image=busybox -c look', io)).toBe(0);
  expect(JSON.parse(sent).spec.ephemeralContainers).toMatchObject([
    { name: 'look', securityContext: { capabilities: { add: ['SYS_PTRACE'] } } },
  ]);
  expect(seen.err).toBe('');
});

import { expect, test } from 'vitest';
import { runKubectl } from '../index.ts';
import { podsTerminal } from '../testing/pods-server.ts';

const pod = (resourceVersion?: string) => ({ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'a', resourceVersion } });
const failure = (code: number, message: string) =>
  Response.json({ kind: 'Status', status: 'Failure', code, message }, { status: code });

test.each([
  ['fills in a missing resourceVersion that the server requires', undefined, 0],
  ['never overrides a stale resourceVersion', '6', 1],
])('replace %s', async (_, version, exitCode) => {
  const { io } = podsTerminal(async (path, { method, body } = {}) => {
    if (method !== 'PUT') return Response.json(path.startsWith('/openapi') ? { paths: {} } : pod('7'));
    const { resourceVersion } = JSON.parse(String(body)).metadata;
    if (!resourceVersion)
      return failure(422, 'metadata.resourceVersion: Invalid value: 0: must be specified for an update');
    return resourceVersion === '7' ? Response.json(pod('8')) : failure(409, 'the object has been modified');
  });
  const files = { read: async () => JSON.stringify(pod(version)), list: async () => [] };
  expect(await runKubectl('replace -f a.json', { ...io, files })).toBe(exitCode);
});

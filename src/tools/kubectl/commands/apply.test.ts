import { expect, test } from 'vitest';
import { runKubectl } from '../index.ts';
import { podsTerminal } from '../testing/pods-server.ts';

const pod = (image: string, uid?: string) => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name: 'a', namespace: 'default', ...(uid ? { uid, resourceVersion: '7' } : {}) },
  spec: { containers: [{ name: 'a', image }] },
});

/** A server that holds a pod whose image cannot be changed, and creates pods of known images only. */
async function apply(line: string, image: string) {
  let live: object | undefined = pod('old', 'u1');
  const done: string[] = [];
  const invalid = (message: string) =>
    Response.json({ kind: 'Status', status: 'Failure', reason: 'Invalid', code: 422, message }, { status: 422 });
  const { io, seen } = podsTerminal(async (path, { method = 'GET', body } = {}) => {
    if (path.startsWith('/openapi')) return Response.json({ paths: {} });
    if (method === 'PATCH') return invalid('may not change');
    if (method === 'DELETE') {
      done.push(`DELETE ${String(body)}`);
      live = undefined;
    } else if (method === 'POST') {
      const wanted = JSON.parse(String(body)) as ReturnType<typeof pod>;
      done.push(`POST ${wanted.spec.containers[0]!.image}`);
      if (wanted.spec.containers[0]!.image === 'odd') return invalid('odd image');
      live = { ...wanted, metadata: { ...wanted.metadata, uid: 'u2' } };
    } else if (!path.includes('/pods/a')) return Response.json({ metadata: {}, items: live ? [live] : [] });
    return Response.json(live ?? { kind: 'Status', status: 'Success' });
  });
  const files = { read: async () => JSON.stringify(pod(image)), list: async () => [] };
  const code = await runKubectl(line, { ...io, files });
  return { code, done, ...seen };
}

const deletion = 'DELETE {"kind":"DeleteOptions","apiVersion":"v1","propagationPolicy":"Background"}';

test('apply --force recreates an object that cannot be patched', async () => {
  const { code, done, out } = await apply('apply --force -f a.json', 'new');
  expect({ code, done, out }).toEqual({ code: 0, done: [deletion, 'POST new'], out: 'pod/a configured\n' });
});

test('apply without --force leaves it', async () => {
  const { code, done, err } = await apply('apply -f a.json', 'new');
  expect({ code, done }).toEqual({ code: 1, done: [] });
  expect(err).toContain('may not change');
});

test('apply --force restores the original if the new object is rejected', async () => {
  const { code, done, err } = await apply('apply --force -f a.json', 'odd');
  expect({ code, done }).toEqual({ code: 1, done: [deletion, 'POST odd', 'POST old'] });
  expect(err).toContain('odd image');
});

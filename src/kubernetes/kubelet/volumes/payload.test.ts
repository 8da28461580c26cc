import { expect, test } from 'vitest';
import type { PodSpec, Volume } from '../../api/generated/types.ts';
import { volumePayload } from './payload.ts';

const filesOf = async (volume: Omit<Volume, 'name'>, spec: PodSpec) => {
  const pod = { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'p', namespace: 'ns', uid: 'u' }, spec };
  const nothing = async () => undefined;
  const payload = await volumePayload(
    {
      pod,
      status: {},
      nodeName: 'node-1',
      nodeIp: '172.18.0.2',
      node: { cpu: 1, memoryBytes: 2 ** 30, ephemeralStorageBytes: 2 ** 30 },
      configMap: nothing,
      secret: nothing,
      token: async () => ({ token: 'secret', refreshAt: 1 }),
    },
    { name: 'v', ...volume },
  );
  return payload?.files.map(({ content, ...file }) => ({ ...file, text: new TextDecoder().decode(content) }));
};

const as = (name: string, runAsUser?: number) => ({
  name,
  ...(runAsUser === undefined ? {} : { securityContext: { runAsUser } }),
});

test.each<[string, PodSpec, object]>([
  ['root', { containers: [as('a')] }, { mode: 0o644 }],
  ['one user', { securityContext: { runAsUser: 1000 }, containers: [as('a')] }, { mode: 0o600, uid: 1000 }],
  ['the same user twice', { containers: [as('a', 7), as('b', 7)] }, { mode: 0o600, uid: 7 }],
  ['different users', { securityContext: { runAsUser: 7 }, containers: [as('a'), as('b', 8)] }, { mode: 0o644 }],
  ['a group', { securityContext: { fsGroup: 5 }, containers: [as('a')] }, { mode: 0o640 }],
])('a pod that runs as %s can read its token', async (_, spec, access) => {
  const sources = [{ serviceAccountToken: { path: 'token' } }];
  expect(await filesOf({ projected: { sources } }, spec)).toEqual([{ path: 'token', text: 'secret', ...access }]);
});

test('the downward API exposes init container resources', async () => {
  const sidecar = { ...as('side'), resources: { limits: { cpu: '2' } } };
  const items = [{ path: 'cpu', resourceFieldRef: { containerName: 'side', resource: 'limits.cpu' } }];
  const files = await filesOf({ downwardAPI: { items } }, { containers: [as('a')], initContainers: [sidecar] });
  expect(files).toEqual([{ path: 'cpu', mode: 0o644, text: '2' }]);
});

// Checks that an API server serves the objects of the stored-data fixtures (objects.yaml in test/fixtures/format-N).

import { expect } from 'vitest';

type Fetch = (path: string, init?: RequestInit) => Promise<Response>;
interface Listed {
  metadata: { name: string; resourceVersion: string };
}

/**
 * Expects every object of the fixture and none that was deleted; then scales the Deployment from `replicas` to `next`.
 */
export async function expectHarbour(fetch: Fetch, replicas: number, next: number): Promise<void> {
  const json = async <T>(path: string, init?: RequestInit): Promise<T> => {
    const response = await fetch(path, init);
    expect(response.status, path).toBe(200);
    return (await response.json()) as T;
  };
  const names = async (path: string) =>
    (await json<{ items: Listed[] }>(path)).items.map(({ metadata }) => metadata.name).sort();

  expect(await names('/api/v1/namespaces')).toEqual([
    'default',
    'harbour',
    'kube-node-lease',
    'kube-public',
    'kube-system',
  ]);
  const inHarbour = '/api/v1/namespaces/harbour';
  const tides = await json<object>(`${inHarbour}/configmaps/tides`);
  expect(tides).toMatchObject({
    metadata: { annotations: { note: 'hoch & niedrig' } },
    data: { high: '06:12', 'words.txt': 'Ebbe und Flut\n满潮 🌊\n' },
    binaryData: { raw: 'AAECA/8=' },
  });
  expect(await json(`${inHarbour}/secrets/keys`)).toMatchObject({ data: { gate: btoa('open-sesame') } });
  expect((await names(`${inHarbour}/pods`)).length).toBeGreaterThanOrEqual(3);
  expect(await names(`${inHarbour}/services`)).toEqual(['cranes']);
  expect(await names('/apis/batch/v1/namespaces/harbour/cronjobs')).toEqual(['soundings']);
  expect(await names('/apis/rbac.authorization.k8s.io/v1/namespaces/harbour/roles')).toEqual([]);
  expect(await json('/apis/sea.example.com/v1/namespaces/harbour/ships/aurora')).toMatchObject({
    spec: { tons: 1200 },
  });

  // Every other stored object must be readable too.
  const groups = await json<{ groups: { preferredVersion: { groupVersion: string } }[] }>('/apis');
  for (const version of ['/api/v1', ...groups.groups.map((group) => `/apis/${group.preferredVersion.groupVersion}`)]) {
    const { resources } = await json<{ resources: { name: string; verbs: string[] }[] }>(version);
    for (const { name, verbs } of resources) if (verbs.includes('list')) await json(`${version}/${name}`);
  }

  const scale = '/apis/apps/v1/namespaces/harbour/deployments/cranes';
  expect(await json(scale)).toMatchObject({ spec: { replicas } });
  const headers = { 'content-type': 'application/merge-patch+json' };
  const body = JSON.stringify({ spec: { replicas: next } });
  expect(await json(scale, { method: 'PATCH', headers, body })).toMatchObject({ spec: { replicas: next } });
}

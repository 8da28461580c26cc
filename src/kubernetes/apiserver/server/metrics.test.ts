import { expect, test } from 'vitest';
import { startHarness } from '../testing/harness.ts';

const configMaps = '/api/v1/namespaces/default/configmaps';

test('metrics count requests and objects, without labels from unknown paths', async () => {
  const { call } = await startHarness();
  await call('POST', configMaps, { metadata: { name: 'a' } });
  await call('POST', `${configMaps}?dryRun=All`, { metadata: { name: 'b' } });
  await call('GET', configMaps);
  await call('GET', '/apis/apps/v1/deployments');
  for (const path of ['/api/v1/hats', '/nowhere', `${configMaps}/a/shoes`]) await call('GET', path);
  const { headers, body } = await call('GET', '/metrics');
  expect(headers.get('content-type')).toBe('text/plain; version=0.0.4; charset=utf-8');
  const lines: string[] = body.split('\n');
  const counted = (labels: string) =>
    lines.find(
      (line) => line.startsWith('apiserver_request_total{') && labels.split(' ').every((l) => line.includes(l)),
    );
  expect(counted('resource="configmaps" verb="POST" dry_run=""')).toBe(
    'apiserver_request_total{code="201",component="apiserver",dry_run="",group="",resource="configmaps",scope="resource",subresource="",verb="POST",version="v1"} 1',
  );
  expect(counted('resource="configmaps" verb="POST" dry_run="All"')).toMatch(/ 1$/);
  expect(counted('resource="configmaps" verb="LIST" scope="namespace"')).toMatch(/ 1$/);
  expect(counted('group="apps" resource="deployments" verb="LIST" scope="cluster"')).toMatch(/ 1$/);
  expect(body).not.toMatch(/hats|nowhere|shoes/);
  expect(lines).toContain('apiserver_resource_objects{group="",resource="configmaps"} 1');
  expect(lines).toContain('apiserver_current_inflight_requests{request_kind="readOnly"} 1');
  expect(lines).toContain('# TYPE apiserver_request_total counter');
});

test("verbs are upstream's, and latencies are by verb and scope", async () => {
  const { call } = await startHarness();
  const applied = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'a' } };
  await call('PATCH', `${configMaps}/a?fieldManager=test`, applied, { 'content-type': 'application/apply-patch+yaml' });
  await call('DELETE', configMaps);
  await call('GET', '/api/v1/namespaces/default/pods/absent/log');
  await call('GET', '/livez');
  await call('GET', configMaps, undefined, { 'impersonate-user': 'eve' });
  const { body } = await call('GET', '/metrics');
  for (const series of [
    'resource="configmaps",scope="resource",subresource="",verb="APPLY",version="v1"} 1',
    'resource="configmaps",scope="namespace",subresource="",verb="DELETE",version="v1"} 1',
    'resource="pods",scope="resource",subresource="log",verb="CONNECT",version="v1"} 1',
    'component="",dry_run="",group="",resource="",scope="",subresource="/livez",verb="GET",version=""} 1',
    'apiserver_request_duration_seconds_bucket{component="apiserver",scope="resource",verb="APPLY",le="60"} 1',
    'apiserver_storage_objects{resource="deployments.apps"} 0',
  ])
    expect(body).toContain(`${series}\n`);
  expect(body).not.toMatch(/code="403"|duration.*CONNECT|objects.*(tokenreviews|metrics\.k8s\.io|events\.k8s\.io)/);
});

test('the number of series is bounded, and the total stays exact', async () => {
  const { call } = await startHarness();
  const scrape = async (): Promise<string[]> =>
    (await call('GET', '/metrics')).body.match(/^apiserver_request_total.*/gm) ?? [];
  const total = (lines: string[]) => lines.reduce((sum, line) => sum + Number(line.split(' ').at(-1)), 0);
  const before = total(await scrape());
  const objects: string = (await call('GET', '/metrics')).body;
  let sent = 0;
  for (const [, group, resource] of objects.matchAll(
    /group="(|apps|(?:networking|storage)\.k8s\.io)",resource="(\w+)"}/g,
  ))
    for (const path of [resource, `${resource}/a`, `namespaces/a/${resource}/b`, `namespaces/a/${resource}`])
      for (const method of ['GET', 'POST', 'PUT', 'PATCH'])
        for (const query of ['', '?dryRun=All']) {
          await call(method, `${group ? `/apis/${group}` : '/api'}/v1/${path}${query}`);
          sent++;
        }
  const lines = await scrape();
  expect(lines.filter((line) => !line.includes(',resource=""')).length).toBeLessThanOrEqual(500);
  expect(lines.join('\n')).toContain('component="apiserver",dry_run="",group="",resource=""');
  expect(total(lines)).toBe(before + sent);
});

test('/metrics requires authorization', async () => {
  const { call } = await startHarness();
  expect((await call('GET', '/metrics', undefined, { 'impersonate-user': 'eve' })).code).toBe(403);
});

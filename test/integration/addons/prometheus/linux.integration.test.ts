// Checks the add-on with the real Prometheus on Linux nodes: its targets, its rules, and edits that it rejects.
// Each test continues from the previous one. `npm test -- prometheus` runs this file.

import { afterAll, beforeAll, expect, test } from 'vitest';
import { checks } from '../../../../lessons/metrics-and-alerts/checks.ts';
import { releaseOnly, skipIf } from '../../../../src/base/lib/testing/skip.ts';
import type { ConfigMap } from '../../../../src/kubernetes/api/generated/types.ts';
import type { Look } from '../../../../src/lessons/check.ts';
import { type AddonCluster, startAddonCluster } from '../../support/index.ts';

let c: AddonCluster;

const api = '/api/v1/namespaces/monitoring/services/prometheus:http/proxy/api/v1';
async function values(query: string): Promise<number[]> {
  type Response = { data: { result: { value: [number, string] }[] } };
  const { data } = await c.get<Response>(`${api}/query?query=${encodeURIComponent(query)}`);
  return data.result.map(({ value }) => Number(value[1]));
}
const expectValues = (query: string, expected: number[]) =>
  c.eventually(async () => expect(await values(query), query).toEqual(expected));
const setFiles = (data: Record<string, string | undefined>) =>
  c.ok('kubectl patch configmap prometheus -n monitoring --patch-file=/dev/stdin', JSON.stringify({ data }));
const expectWhy = (object: string, pattern: RegExp, namespace = 'monitoring') =>
  c.eventually(async () => expect((await c.sh(`why ${object} -n ${namespace}`)).stdout).toMatch(pattern));
const rule = (expr: string) => JSON.stringify({ groups: [{ name: 'test', rules: [{ record: 'test:value', expr }] }] });

skipIf(releaseOnly).describe('Prometheus on Linux nodes', { timeout: 900_000 }, () => {
  beforeAll(async () => {
    c = await startAddonCluster({ addons: ['prometheus'], nodes: 'linux' });
  }, 900_000);
  afterAll(() => c?.stop());

  test('scrapes the API server, the kubelets and kube-state-metrics', async () => {
    await expectValues('sum(up)', [7]);
    await expectValues('count(kubelet_running_pods * on (node) kube_node_info)', [2]);
    await expectValues('kube_deployment_spec_replicas{deployment="prometheus"}', [1]);
    await expectValues('count(container_memory_working_set_bytes{container="prometheus"} > 0)', [1]);
    await expectValues('sum(apiserver_request_total) > bool 0', [1]);
  });

  test('scrapes a pod once if its Service is annotated too', async () => {
    await c.ok(`kubectl run shop --image=drydock.dev/shop:1.0 --port=8080 --expose -- inventory
      kubectl annotate service shop prometheus.io/scrape=true`);
    await expectValues('up{job="kubernetes-service-endpoints",service="shop"}', [1]);
    await c.ok(`kubectl delete pod shop
      kubectl run shop --image=drydock.dev/shop:1.0 --port=8080 --annotations=prometheus.io/scrape=true -- inventory`);
    await expectValues('up{job="kubernetes-pods",pod="shop"}', [1]);
    await expectValues('count(http_requests_total{namespace="default"})', [1]);
  });

  test('explains a target that is down', async () => {
    await c.ok('kubectl annotate pod shop prometheus.io/path=/stats');
    await expectWhy('pod/shop', /cannot scrape.*404.*prometheus\.io\/path/, 'default');
    await c.ok('kubectl annotate pod shop prometheus.io/path- prometheus.io/port=8000');
    await expectWhy('pod/shop', /cannot scrape.*refused.*prometheus\.io\/port/, 'default');
    await c.ok('kubectl delete pod,service shop');
  });

  test("the lesson's check accepts only a rule that can fire", async () => {
    await c.ok(`kubectl create namespace shop-metrics
      kubectl run catalog -n shop-metrics --image=drydock.dev/shop:1.0 --port=8080 -l app=catalog \
        --annotations=prometheus.io/scrape=true -- inventory`);
    const rate = (matcher = '') => `rate(http_requests_total{app="catalog",${matcher}}[1m])`;
    const [failed, all] = [rate('code=~"5.."'), rate()];
    for (const [expr, verdict] of [
      [`sum(${failed}) / ${all} > 0.05`, /can never fire/],
      [`${failed} / ${all} > 0.05`, /by themselves/],
      [`sum(${rate('code="5.."')}) / sum(${all}) > 0.05`, /would not fire/],
      [`sum(${failed}) / sum(${all}) > 0.05`, /^true$/],
      [`sum(${failed}) / sum(${all}) > 5`, /would not fire/],
      [`1 - sum(${rate('code=~"2.."')}) / sum(${all}) > 0.05`, /^true$/],
    ] as const) {
      const rules = [{ alert: 'CatalogHighErrorRate', expr, for: '30s' }];
      await setFiles({ 'catalog.rules.yml': JSON.stringify({ groups: [{ name: 'catalog', rules }] }) });
      const context = { cluster: c.cluster, fetch: (path: string) => c.cluster.fetch(path) } as unknown as Look;
      await c.eventually(async () => {
        // The check needs some traffic.
        await c.sh('kubectl get --raw /api/v1/namespaces/shop-metrics/pods/catalog:8080/proxy/');
        expect(String(await checks['loaded']?.(context))).toMatch(verdict);
      });
    }
  });

  test('loads a new rule file', async () => {
    await setFiles({ 'test.rules.yml': rule('vector(7)') });
    await expectValues('test:value', [7]);
  });

  test('reports a broken rule and a broken configuration, and restarts with the accepted files and its data', async () => {
    const { data } = await c.get<ConfigMap>('configmap prometheus -n monitoring');
    await setFiles({ 'test.rules.yml': rule('rate(up[1m) > 0') });
    await expectWhy('configmap/prometheus', /test\.rules\.yml.*parse error/);
    await setFiles({ 'prometheus.yml': 'scrape_config: []' });
    await expectWhy('deployment/prometheus', /rejected.*field scrape_config not found/);
    const [before] = await values('timestamp(test:value)');
    await c.ok('kubectl delete pods -n monitoring -l app.kubernetes.io/name=prometheus');
    await expectValues(`timestamp(test:value) > bool ${before} + 20`, [1]);
    await expectValues(`test:value @ ${before}`, [7]);
    await expectWhy('configmap/prometheus', /field scrape_config not found/);
    await setFiles({ ...data, 'test.rules.yml': rule('vector(8)') });
    await expectValues('test:value', [8]);
    expect((await c.sh('why configmap/prometheus -n monitoring')).stdout).not.toMatch(/rejected/);
    const { stdout } = await c.sh('why deployment/prometheus -n monitoring');
    expect(stdout).not.toMatch(/not found|rollout restart|IP addresses change/);
  });

  test('keeps its samples while it is disabled', async () => {
    const [before] = await values('timestamp(test:value)');
    await c.ok('addons disable prometheus && addons enable prometheus');
    await expectValues(`test:value @ ${before}`, [8]);
  });

  test('leaves nothing behind with --delete-resources', async () => {
    await c.ok('addons disable prometheus --delete-resources');
    expect((await c.sh('kubectl get namespace monitoring')).code).toBe(1);
  });
});

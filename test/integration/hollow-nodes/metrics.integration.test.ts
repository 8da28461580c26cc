// kube-state-metrics and the kubelet's metrics endpoints, on hollow nodes in virtual time.

import { afterAll, beforeAll, expect, test } from 'vitest';
import { manifests } from '../../../src/addons/prometheus/kube-state-metrics/manifests.ts';
import type { Deployment } from '../../../src/kubernetes/api/generated/types.ts';
import { type AddonCluster, startAddonCluster } from '../support/index.ts';

let c: AddonCluster;

beforeAll(async () => {
  c = await startAddonCluster({ addons: [], workers: 1 });
  await c.apply(manifests('kube-system'));
  await c.ok('kubectl rollout status deployment kube-state-metrics -n kube-system');
});
afterAll(() => c.stop());

const objectMetrics = () =>
  c.ok('kubectl get --raw /api/v1/namespaces/kube-system/services/kube-state-metrics:8080/proxy/metrics');
const nodePath = (endpoint: string) => `/api/v1/nodes/${c.workers[0]!.name}/proxy/metrics${endpoint}`;
const nodeMetrics = (endpoint: string) => c.ok(`kubectl get --raw ${nodePath(endpoint)}`);

/** The values of a metric's series that have all of these labels. */
const select = (text: string, name: string, labels: Record<string, string> = {}) =>
  text
    .split('\n')
    .filter((line) => line.split(/[{ ]/, 1)[0] === name)
    .filter((line) => Object.entries(labels).every(([key, value]) => new RegExp(`[{,]${key}="${value}"`).test(line)))
    .map((line) => Number(line.split(' ').at(-1)));

test('kube-state-metrics follows a Deployment through a bad rollout and its deletion', async () => {
  await c.ok('kubectl create deployment web --image=nginx --replicas=2');
  await c.ok('kubectl set resources deployment web --requests=cpu=150m --limits=memory=64Mi');
  await c.ok('kubectl rollout status deployment web');
  await c.ok(`kubectl patch deployment web -p '{"spec":{"template":{"spec":{"containers":[
    {"name":"nginx","image":"busybox","command":["sh","-c","exit 1"]}]}}}}'`);
  const pod = 'web-.*?';
  const text = await c.eventually(async () => {
    const text = await objectMetrics();
    expect(select(text, 'kube_pod_container_status_waiting_reason', { pod, reason: 'CrashLoopBackOff' })).toEqual([
      1, 1,
    ]);
    return text;
  });
  const replicas = (suffix: string) => select(text, `kube_deployment_${suffix}`, { deployment: 'web' });
  expect(replicas('spec_replicas')).toEqual([2]);
  expect(replicas('status_replicas_updated')).toEqual([2]);
  const { status } = await c.get<Deployment>('deployment web');
  expect(replicas('status_replicas_available')).toEqual([status?.availableReplicas ?? 0]);
  expect(replicas('status_replicas_unavailable')).toEqual([status?.unavailableReplicas]);
  expect(select(text, 'kube_pod_container_status_last_terminated_reason', { pod, reason: 'Error' })).toEqual([1, 1]);
  expect(Math.max(...select(text, 'kube_pod_container_status_restarts_total', { pod }))).toBeGreaterThan(0);
  expect(select(text, 'kube_pod_container_resource_requests', { pod, unit: 'core' })).toContain(0.15);
  expect(select(text, 'kube_pod_container_resource_limits', { pod, unit: 'byte' })).toContain(64 * 2 ** 20);
  expect(select(text, 'kube_node_status_condition', { node: c.workers[0]!.name, condition: 'Ready' })).toEqual([
    1, 0, 0,
  ]);
  expect(select(text, 'kube_pod_owner', { pod, owner_kind: 'ReplicaSet', owner_is_controller: 'true' })).toContain(1);
  expect(select(text, 'kube_node_info', { node: c.workers[0]!.name, internal_ip: c.workers[0]!.ip })).toEqual([1]);
  await c.ok('kubectl delete deployment web');
  await c.eventually(async () => !(await objectMetrics()).includes('="web'));
});

test('a failed Job is reported with its reason', async () => {
  const containers = [{ name: 'main', image: 'busybox', command: ['sh', '-c', 'exit 1'] }];
  const spec = { backoffLimit: 0, template: { spec: { restartPolicy: 'Never', containers } } };
  await c.apply({ apiVersion: 'batch/v1', kind: 'Job', metadata: { name: 'report' }, spec });
  await c.ok('kubectl wait job report --for=condition=Failed');
  await c.sleep(1000);
  const text = await objectMetrics();
  expect(select(text, 'kube_job_failed', { job_name: 'report' })).toEqual([1, 0, 0]);
  expect(select(text, 'kube_job_status_failed', { reason: 'BackoffLimitExceeded' })).toEqual([1]);
  expect(select(text, 'kube_job_complete')).toEqual([]);
});

test('CPU counters grow at the rate that kubectl top shows, and never decrease', async () => {
  const annotations = '--annotations=usage.drydock.dev/cpu=250m --annotations=usage.drydock.dev/memory=32Mi';
  await c.ok(`kubectl run busy --image=nginx ${annotations} && kubectl wait pod busy --for=condition=Ready`);
  const pod = { pod: 'busy', container: 'busy' };
  const cpu = async (endpoint: string) =>
    select(await nodeMetrics(endpoint), 'container_cpu_usage_seconds_total', pod)[0]!;
  const first = await cpu('/cadvisor');
  await c.sleep(60_000);
  expect(await c.ok('kubectl top pod busy')).toMatch(/250m +32Mi/);
  expect((await cpu('/resource')) - first).toBeCloseTo(15, 0);
  const text = await nodeMetrics('/cadvisor');
  expect(select(text, 'container_memory_working_set_bytes', pod)).toEqual([32 * 2 ** 20]);
  expect(select(text, 'container_spec_memory_limit_bytes', pod)).toEqual([0]);
  expect(text).not.toContain('throttled');
  await c.ok('kubectl annotate pod busy usage.drydock.dev/cpu=0 --overwrite');
  expect(await cpu('/cadvisor')).toBeGreaterThan(15);
  await c.ok('kubectl delete pod busy');
  const after = await nodeMetrics('/resource');
  expect(after).not.toContain('busy');
  expect(select(after, 'node_cpu_usage_seconds_total')[0]).toBeGreaterThan(15);
});

test("the kubelet's metrics need the permission nodes/proxy", async () => {
  const scrape = (endpoint: string) => c.sh(`kubectl get --raw ${nodePath(endpoint)} --as=scraper`);
  expect((await scrape('')).stderr).toContain('cannot get resource "nodes/proxy"');
  await c.ok('kubectl create clusterrole scraper --verb=get --resource=nodes/proxy');
  await c.ok('kubectl create clusterrolebinding scraper --clusterrole=scraper --user=scraper');
  expect(select((await scrape('')).stdout, 'kubelet_running_pods')[0]).toBeGreaterThan(0);
  expect((await scrape('/nonsense')).stderr).toContain('NotFound');
});

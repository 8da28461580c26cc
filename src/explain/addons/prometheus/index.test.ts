import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { configFiles } from '../../../addons/prometheus/config.ts';
import { addonStateKey } from '../../../kubernetes/api/addon-state.ts';
import type { Pod } from '../../../kubernetes/api/generated/types.ts';
import { describeCause } from '../../causes/render.ts';
import type { ClusterReader, KubeObject } from '../../cluster-reader.ts';
import { diagnose, type Fixture, fakeCluster, object as fixture, pod } from '../../testing/fake-cluster.ts';
import { annotationMistakes } from './annotations.ts';
import { diagnoses } from './index.ts';
import { downTargets } from './targets.ts';

const object = (name: string, labels = {}) => ({ metadata: { name, namespace: 'monitoring', labels } }) as KubeObject;

async function explain(logs: Record<string, string[]>, name = 'prometheus') {
  const reader = {
    list: async () => [object('other'), object('prometheus-1', { 'app.kubernetes.io/name': 'prometheus' })],
    readProxied: async (path: string) => logs[/container=([\w-]+)/.exec(path)?.[1] ?? '']?.join('\n'),
  } as unknown as ClusterReader;
  return (await diagnoses.byKind['ConfigMap']?.(reader, object(name)))?.findings?.map(describeCause)[0]?.text;
}

// The script's own lines, so that rewording one fails these tests.
const reloader = readFileSync('images/containers/config-reloader/files/bin/config-reloader', 'utf8');
const [loaded = '', rejection, kept = ''] = reloader.match(/(?<=echo ['"])[^'"$]+/g) ?? [];
const rejected = (error: string) => `${rejection}failed to reload config: ${error}`;

test('reports the latest reload only if it was rejected', async () => {
  const lines = [loaded, rejected('field x not found'), kept];
  expect(await explain({ 'config-reloader': lines })).toMatch(/: `field x not found`$/);
  expect(await explain({ 'config-reloader': lines }, 'kube-root-ca.crt')).toBeUndefined();
  expect(await explain({ 'config-reloader': [...lines, loaded] })).toBeUndefined();
  expect(await explain({})).toBeUndefined();
});

test("takes a rule's error from the server's log", async () => {
  const logs = { 'config-reloader': [rejected('one or more errors occurred')] };
  const prometheus = [String.raw`level=error msg="loading groups failed" err="a.yml: group \"x\":\n bad"`];
  expect(await explain({ ...logs, prometheus })).toMatch(/`a.yml: group "x": {2}bad`$/);
  expect(await explain(logs)).toMatch(/`one or more errors occurred`$/);
});

const enabled = fixture(
  'ConfigMap',
  addonStateKey.name,
  { data: { prometheus: JSON.stringify({ state: 'enabled', generation: 1 }) } },
  addonStateKey,
);
const inMonitoring = { namespace: 'monitoring' };

test.each([
  [{ 'prometheus.io/scrap': 'true' }, /^warning.*Rename it to `prometheus.io\/scrape`/],
  [{ 'promethues.io/port': '80' }, /^warning.*Rename it to `prometheus.io\/port`/],
  [{ 'prometheus/scrape': 'true' }, /^warning.*Rename it to `prometheus.io\/scrape`/],
  [{ 'prometheus.io/scrape': 'True' }, /^warning.*exactly "true"/],
  [{ 'prometheus.io/scrape': 'false', 'prometheus.io/probe': 'true', 'prometheus.io/param_path': 'x' }, /^ok/],
  [{ prometheus_io_scrape: 'true', 'example.io/port': '80' }, /^ok/],
])('a pod with the annotations %j', async (annotations, expected) => {
  expect(await diagnose([pod('web', { metadata: { annotations } }), enabled])).toMatch(expected);
});

test('an annotation on a workload counts only in its pod template', async () => {
  const annotations = { 'prometheus.io/scrape': 'true' };
  const mistakes = (metadata: object) =>
    annotationMistakes(fixture('Deployment', 'web', { spec: { template: { metadata } } }, { annotations }));
  expect(mistakes({})).toMatchObject([{ type: 'prometheusAnnotationOnWorkload', kind: 'Deployment' }]);
  expect(mistakes({ annotations })).toEqual([]);
});

test.each([
  ['shop.rules', configFiles['prometheus.yml'], true],
  ['shop.rules.yaml', configFiles['prometheus.yml'], false],
  ['shop.rules', 'rule_files: [/etc/prometheus/*.rules]', false],
  ['rules.yml', 'global: {}', true],
  ['shop.rules', 'rule_files: [', false],
])('rules in the key %s (%#)', async (key, config, isIgnored) => {
  const data = { 'prometheus.yml': config, [key]: 'groups: []' };
  const text = await diagnose([fixture('ConfigMap', 'prometheus', { data }, inMonitoring), enabled]);
  expect(text.includes(`ignores the rules in the key \`${key}\``)).toBe(isIgnored);
});

test.each([
  ['server returned HTTP status 404 Not Found', 'web', /404 Not Found.*`prometheus.io\/path` is not set/],
  ['Get "http://x": dial tcp: connect: connection refused', 'web', /`prometheus.io\/port` is `81`/],
  ['connection refused', 'replaced', /^$/],
])('a target that is down with %s, of the pod %s', async (lastError, uid, expected) => {
  const discoveredLabels = {
    __meta_kubernetes_pod_uid: uid,
    __meta_kubernetes_pod_annotation_prometheus_io_port: '81',
  };
  const activeTargets = [{ discoveredLabels, scrapePool: 'kubernetes-pods', health: 'down', lastError }];
  const reader = { ...fakeCluster([]), readProxied: async () => JSON.stringify({ data: { activeTargets } }) };
  const [found] = await downTargets(reader, pod('prometheus') as Pod, pod('web'));
  expect(found ? describeCause(found).text : '').toMatch(expected);
});

function server(image: string, evidence: object): Fixture[] {
  const managedFields = [{ manager: 'kubectl', time: new Date(60_000).toISOString(), fieldsV1: { 'f:data': {} } }];
  return [
    pod('server', {
      container: { image, volumeMounts: [{ name: 'config', mountPath: '/etc/prometheus' }] },
      spec: { volumes: [{ name: 'config', configMap: { name: 'config' } }] },
      ...evidence,
    }),
    fixture('ConfigMap', 'config', { data: { 'prometheus.yml': '' } }, { managedFields }),
  ];
}

test('an unknown field is not a missing file, and a later reload clears the error', async () => {
  const log = 'level=error err="parsing YAML file /etc/prometheus/prometheus.yml: field x not found in type Config"';
  const broken = await diagnose(server('app', { log }));
  expect(broken).toMatch(/^warning.*field x not found/);
  expect(broken).not.toContain('not in that volume');
  const fixed = `${log}\nlevel=info msg="Completed loading of configuration file"`;
  expect(await diagnose(server('app', { log: fixed }))).toMatch(/^ok/);
});

test('the reloader needs no restart, and Prometheus may have dialled a pod that is gone', async () => {
  expect(await diagnose(server('app', {}))).toContain('until it restarts');
  expect(await diagnose(server('drydock.dev/prometheus/config-reloader:1', {}))).not.toContain('until it restarts');
  const connections = [{ address: '10.244.2.5', port: 8080, ageMs: 1000 }];
  expect(await diagnose(server('app', { connections }))).toContain('IP addresses change');
  expect(await diagnose(server('prom/prometheus:v2.53.3', { connections }))).not.toContain('10.244.2.5');
});

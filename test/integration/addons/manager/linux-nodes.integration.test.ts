import { afterAll, beforeAll, expect, test } from 'vitest';
import { type AddonCluster, startAddonCluster } from '../../support/index.ts';

let c: AddonCluster;
beforeAll(async () => {
  c = await startAddonCluster({ addons: [] });
});
afterAll(() => c.stop());

test('a cluster of hollow nodes refuses an add-on that needs Linux, and changes nothing', async () => {
  expect((await c.sh('addons enable gateway-api prometheus')).stderr).toContain('prometheus needs a Linux node');
  expect(await c.ok('addons list')).toMatch(/gateway-api +\S+ +Disabled.*prometheus +\S+ +Disabled/s);
  expect((await c.sh('addons open prometheus')).stderr).toContain('addons enable prometheus');
  expect((await c.sh('addons open coredns')).stderr).toContain('no web interface');
});

test('its pods avoid hollow nodes', async () => {
  // This node satisfies the add-on manager, but has no label for its architecture.
  const status = { nodeInfo: { containerRuntimeVersion: 'crun://1.8.1' } };
  await c.apply({ apiVersion: 'v1', kind: 'Node', metadata: { name: 'linux' } });
  await c.ok(`kubectl patch node linux --subresource=status -p '${JSON.stringify({ status })}'`);
  await c.ok('addons enable prometheus --timeout=0');
  await c.eventually(async () => {
    const reasons = await c.ok('kubectl get pods -n monitoring -o jsonpath={..conditions[*].message}');
    expect(reasons.match(/3 node\(s\) didn't match Pod's node affinity/g)).toHaveLength(2);
  }, 30_000);
});

test('disabling keeps its PVC and their namespace, until it is repeated with --delete-resources', async () => {
  await c.ok('addons disable prometheus');
  expect(await c.ok('kubectl get deployments,pvc -n monitoring -o name')).toBe('persistentvolumeclaim/prometheus\n');
  await c.ok('addons disable prometheus --delete-resources');
  expect((await c.sh('kubectl get namespace monitoring')).stderr).toContain('NotFound');
});

test("it neither adopts nor deletes the user's own Prometheus", async () => {
  await c.ok('kubectl create namespace monitoring');
  await c.ok('kubectl create deployment prometheus -n monitoring --image=prom/prometheus');
  expect((await c.sh('addons enable prometheus')).stderr).toContain('belongs to another installation');
  await c.ok('addons disable prometheus --delete-resources');
  expect(await c.ok('kubectl get deployments,services,pvc -n monitoring -o name')).toBe('deployment.apps/prometheus\n');
});

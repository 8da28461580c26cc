// When ingress-nginx starts and stops by itself. The tests build on each other.

import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { type AddonCluster, startAddonCluster } from '../../support/index.ts';

vi.setConfig({ testTimeout: 240_000, hookTimeout: 240_000 });

let c: AddonCluster;
beforeAll(async () => {
  c = await startAddonCluster({ addons: [], workers: 1 });
  c.cluster.plan.addons = true;
  await restart();
});
afterAll(() => c.stop());

async function restart() {
  c.cluster.faults.kill('kube-controller-manager-1');
  c.cluster.faults.start('kube-controller-manager-1');
  await c.sleep(30_000);
}

/** The UIDs of the controller's Deployment and Service after this time. */
async function controllerAfter(seconds: number): Promise<string> {
  await c.sleep(seconds * 1000);
  return c.ok("kubectl get deploy,svc -n ingress-nginx -o jsonpath='{.items[*].metadata.uid}'");
}

const create = 'kubectl create ingress web --class=nginx --rule=/=web:80';

test("Ingresses of another class, or of the user's default class, do not start it", async () => {
  await c.apply({
    apiVersion: 'networking.k8s.io/v1',
    kind: 'IngressClass',
    metadata: { name: 'traefik', annotations: { 'ingressclass.kubernetes.io/is-default-class': 'true' } },
    spec: { controller: 'traefik.io/ingress-controller' },
  });
  await c.ok(`kubectl create ingress a --rule=/=web:80 && kubectl create ingress b --class=unknown --rule=/=web:80 &&
    kubectl create ingress c --annotation=kubernetes.io/ingress.class=traefik --rule=/=web:80`);
  expect(await controllerAfter(5)).toBe('');
});

test('it survives a delete and apply, and stops after its last Ingress, also across a restart', async () => {
  await c.ok(create);
  const started = await controllerAfter(5);
  expect(started).not.toBe('');
  await c.ok(`kubectl delete ingress web && sleep 40 && ${create}`);
  expect(await controllerAfter(90)).toBe(started);
  await restart();
  expect(await controllerAfter(90)).toBe(started);
  await c.ok('kubectl delete ingress web');
  await restart();
  expect(await controllerAfter(70)).toBe('');
  expect(await c.ok('addons list')).toMatch(/ingress-nginx +\S+ +OnDemand/);
});

test('a change of class starts it, and a deleted class does not return as the newest default', async () => {
  await c.ok(`kubectl patch ingress b -p '{"spec":{"ingressClassName":"nginx"}}'`);
  expect(await controllerAfter(5)).not.toBe('');
  await c.ok('kubectl get ingressclass nginx -o yaml >class.yaml && kubectl delete ingressclass nginx');
  expect(await controllerAfter(70)).toBe('');
  expect(await c.ok('kubectl get ingressclass -o name')).toBe('ingressclass.networking.k8s.io/traefik\n');
  await c.ok('kubectl create -f class.yaml');
});

test('it stays if the user has edited it, or enabled it', async () => {
  const started = await controllerAfter(5);
  expect(started).not.toBe('');
  await c.ok('kubectl set env deploy/ingress-nginx-controller -n ingress-nginx TZ=UTC && kubectl delete ingress b');
  expect(await controllerAfter(70)).toBe(started);

  await c.ok('addons disable ingress-nginx && addons enable ingress-nginx');
  await c.ok(`${create} && sleep 5 && kubectl delete ingress web`);
  expect(await controllerAfter(70)).not.toBe('');
});

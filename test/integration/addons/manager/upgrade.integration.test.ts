// Upgrades of saved clusters. The fixture holds the objects as releases without an add-on manager created them: CoreDNS
// from the first release, and ingress-nginx from the last of them.

import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { coreDns } from '../../../../src/addons/coredns/addon.ts';
import type { Deployment } from '../../../../src/kubernetes/api/generated/types.ts';
import { type AddonCluster, startAddonCluster } from '../../support/index.ts';

vi.setConfig({ testTimeout: 240_000, hookTimeout: 240_000 });

let c: AddonCluster;
beforeAll(async () => {
  c = await startAddonCluster({ addons: [], workers: 1 });
});
afterAll(() => c.stop());

const leaseExpiryMs = 18_000;

/** Restarts the add-on manager, with the page's default add-ons. */
async function restart() {
  c.cluster.plan.addons = true;
  c.cluster.faults.kill('kube-controller-manager-1');
  c.cluster.faults.start('kube-controller-manager-1');
  await c.sleep(leaseExpiryMs + 8000);
}

const dns = async () => (await c.get<Deployment>('deploy coredns -n kube-system')).spec;
const ingressObjects = () => c.ok('kubectl get deploy,svc -n ingress-nginx -o name');

test('objects of earlier releases are adopted, with their edits and deletions', async () => {
  await c.ok(
    'kubectl create --field-manager=addon-manager -f -',
    readFileSync('test/fixtures/unmanaged-addons.yaml', 'utf8'),
  );
  await c.ok(`kubectl scale deploy coredns -n kube-system --replicas=1 &&
    kubectl patch cm coredns -n kube-system -p '{"data":{"Corefile":"edited"}}' &&
    kubectl delete svc -n ingress-nginx --all`);
  await restart();
  expect(await dns()).toMatchObject({ replicas: 1 });
  const ingress = await c.get<Deployment>('deploy ingress-nginx-controller -n ingress-nginx');
  expect(ingress.spec.template.spec?.nodeSelector).toEqual({ 'kubernetes.io/os': 'linux' });
  expect(await c.get('cm coredns -n kube-system')).toMatchObject({ data: { Corefile: 'edited' } });
  expect(await ingressObjects()).toBe('deployment.apps/ingress-nginx-controller\n');
  expect(await c.ok('addons list')).toMatch(/coredns +\S+ +Ready.*ingress-nginx +\S+ +NotReady/s);
  // The fixture's role lacks this, and the controller does not start without it.
  const controller = 'system:serviceaccount:ingress-nginx:ingress-nginx';
  expect((await c.sh(`kubectl auth can-i watch configmaps --as=${controller}`)).stdout).toBe('yes\n');
});

test('a new release changes only what the learner has not', async () => {
  await c.ok('kubectl set env deploy/coredns -n kube-system A=1 && kubectl delete svc kube-dns -n kube-system');
  const current = JSON.stringify(await coreDns.manifests(c.cluster.config.networking));
  const next = current
    .replace('v1.12.1', 'latest')
    .replace('"replicas":2', '"replicas":3')
    .replace('ttl 30', 'ttl 5')
    .replace('"CoreDNS"', '"DNS"');
  const added = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'added', namespace: 'kube-system' } };
  const release = vi.spyOn(coreDns, 'manifests').mockResolvedValue([...JSON.parse(next), added]);
  await restart();
  const containers = [{ image: 'registry.k8s.io/coredns/coredns:latest', env: [{ name: 'A' }] }];
  expect(await dns()).toMatchObject({ replicas: 1, template: { spec: { containers } } });
  expect(await c.get('cm coredns -n kube-system')).toMatchObject({ data: { Corefile: 'edited' } });
  expect((await c.sh('kubectl get svc kube-dns -n kube-system')).stderr).toContain('NotFound');
  await c.get('cm added -n kube-system');

  release.mockRestore();
  await restart();
  expect((await c.sh('kubectl get cm added -n kube-system')).stderr).toContain('NotFound');
});

test('an upgrade lets pods run on Docker nodes, and keeps the labels that the learner selects', async () => {
  const earlier = JSON.stringify(await coreDns.manifests(c.cluster.config.networking)).replace(
    '"kubernetes.io/os":"linux"',
    '"kubernetes.io/arch":"386"',
  );
  const release = vi.spyOn(coreDns, 'manifests').mockResolvedValue(JSON.parse(earlier));
  await restart();
  // The fixture's Deployment has no selector at all.
  const patch = { spec: { template: { spec: { nodeSelector: { 'kubernetes.io/arch': '386', disk: 'ssd' } } } } };
  await c.ok(`kubectl patch deploy coredns -n kube-system -p '${JSON.stringify(patch)}'`);

  release.mockRestore();
  await restart();
  expect((await dns()).template.spec?.nodeSelector).toEqual({ 'kubernetes.io/os': 'linux', disk: 'ssd' });
});

test('ingress-nginx starts with the first Ingress, unless it was disabled', async () => {
  const createIngress = 'kubectl create ingress web --rule=/=web:80';
  await c.ok(`minikube addons disable ingress && ${createIngress}`);
  await restart();
  expect(await ingressObjects()).toBe('');

  // An unreadable state counts as none, as in a new cluster.
  await c.ok(
    `kubectl delete ingress web && kubectl patch cm drydock-addons -n kube-system -p '{"data":{"ingress-nginx":"{"}}'`,
  );
  await restart();
  expect(await c.ok('kubectl get ingressclass nginx && addons list')).toMatch(/ingress-nginx +\S+ +OnDemand/);
  expect(await ingressObjects()).toBe('');
  await c.ok(createIngress);
  await c.eventually(async () => expect(await ingressObjects()).toMatch(/deployment.*service/s));
});

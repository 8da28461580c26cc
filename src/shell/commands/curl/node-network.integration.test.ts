// The terminal's traffic on Linux nodes, with and without an API server.

import { afterAll, beforeAll, expect, test } from 'vitest';
import { type AddonCluster, startAddonCluster } from '../../../../test/integration/support/index.ts';
import { skipIf } from '../../../base/lib/testing/skip.ts';
import { noImage } from '../../../nodes/machine/testing/image.ts';

skipIf(noImage).describe('curl', { timeout: 300_000 }, () => {
  let c: AddonCluster;
  const curl = "curl -s -m 60 -o /dev/null -w '%{http_code}'";

  beforeAll(async () => {
    c = await startAddonCluster({ addons: [], nodes: 'linux' });
    await c.ok(`kubectl run web --image=nginx -l app=web && kubectl wait pod/web --for=condition=Ready --timeout=200s
      kubectl create service loadbalancer web --tcp=80:80 && kubectl create service clusterip empty --tcp=80:80
      kubectl wait service/web --for=jsonpath='{.status.loadBalancer.ingress}'
      field() { kubectl get "$1" -o jsonpath="{$2}"; }
      balancer=$(field svc/web '.status.loadBalancer.ingress[0].ip') port=$(field svc/web '.spec.ports[0].nodePort')
      service=$(field svc/web .spec.clusterIP) pod=$(field pod/web .status.podIP) host=$(field pod/web .status.hostIP)`);
    await c.eventually(async () => (await c.sh(`${curl} $pod`)).code === 0);
  }, 400_000);
  afterAll(() => c?.stop());

  test('a Service without endpoints refuses the connection, and --write-out is still printed', async () => {
    expect(await c.sh(`${curl} $(field svc/empty .spec.clusterIP)`)).toMatchObject({ code: 7, stdout: '000' });
  });

  test("on a node, it reads the node's /etc/hosts", async () => {
    await c.ok('ssh node-1 "echo $host Shop.test other.test >> /etc/hosts"');
    expect(await c.ok(`ssh node-1 "${curl} shop.test:$port"`)).toBe('200');
    expect(await c.sh(`ssh node-2 "${curl} shop.test:$port"`)).toMatchObject({ code: 6 });
  });

  test('an unsupported option is named', async () => {
    const { hints, code } = await c.sh(
      'curl -sN --retry 2 --http3 $pod && wget -q --mirror -P site $pod && test -s site/index.html',
    );
    expect([code, ...hints.map((hint) => /--\w+/.exec(hint)?.[0])]).toEqual([0, '--retry', '--http3', '--mirror']);
  });

  test('a forwarded port is open at node addresses only with --address', async () => {
    await c.ok('kubectl port-forward web 7310:80 & kubectl port-forward --address 0.0.0.0 web 7311:80 &');
    await c.eventually(async () => (await c.sh(`${curl} localhost:7310; ${curl} node-1:7311`)).stdout === '200200');
    expect(await c.ok(`ssh node-1 "${curl} node-1:7311"`)).toBe('200');
    expect(await c.sh(`${curl} node-1:7310`)).toMatchObject({ code: 7 });
    await c.ok('kill %1 %2');
  });

  test("a host without a TLS Secret gets the ingress controller's default certificate", async () => {
    await c.ok(`addons enable ingress-nginx && kubectl create ingress web --class=nginx --rule='web.test/*=web:80'
      kubectl wait ingress/web --for=jsonpath='{.status.loadBalancer.ingress}' --timeout=200s`);
    await c.eventually(async () => (await c.sh(`${curl} web.test`)).stdout === '200');
    expect(await c.sh(`${curl} -kv https://web.test`)).toMatchObject({
      stdout: '200',
      stderr: expect.stringContaining('subject: O=Acme Co; CN=Kubernetes Ingress Controller Fake Certificate'),
    });
    const onLocalhost = `${curl} -k -H 'Host: web.test' https://localhost`;
    expect(await c.ok(`${onLocalhost}; ssh node-1 "${onLocalhost}"; ${curl} -k https://localhost`)).toBe('200200404');
    expect(await c.sh(`${curl} -S https://web.test`)).toMatchObject({
      code: 60,
      stderr: expect.stringContaining('self-signed default'),
    });
    expect((await c.sh('why https://web.test')).stdout).toMatch(/No Ingress has a\s+certificate/);
  });

  test('workloads respond while the API server is down', async () => {
    const targets = '$balancer $service $pod $host:$port node-2:$port localhost:$port';
    const all = `for url in ${targets}; do ${curl} $url; ssh node-1 "${curl} $url"; done`;
    await c.ok('kubectl expose pod web --name=late --port=80 && late=$(field svc/late .spec.clusterIP)');
    await c.eventually(async () => (await c.sh('ssh node-1 busybox wget -qT2 -O- $late')).code === 0);
    c.cluster.faults.kill('kube-apiserver-1');
    expect((await c.sh('kubectl get pods')).code).toBe(1);
    expect(await c.ok(all)).toBe('200'.repeat(12));
    expect(await c.ok(`${curl} $late`), 'a Service that curl never listed').toBe('200');
    expect(await c.ok('hey -n 4 -c 1 http://$balancer')).toContain('[200]\t4 responses');
  });
});

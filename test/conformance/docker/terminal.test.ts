// The terminal's curl and `why URL` in a cluster that has only Docker nodes.

import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { skipIf } from '../../../src/base/lib/testing/skip.ts';
import { connectNode } from '../../../src/cluster/node-client.ts';
import { noEngine } from '../../../src/nodes/docker/testing/engine.ts';
import { routeTo } from '../../../src/shell/commands/curl/routing.ts';
import { type DockerCluster, eventually, startDockerCluster, webPod } from './cluster.ts';

skipIf(noEngine).describe('the terminal on Docker nodes', { timeout: 240_000 }, () => {
  let c: DockerCluster;
  const why = async (url: string) => (await c.sh(`why ${url}`)).stdout.replace(/\s+/g, ' ');
  const curlAll = () =>
    c.ok(
      'for url in $balancer:81 $service:81 $pod node-2:30080 $host:30080 localhost:30080; do curl -sm 20 $url; done',
    );

  beforeAll(async () => {
    c = await startDockerCluster(['--publish=8081:81']);
    await c.ok('kubectl apply -f -', webPod('a', 'node-1'));
    await c.ok(`kubectl create service loadbalancer web --tcp=81:80
      kubectl patch service web -p '{"spec":{"ports":[{"port":81,"nodePort":30080}]}}'
      kubectl create service clusterip empty --tcp=80:80
      kubectl wait pod/a --for=condition=Ready --timeout=200s
      kubectl wait service/web --for=jsonpath='{.status.loadBalancer.ingress}'
      field() { kubectl get "$1" -o jsonpath="{$2}"; }
      balancer=$(field svc/web '.status.loadBalancer.ingress[0].ip') service=$(field svc/web .spec.clusterIP)
      pod=$(field pod/a .status.podIP) host=$(field pod/a .status.hostIP)`);
    for (const port of [8081, 30080]) await vi.waitUntil(() => c.getFromComputer(port), { timeout: 90_000 });
  }, 400_000);
  afterAll(() => c?.stop(), 120_000);

  test('curl and wget reach pods, Services, node ports, load balancers and published ports', async () => {
    expect(await curlAll()).toBe('a\na\na\na\na\na');
    expect(await c.ok('wget -qO- localhost:8081')).toBe('a');
    expect(await c.sh('curl $(field svc/empty .spec.clusterIP)')).toMatchObject({ code: 7 });
    expect(await c.sh('curl localhost:8082')).toMatchObject({ code: 7 });
  });

  test('why explains published ports', async () => {
    const balancer = await why('http://localhost:8081');
    expect(balancer).toMatch(
      /localhost:8081 is forwarded to \S+:81, which leads to the external address of the Service/,
    );
    expect(balancer).toContain('succeeded with status 200');
    expect(await why('http://localhost:30080')).toContain('It leads to node port 30080 of the Service default/web.');
    expect(await why('http://localhost:81')).toContain('localhost:8081 is a port that Docker publishes');
  });

  test("why reads a pod's sockets and the errors of a container that exits", async () => {
    await c.ok(`kubectl expose pod a --name=wrong --port=8080
      kubectl run crash --image=busybox --image-pull-policy=Never --restart=Never --env=CONF=/etc/app.conf -- \\
        sh -c 'cat $CONF'
      kubectl wait pod/crash --for=jsonpath='{.status.phase}'=Failed --timeout=100s`);
    await eventually(() => why('svc/wrong')).toContain('listens on TCP 80, not on TCP 8080');
    const crash = await why('pod/crash');
    expect(crash).toContain("| cat: can't open '/etc/app.conf'");
    expect(crash).toContain('env[CONF]: /etc/app.conf');
    expect((await c.sh('why pod/a')).stdout).toMatch(/^Pod a: no problem found/);
  });

  test('why reports a port that could not be published', async () => {
    const port = '9000/tcp';
    const body = {
      Image: 'busybox',
      Cmd: ['sleep', '3600'],
      ExposedPorts: { [port]: {} },
      HostConfig: { PortBindings: { [port]: [{ HostIp: '127.0.0.1', HostPort: '9000' }] } },
    };
    const { Id } = await c.engine.docker.json<{ Id: string }>('POST', '/containers/create', { body });
    await c.engine.docker.json('POST', `/containers/${Id}/start`);
    await c.ok('kubectl create service loadbalancer taken --tcp=9000:80');
    await eventually(() => why('http://localhost:9000')).toContain('127.0.0.1:9000 is already in use');
  });

  test("a node's console offers connections, but none of the computer's files and programs", async () => {
    const node = connectNode(c.cluster, 'node-1');
    for (const path of ['/os/run', '/os/readFile', '/runtime/listContainers', '/exec', '/files/read'])
      expect((await node.fetch(path, { method: 'POST', body: '[]' })).status, path).toBe(403);
    expect((await c.sh('ssh node-1 true')).stderr).toContain('Use a terminal on the Docker host.');
  });

  test("workloads respond while the API server is down, but the user's own network is not dialled", async () => {
    c.cluster.faults.kill('kube-apiserver-1');
    expect(await curlAll()).toBe('a\na\na\na\na\na');
    const url = new URL('http://192.168.1.1/');
    expect(await routeTo(url, url.host, c.io)).toHaveProperty('problem');
  });
});

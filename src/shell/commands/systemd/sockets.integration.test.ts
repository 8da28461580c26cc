// ss and netstat on Linux nodes show the ports of the components that run outside the guest.

import { afterAll, beforeAll, expect, test } from 'vitest';
import { type AddonCluster, startAddonCluster } from '../../../../test/integration/support/index.ts';
import { skipIf } from '../../../base/lib/testing/skip.ts';
import { noImage } from '../../../nodes/machine/testing/image.ts';

skipIf(noImage).describe("a node's sockets", { timeout: 120_000 }, () => {
  let cluster: AddonCluster;
  const onNode = async (script: string) => (await cluster.sh('ssh node-1 bash -s 2>&1', `${script}\n`)).stdout;

  beforeAll(async () => {
    cluster = await startAddonCluster({ addons: [], workers: 1, nodes: 'linux' });
  }, 400_000);
  afterAll(() => cluster?.stop());

  test("the kubelet's ports are listed with its PID", async () => {
    const pid = (await onNode('pgrep kubelet')).trim();
    const owner = `users:\\(\\("kubelet",pid=${pid},fd=\\d+\\)\\)`;
    const listed = await onNode('sudo ss -tlnp | grep kubelet');
    expect(listed).toMatch(new RegExp(`^LISTEN .* 0.0.0.0:10250 .* ${owner}`, 'm'));
    expect(listed).toMatch(new RegExp(`^LISTEN .* 127.0.0.1:10248 .* ${owner}`, 'm'));
    expect(await onNode('netstat -tlnp | grep 10250')).toContain(`${pid}/kubelet`);
    expect(await onNode("ss -Htln 'sport = :10250' | wc -l")).toBe('1\n');
    expect(await onNode('busybox wget -qO- 127.0.0.1:10248/healthz')).toBe('ok');
  });

  test('port 10250 serves the metrics to a token that may read them', async () => {
    await cluster.ok(`kubectl create serviceaccount scraper &&
      kubectl create clusterrole scraper --verb=get --resource=nodes/metrics &&
      kubectl create clusterrolebinding scraper --clusterrole=scraper --serviceaccount=default:scraper &&
      kubectl run idle --image=busybox -- sleep 9999 && kubectl wait pod/idle --for=condition=Ready --timeout=100s`);
    const token = (await cluster.ok('kubectl create token scraper')).trim();
    const url = `https://${cluster.workers[0]?.ip}:10250`;
    expect(await onNode(`curl -sk ${url}/metrics`)).toBe('Unauthorized');
    const get = (path: string) => onNode(`curl -sk -H 'Authorization: Bearer ${token}' ${url}${path}`);
    expect(await get('/pods')).toMatch(/^Forbidden/);
    const metrics = await get('/metrics/cadvisor');
    expect(metrics).toMatch(/^container_network_receive_bytes_total{.*interface="eth0".*pod="idle"} \d+$/m);
    expect(metrics).toMatch(/^container_memory_rss{.*pod="idle"} [1-9]/m);
  });

  test('they close and open with the kubelet', async () => {
    await onNode('systemctl stop kubelet');
    await expect.poll(() => onNode('ss -tln')).not.toContain('10250');
    await onNode('systemctl start kubelet; systemctl restart kubelet');
    await expect.poll(() => onNode('ss -tlnp')).toMatch(/:10250 .*"kubelet"/);
  });

  test('the address in cluster-info serves it to an anonymous client, on a node and in the terminal', async () => {
    const path = '/api/v1/namespaces/kube-public/configmaps/cluster-info';
    await cluster.eventually(async () => (await cluster.sh(`kubectl get --raw ${path}`)).code === 0, 60_000);
    const request = `curl -fsk https://172.18.0.1:6443${path}`;
    expect(await cluster.ok(request)).toContain('server: https://172.18.0.1:6443');
    expect(await onNode(request)).toContain('server: https://172.18.0.1:6443');
  });

  test('an error of ss keeps its message and exit code', async () => {
    expect(await onNode('ss -p --nonsense > /dev/null; echo $?')).toMatch(/unrecognized option.*\n255\n$/s);
  });
});

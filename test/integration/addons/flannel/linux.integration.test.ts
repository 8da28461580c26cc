// The overlay on real kernels: node-1 has the pod `client` and node-2 `near`, in one rack; node-3 has `far`, in
// another.

import { afterAll, beforeAll, expect, test } from 'vitest';
import { releaseOnly, skipIf } from '../../../../src/base/lib/testing/skip.ts';
import { racksConfig } from '../../../../src/cluster/config/config.ts';
import { noImage } from '../../../../src/nodes/machine/testing/image.ts';
import { why } from '../../support/diagnoses.ts';
import { type AddonCluster, startAddonCluster } from '../../support/index.ts';
import { flannelLog, reboot, reconfigure, rolledOut, runDaemonOnlyOn, runOn, setNetConf } from './support.ts';

skipIf(noImage).describe('flannel', { timeout: 600_000 }, () => {
  let c: AddonCluster;
  const serve = (node: string, name: string) =>
    c.ok(
      `${runOn(node, name, 'busybox', { terminationGracePeriodSeconds: 0 })} -- sh -c 'mkdir /www; hostname > /www/small; seq 5000 > /www/large; exec httpd -f -h /www'`,
    );
  const podsReady = () => c.ok('kubectl wait --for=condition=Ready pods --all --timeout=4m');
  const ipOf = (pod: string) => c.ok(`kubectl get pod ${pod} -o jsonpath={.status.podIP}`);
  const onNode = (node: string, script: string) => c.ok(`ssh ${node} '${script}'`);
  const wget = (url: string, seconds = 10) =>
    c.sh(`kubectl exec client -- timeout ${seconds} sh -c 'wget -qO- ${url} | tail -n 1'`);
  const expectResponse = (url: string, line: string) =>
    c.eventually(async () => expect(await wget(url)).toMatchObject({ stdout: `${line}\n` }));
  const expectReachable = async (pod: string) => expectResponse(`${await ipOf(pod)}/small`, pod);
  const expectUnreachable = (pod: string, path = 'small') =>
    c.eventually(async () => expect((await wget(`-T 1 ${await ipOf(pod)}/${path}`)).stderr).toMatch(/^wget: /));

  beforeAll(async () => {
    c = await startAddonCluster({ addons: [], nodes: 'linux', config: racksConfig() });
    await Promise.all([serve('node-1', 'client'), serve('node-2', 'near'), serve('node-3', 'far')]);
    await c.ok('kubectl create service nodeport far --tcp=80 --node-port=30080 && kubectl label pod far app=far');
    await podsReady();
  }, 600_000);
  afterAll(() => c?.stop());

  test("programs the kernel's VXLAN, and gives pods its MTU", async () => {
    await expectReachable('far');
    const mac = /"VtepMAC\\":\\"([\da-f:]+)/.exec(await c.ok('kubectl get node node-3 -o json'))?.[1];
    const state = await onNode(
      'node-1',
      'ip -d link show flannel.1; ip route; ip neigh; bridge fdb show dev flannel.1; cat /run/flannel/subnet.env',
    );
    expect(state).toMatch(/flannel.1: .* mtu 1450 .*vxlan id 1 local 172.18.1.2 dev eth0 .* dstport 8472 nolearning/s);
    expect(state).toContain('10.244.3.0/24 via 10.244.3.0 dev flannel.1 onlink');
    expect(state).toContain(`10.244.3.0 dev flannel.1 lladdr ${mac} PERMANENT`);
    expect(state).toContain(`${mac} dst 172.18.2.2 self permanent`);
    expect(state).toContain('FLANNEL_SUBNET=10.244.1.1/24\nFLANNEL_MTU=1450\n');
    expect(await c.ok('kubectl exec client -- cat /sys/class/net/eth0/mtu')).toBe('1450\n');
  });

  test.each([
    ['iptables', 'iptables-save | grep -q KUBE-SVC'],
    ['userspace', 'nft list ruleset | grep -q 30080.redirect'],
    ['nftables', 'nft list map ip kube-proxy service-nodeports | grep -q 30080'],
  ])('carries DNS, Services and node ports in %s mode', async (mode, isProgrammed) => {
    await c.ok(
      `kubectl get configmap kube-proxy -n kube-system -o yaml | sed 's/mode: .*/mode: ${mode}/' | kubectl replace -f -`,
    );
    for (const node of ['node-1', 'node-2']) await c.eventually(() => onNode(node, isProgrammed));
    await expectResponse('far/large', '5000');
    await expectResponse('172.18.1.3:30080/small', 'far');
    await c.eventually(async () =>
      expect(await c.request('172.18.1.2', 30080, { path: '/small', node: 'node-3' })).toMatchObject({ body: 'far\n' }),
    );
  });

  test("keeps a pod's address, so that NetworkPolicies can select it", async () => {
    const policy = (run: string) => ({
      apiVersion: 'networking.k8s.io/v1',
      kind: 'NetworkPolicy',
      metadata: { name: 'far' },
      spec: {
        podSelector: { matchLabels: { run: 'far' } },
        ingress: [{ from: [{ podSelector: { matchLabels: { run } } }] }],
      },
    });
    await c.apply(policy('near'));
    await expectUnreachable('far');
    await c.apply(policy('client'));
    await expectReachable('far');
    await c.ok('kubectl delete networkpolicy far');
  });

  test('a router that blocks UDP 8472 separates the pods of two racks, but not their nodes', async () => {
    c.cluster.faults.setRouter({ blockedUdpPorts: [8472] });
    await expectUnreachable('far');
    await expectReachable('near');
    await c.eventually(() => onNode('node-1', 'ping -c 1 172.18.2.2'));
    c.cluster.faults.setRouter({});
  });

  test('large responses hang on an underlay with a small MTU, until Backend.MTU matches it', async () => {
    c.cluster.faults.setRouter({ mtu: 1400 });
    await expectUnreachable('far', 'large');
    await expectReachable('far');
    const next = async () => JSON.parse(await c.ok('why service/far -o json')).next;
    expect((await next()).advice).toContain('Backend.MTU to 1400');
    await setNetConf(c, { Backend: { Type: 'vxlan', MTU: 1400 } });
    await c.ok((await next()).command);
    await expectResponse(`${await ipOf('far')}/large`, '5000');
    await rolledOut(c);
    c.cluster.faults.setRouter({});
  });

  test('a broken configuration leaves the routes as they are', async () => {
    await reconfigure(c, { Backend: { Type: 'vxlna' } });
    await c.eventually(async () => expect(await flannelLog(c)).toContain('Backend.Type: invalid value "vxlna"'));
    await expectReachable('far');
    await expectReachable('near');
  });

  test('host-gw works only within a rack, and vxlan takes over again', async () => {
    await reconfigure(c, { Backend: { Type: 'host-gw' } });
    await rolledOut(c);
    await c.eventually(async () =>
      expect(await flannelLog(c, 'node-1')).toContain('to 10.244.3.0/24 via 172.18.2.2: Nexthop has invalid gateway'),
    );
    expect((await why(c, 'node/node-1'))?.sentence).toContain('must be in the same subnet');
    await expectReachable('near');
    await expectUnreachable('far');
    expect(await onNode('node-1', 'ip link; ip route')).not.toContain('flannel');

    await reconfigure(c, { Backend: { Type: 'vxlan', VNI: 7, Port: 4789, DirectRouting: true } });
    await rolledOut(c);
    await expectResponse(`${await ipOf('far')}/large`, '5000');
    expect(await onNode('node-1', 'ip -d link show flannel.7; ip route')).toMatch(
      /dstport 4789 .*10.244.2.0\/24 via 172.18.1.3 dev eth0.*10.244.3.0\/24 via 10.244.3.0 dev flannel.7/s,
    );
  });

  skipIf(releaseOnly).test('survives a reboot', async () => {
    await reboot(c, 'node-3');
    await expectResponse('far/small', 'far');
  });

  skipIf(releaseOnly).test('without the daemon, traffic continues but a new node is unreachable', async () => {
    c.cluster.faults.kill('node-3');
    await c.ok('kubectl delete pod far --force && kubectl delete node node-3');
    await c.eventually(async () => expect(await onNode('node-1', 'ip route')).not.toContain('10.244.3.0'));
    await runDaemonOnlyOn(c, 'node-3');
    c.cluster.faults.start('node-3');
    await c.eventually(() => c.ok('kubectl get node node-3'));
    await serve('node-3', 'far');
    await podsReady();
    await expectReachable('near');
    await expectUnreachable('far');
    await runDaemonOnlyOn(c);
    await expectReachable('far');
  });
});

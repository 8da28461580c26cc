// A cluster without the default network, on hollow nodes: readiness, annotations, diagnoses and bad input.

import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { racksConfig } from '../../../../src/cluster/config/config.ts';
import type { Node } from '../../../../src/kubernetes/api/generated/types.ts';
import { banner, why as diagnose } from '../../support/diagnoses.ts';
import { type AddonCluster, startAddonCluster } from '../../support/index.ts';
import { flannelLog, reboot, reconfigure, rolledOut, runDaemonOnlyOn, runOn } from './support.ts';

describe('without the default network', { timeout: 120_000 }, () => {
  let c: AddonCluster;
  beforeAll(async () => {
    c = await startAddonCluster({ addons: [], config: { ...racksConfig(), addons: [] } });
  }, 120_000);
  afterAll(() => c?.stop());

  const why = async (object: string) => JSON.stringify(await diagnose(c, object));
  const annotations = async () => (await c.get<Node>('node node-3')).metadata.annotations ?? {};
  const condition = async (type: string) =>
    (await c.get<Node>('node node-3')).status?.conditions?.find((each) => each.type === type);

  test('nodes are NotReady, and only hostNetwork pods run', async () => {
    await c.ok(`kubectl run web --image=nginx; ${runOn('node-3', 'bound', 'nginx')}`);
    await c.ok(runOn('node-3', 'agent', 'nginx', { hostNetwork: true }));
    await c.ok('kubectl wait --for=condition=Ready pod/agent');
    await c.sleep(20_000);
    expect(await condition('Ready')).toMatchObject({
      status: 'False',
      message:
        'container runtime network not ready: NetworkReady=false reason:NetworkPluginNotReady message:Network plugin returns error: cni plugin not initialized',
    });
    expect(await c.ok('kubectl get pods')).toMatch(/bound .* ContainerCreating .*\nweb .* Pending/);
    for (const object of ['node/node-3', 'pod/web', 'pod/bound'])
      expect(await why(object)).toMatch(/no network add-on.*addons enable flannel/s);
    expect(await banner(c)).toMatchObject({ why: { fix: { command: 'addons enable flannel' } } });
    expect(await why('pod/agent')).toContain('is ready');
  });

  test("kubectl points from upstream's manifest to the add-on", async () => {
    const url = 'https://github.com/flannel-io/flannel/releases/latest/download/kube-flannel.yml';
    expect((await c.sh(`kubectl apply -f ${url}`)).hints.join()).toContain('addons enable flannel');
  });

  test('the add-on makes them Ready and publishes their leases', async () => {
    await c.ok('addons enable flannel && kubectl wait --for=condition=Ready nodes,pods --all');
    await rolledOut(c);
    expect(await annotations()).toMatchObject({
      'flannel.alpha.coreos.com/backend-type': 'vxlan',
      'flannel.alpha.coreos.com/backend-data': expect.stringMatching(/^{"VNI":1,"VtepMAC":"[\da-f:]{17}"}$/),
      'flannel.alpha.coreos.com/public-ip': '172.18.2.2',
    });
    expect(await condition('NetworkUnavailable')).toMatchObject({ status: 'False', reason: 'FlannelIsUp' });
    expect(await flannelLog(c, 'node-3')).toContain('hollow node: it has no kernel');
  });

  test('a restarted or deleted node gets the same lease again', async () => {
    const before = await annotations();
    await reboot(c, 'node-3');
    await c.sleep(30_000);
    await c.ok('kubectl wait --for=condition=Ready nodes,pods --all');
    expect(await annotations()).toEqual(before);
    await c.ok('kubectl delete node node-3');
    await c.eventually(async () => expect(await annotations()).toEqual(before));
  });

  test('a wrong configuration stops the rollout at its first node', async () => {
    await reconfigure(c, { Network: '10.5.0.0/16', Backend: { Type: 'host-gw' } });
    await c.sleep(60_000);
    expect(await flannelLog(c)).toMatch(/subnet "10.5.0.0\/16" .* doesn't contain "10.244.\d.0\/24" PodCIDR/);
    expect((await c.ok('kubectl get pods -n kube-flannel')).match(/1\/1/g)).toHaveLength(2);
    expect(await c.ok('kubectl get nodes -o yaml')).not.toContain('host-gw');
    await reconfigure(c, { Backend: { Type: 'host-gw' } });
    await rolledOut(c);
    expect(await annotations()).toMatchObject({ 'flannel.alpha.coreos.com/backend-type': 'host-gw' });
  });

  test('a node that reboots without its daemon is Ready, but cannot start pods', async () => {
    await runDaemonOnlyOn(c, 'node-3');
    await reboot(c, 'node-2');
    await c.ok(runOn('node-2', 'late', 'nginx'));
    await c.eventually(async () =>
      expect(await why('pod/late')).toMatch(/flanneld is not running there.*subnet.env: no such file/),
    );
    expect(await why('node/node-2')).toContain('flanneld is not running on node-2');
  });
});

test('a cluster with the default network refuses the add-on', { timeout: 120_000 }, async () => {
  const c = await startAddonCluster({ addons: [] });
  onTestFinished(() => c.stop());
  expect((await c.sh('addons enable flannel')).stderr).toContain('already has a pod network');
  expect(await c.ok('kubectl get namespaces')).not.toContain('kube-flannel');
  await c.ok('addons disable flannel');
});

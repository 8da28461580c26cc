import { expect, test } from 'vitest';
import { configMapName, namespace } from '../../../addons/flannel/names.ts';
import { addonStateKey } from '../../../kubernetes/api/addon-state.ts';
import type { Pod } from '../../../kubernetes/api/generated/types.ts';
import type { RouterFaults } from '../../../nodes/network/underlay.ts';
import { keyOf } from '../../cluster-reader.ts';
import { explain } from '../../diagnose/diagnose.ts';
import { dialFault } from '../../diagnose/network/dial.ts';
import { fakeCluster, object, pod, service, tcp } from '../../testing/fake-cluster.ts';
import { textOf } from '../../testing/text-of.ts';

const racks = ['a', 'b'].map((name, i) => ({ name, subnet: `172.18.${i}.0/24` }));
const destination = tcp(80, '10.96.0.7');
const clientOn = (nodeName: string) =>
  pod(nodeName, { spec: { nodeName }, connections: [{ ...destination, ageMs: 2000 }] }) as Pod;
const [near, far] = [clientOn('a'), clientOn('b')];
Object.assign(far.status!, { podIP: '10.244.1.2' });
far.metadata.creationTimestamp = new Date(0).toISOString();
const web = service('web');
const vxlan = (port = 0, mtu = 1500) => `VXLAN config: VNI=1 Port=${port} GBP=false MTU=${mtu}`;
const blocked = { blockedUdpPorts: [8472] };

function cluster(faults: RouterFaults, log = vxlan(), backend = {}) {
  const netConf = JSON.stringify({ Network: '10.244.0.0/16', Backend: { Type: 'vxlan', ...backend } });
  const nodes = racks.flatMap(({ name }, i) => [
    object('Node', name, {
      status: {
        conditions: [{ type: 'Ready', status: 'True' }],
        nodeInfo: { kernelVersion: '6.1.0-drydock' },
        addresses: [{ type: 'InternalIP', address: `172.18.${i}.2` }],
      },
    }),
    pod(`dns-${name}`, {
      metadata: { namespace: 'kube-system', labels: { 'k8s-app': 'kube-dns' } },
      spec: { nodeName: name },
    }),
    pod(`flannel-${name}`, { metadata: { namespace }, spec: { nodeName: name }, log }),
  ]);
  const reader = fakeCluster([
    ...nodes,
    ...web,
    near,
    far,
    pod('web', { spec: { nodeName: 'a' }, listeners: [tcp(80)] }),
    object('ConfigMap', configMapName, { data: { 'net-conf.json': netConf } }, { namespace }),
    object('ConfigMap', addonStateKey.name, { data: { flannel: '{"state":"enabled","generation":1}' } }, addonStateKey),
  ]);
  return { ...reader, underlay: { racks, faults } };
}

test.each([
  ['a blocked port', cluster(blocked), /Open UDP 8472 .*Backend.Port to 4789/],
  ['two blocked ports', cluster({ blockedUdpPorts: [8472, 4789] }), /Backend.Port to 4790/],
  ['a small MTU', cluster({ mtu: 1400 }), /Backend.MTU to 1400/],
  ['host-gw', cluster({}, 'Backend type: host-gw', { Type: 'host-gw' }), /Backend.Type to vxlan/],
  ['a fix without a restart', cluster(blocked, vxlan(), { Port: 4789 }), /reads it only when it starts/],
])('%s shows on the Service and on its client in another rack', async (_, reader, advice) => {
  for (const subject of [web[0]!, far])
    expect(await explain(reader, keyOf(subject))).toMatchObject({
      warning: true,
      fix: { text: expect.stringMatching(advice) },
    });
  expect((await explain(reader, keyOf(near)))?.warning).toBeFalsy();
});

test.each([
  ['no fault', cluster({})],
  ['another blocked port', cluster({ blockedUdpPorts: [53] })],
  ['faults that the backend avoids', cluster({ ...blocked, mtu: 1400 }, vxlan(4789, 1400))],
])('no warning for %s', async (_, reader) => {
  for (const subject of [web[0]!, far]) expect((await explain(reader, keyOf(subject)))?.warning).toBeFalsy();
});

test('a pod that got no further than DNS shows a blocked port, but not a small MTU', async () => {
  const connections = async () => [{ protocol: 'UDP', address: '10.96.0.10', port: 53, ageMs: 2000 }];
  const why = (faults: RouterFaults) => explain({ ...cluster(faults), connections }, keyOf(far));
  expect((await why(blocked))?.sentence).toMatch(/DNS queries to some .*blocks UDP 8472/);
  expect((await why({ mtu: 1400 }))?.warning).toBeFalsy();
});

test('lost queries are not mistaken for a resolver without search domains', async () => {
  const reader = cluster(blocked);
  const lookups = JSON.stringify([{ from: far.status?.podIP, name: 'web', code: 'SERVFAIL', time: reader.now }]);
  const readProxied = async (path: string, from: Pod) =>
    path.includes('portforward') ? lookups : reader.readProxied(path, from);
  expect((await explain({ ...reader, readProxied }, keyOf(far)))?.sentence).toMatch(/looked up `web`.*blocks UDP 8472/);
});

test('a small MTU is not blamed for a failure to connect', async () => {
  expect(await dialFault(cluster({ mtu: 1400 }), far, destination)).toBeUndefined();
  expect(textOf(await dialFault(cluster(blocked), far, destination))).toContain('blocks UDP 8472');
});

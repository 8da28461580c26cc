// Tests exclusive attachment and safe detachment against the real API server.

import { expect, test } from 'vitest';
import { rfc3339 } from '../../../base/env/clock.ts';
import type { Node, Pod } from '../../api/generated/types.ts';
import {
  type Draft,
  events,
  nodes,
  persistentVolumeClaims,
  persistentVolumes,
  pods,
  storageLabel,
  volumeAttachments,
} from '../../client/index.ts';
import { ControllerCluster } from '../testing/controller-cluster.ts';

const controllers = [
  'serviceaccount-controller',
  'persistentvolume-binder-controller',
  'persistentvolume-attach-detach-controller',
  'disk-driver-controller',
];

const podUsingVolume = (name: string, nodeName: string): Draft<Pod> => ({
  metadata: { name, namespace: 'default' },
  spec: {
    nodeName,
    containers: [{ name: 'c', image: 'x' }],
    volumes: [{ name: 'v', persistentVolumeClaim: { claimName: 'data' } }],
  },
});

async function start(accessMode = 'ReadWriteOnce', given?: ControllerCluster) {
  const cluster = given ?? (await ControllerCluster.served({ controllers, pods: false }));
  const { client } = cluster;
  for (const name of ['a', 'b']) await cluster.do(client.create(nodes, { metadata: { name }, spec: {} }));
  await cluster.run(2000);
  const claim = await cluster.do(
    client.create(persistentVolumeClaims, {
      metadata: { name: 'data', namespace: 'default' },
      spec: { accessModes: [accessMode], resources: { requests: { storage: '1Gi' } } },
    }),
  );
  await cluster.run(2000);
  const volume = `pvc-${claim.metadata.uid}`;
  const unique = `kubernetes.io/csi/disk.csi.drydock.dev^${volume}`;
  return {
    cluster,
    volume,
    unique,
    attached: async () => {
      const to = (await cluster.list(volumeAttachments)).map(({ spec }) => spec.nodeName);
      const inNodeStatus = (await cluster.list(nodes)).filter(({ status }) =>
        status?.volumesAttached?.some(({ name }) => name === unique),
      );
      return { to, inNodeStatus: inNodeStatus.map(({ metadata }) => metadata.name) };
    },
    /** Posts node status, as a kubelet does. */
    report: (name: string, status: Partial<Node['status']>) =>
      cluster.do(client.patch(nodes, { name }, 'application/merge-patch+json', { status }, { subresource: 'status' })),
    eventMessages: async (name: string) =>
      (await cluster.list(events))
        .filter(({ involvedObject }) => involvedObject.name === name)
        .map(({ message }) => message),
  };
}

const ready = (status: string) => [
  { type: 'Ready', status, lastHeartbeatTime: rfc3339(0), lastTransitionTime: rfc3339(0) },
];

test('a volume moves only after it is unmounted; until then the next pod gets a Multi-Attach error', async () => {
  const { cluster, volume, unique, attached, report, eventMessages } = await start();
  const first = await cluster.do(cluster.client.create(pods, podUsingVolume('first', 'a')));
  await cluster.run(2000);
  expect(await attached()).toEqual({ to: ['a'], inNodeStatus: ['a'] });
  expect(await eventMessages('first')).toEqual([`AttachVolume.Attach succeeded for volume "${volume}" `]);
  await report('a', { volumesInUse: [unique], conditions: ready('True') });

  await cluster.do(cluster.client.create(pods, podUsingVolume('second', 'b')));
  await cluster.run(2000);
  expect(await attached()).toEqual({ to: ['a'], inNodeStatus: ['a'] });
  expect(await eventMessages('second')).toEqual([
    `Multi-Attach error for volume "${volume}" Volume is already used by pod(s) first`,
  ]);

  await cluster.do(cluster.client.delete(pods, first.metadata, { gracePeriodSeconds: 0 }));
  await cluster.run(600_000);
  expect(await attached()).toEqual({ to: ['a'], inNodeStatus: ['a'] });
  await report('a', { volumesInUse: null } as never);
  await cluster.run(3000);
  expect(await attached()).toEqual({ to: ['b'], inNodeStatus: ['b'] });
  expect(cluster.errors).toEqual([]);
});

test.each(['ReadWriteOnce', 'ReadWriteOncePod'])(
  'a %s volume on a Docker engine is attached to one node',
  async (accessMode) => {
    const { cluster, volume, attached } = await start(accessMode);
    const change = { metadata: { labels: { [storageLabel]: 'docker-1' } } };
    await cluster.do(cluster.client.patch(persistentVolumes, { name: volume }, 'application/merge-patch+json', change));
    for (const node of ['a', 'b']) await cluster.do(cluster.client.create(pods, podUsingVolume(`on-${node}`, node)));
    await cluster.run(2000);
    expect((await attached()).inNodeStatus).toEqual(['a']);
  },
);

test('a volume is attached to one node while the cache lacks its attachment', async () => {
  const cluster = new ControllerCluster({ controllers, pods: false }, false);
  let isWatchStalled = false;
  cluster.simulation.env('kube-apiserver').network.serve('kube-apiserver:6443', async (request) => {
    const response = await cluster.api.handle(request);
    if (!/volumeattachments\?.*watch=/.test(request.url)) return response;
    const stall = new TransformStream({ transform: (chunk, out) => void (isWatchStalled || out.enqueue(chunk)) });
    return new Response(response.body?.pipeThrough(stall), response);
  });
  const { volume, attached } = await start('ReadWriteOnce', cluster);
  const mergePatch = 'application/merge-patch+json';
  isWatchStalled = true;
  for (const node of ['a', 'b']) await cluster.do(cluster.client.create(pods, podUsingVolume(`on-${node}`, node)));
  await cluster.run(2000);
  // The update changes the pods' order in the cache, and the next one starts a reconcile.
  const change = { metadata: { labels: { changed: 'true' } } };
  await cluster.do(cluster.client.patch(pods, { namespace: 'default', name: 'on-a' }, mergePatch, change));
  await cluster.run(2000);
  await cluster.do(cluster.client.patch(persistentVolumes, { name: volume }, mergePatch, change));
  await cluster.run(2000);
  expect((await attached()).to).toEqual(['a']);
});

test('a volume is force-detached from an unhealthy node after six minutes, or at once if it is out of service', async () => {
  const { cluster, unique, attached, report } = await start();
  const move = async (from: string, to: string, pod: string) => {
    await report(from, { volumesInUse: [unique], conditions: ready('Unknown') });
    await cluster.do(cluster.client.delete(pods, { namespace: 'default', name: pod }, { gracePeriodSeconds: 0 }));
    await cluster.do(cluster.client.create(pods, podUsingVolume(`${pod}-${to}`, to)));
    await cluster.run(3000);
  };
  await cluster.do(cluster.client.create(pods, podUsingVolume('p', 'a')));
  await cluster.run(2000);
  await move('a', 'b', 'p');
  expect((await attached()).to).toEqual(['a']);
  await cluster.run(370_000);
  expect(await attached()).toEqual({ to: ['b'], inNodeStatus: ['b'] });

  await cluster.change(nodes, 'b', (node) => {
    node.spec = {
      ...node.spec,
      taints: [{ key: 'node.kubernetes.io/out-of-service', effect: 'NoExecute', value: 'nodeshutdown' }],
    };
  });
  await report('a', { volumesInUse: null } as never);
  await move('b', 'a', 'p-b');
  expect(await attached()).toEqual({ to: ['a'], inNodeStatus: ['a'] });
  expect(cluster.errors).toEqual([]);
});

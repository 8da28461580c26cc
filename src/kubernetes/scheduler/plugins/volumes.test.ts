// Placement and rejection messages of VolumeBinding, VolumeZone, VolumeRestrictions and NodeVolumeLimits.

import { describe, expect, test } from 'vitest';
import type { CSINode, PersistentVolume, PersistentVolumeClaim, StorageClass } from '../../api/generated/types.ts';
import { diskDriver, localPathProvisioner, storageLabel, volumeAnnotations } from '../../client/index.ts';
import { CycleState } from '../framework/types.ts';
import { type FixtureOptions, newFixture, node, type PodDraft, pod } from '../testing/fixture.ts';

const claim = (name: string, more: { volume?: string; class?: string; modes?: string[]; size?: string } = {}) =>
  ({
    metadata: {
      name,
      namespace: 'default',
      uid: `uid-${name}`,
      annotations: more.volume ? { 'pv.kubernetes.io/bind-completed': 'yes' } : {},
    },
    spec: {
      accessModes: more.modes ?? ['ReadWriteOnce'],
      resources: { requests: { storage: more.size ?? '1Gi' } },
      storageClassName: more.class ?? 'later',
      ...(more.volume && { volumeName: more.volume }),
    },
    status: { phase: more.volume ? 'Bound' : 'Pending' },
  }) as unknown as PersistentVolumeClaim;

const volume = (
  name: string,
  more: { on?: string; size?: string; labels?: Record<string, string>; driver?: string } = {},
) =>
  ({
    metadata: { name, labels: more.labels ?? {} },
    spec: {
      accessModes: ['ReadWriteOnce'],
      capacity: { storage: more.size ?? '1Gi' },
      storageClassName: 'later',
      ...(more.driver && { csi: { driver: more.driver, volumeHandle: name } }),
      ...(more.on && {
        nodeAffinity: {
          required: {
            nodeSelectorTerms: [
              { matchExpressions: [{ key: 'kubernetes.io/hostname', operator: 'In', values: [more.on] }] },
            ],
          },
        },
      }),
    },
    status: { phase: 'Available' },
  }) as unknown as PersistentVolume;

const storageClass = (name: string, provisioner: string, volumeBindingMode: string, more: Partial<StorageClass> = {}) =>
  ({ metadata: { name }, provisioner, volumeBindingMode, ...more }) as unknown as StorageClass;

const classes = [
  storageClass('later', 'kubernetes.io/no-provisioner', 'WaitForFirstConsumer'),
  storageClass('made', 'd', 'WaitForFirstConsumer', {
    allowedTopologies: [{ matchLabelExpressions: [{ key: 'zone', values: ['b'] }] }],
  }),
  storageClass('now', 'd', 'Immediate'),
];
const uses = (...claims: string[]): PodDraft => ({
  volumes: claims.map((claimName) => ({ name: claimName, persistentVolumeClaim: { claimName } })),
});
const zoned = (zone: string) => ({ labels: { 'topology.kubernetes.io/zone': zone } });

const located = (location: string) => ({ labels: { [storageLabel]: location } });
const mixed = [node('linux'), node('one', located('docker-1')), node('two', located('docker-2'))];
const disk = (location?: string) => volume('v', { driver: diskDriver, ...(location && located(location)) });
const localPath = (location?: string): PersistentVolume => {
  const { metadata, ...rest } = volume('v', location ? located(location) : {});
  const annotations = { [volumeAnnotations.provisionedBy]: localPathProvisioner };
  return { ...rest, metadata: { ...metadata, annotations } };
};
const dockerOnly = [node('one', located('docker-1'))];
const boundClaim = [claim('data', { volume: 'v' })];
const claimedBy = (each: PersistentVolume) => ({
  ...each,
  spec: { ...each.spec, claimRef: { namespace: 'default', name: 'data' } },
});

describe('a pod with PVCs', () => {
  const cases: { name: string; options: FixtureOptions; pod: PodDraft; place: string }[] = [
    {
      name: 'stays in the browser if its PV has no storage location, as in earlier releases',
      options: { nodes: mixed, claims: boundClaim, volumes: [disk()] },
      pod: uses('data'),
      place: 'linux',
    },
    {
      name: 'names the label that a static PV needs on Docker nodes',
      options: { nodes: dockerOnly, claims: boundClaim, volumes: [disk()] },
      pod: uses('data'),
      place:
        '0/1 nodes are available: 1 node(s) cannot use a static PersistentVolume without the label topology.drydock.dev/storage=unassigned.',
    },
    {
      name: 'keeps the local-path volume that an earlier release created on a Docker node',
      options: { nodes: dockerOnly, claims: boundClaim, volumes: [localPath()] },
      pod: uses('data'),
      place: 'one',
    },
    {
      name: 'is scheduled to the engine with its local-path volume',
      options: { nodes: mixed, claims: boundClaim, volumes: [localPath('docker-2')] },
      pod: uses('data'),
      place: 'two',
    },
    {
      name: 'is scheduled to the engine with its data',
      options: { nodes: mixed, claims: boundClaim, volumes: [disk('docker-2')] },
      pod: uses('data'),
      place: 'two',
    },
    {
      name: 'is unschedulable if no node is on the engine with its data',
      options: { nodes: mixed, claims: boundClaim, volumes: [disk('docker-3')] },
      pod: uses('data'),
      place:
        "0/3 nodes are available: 1 node(s) cannot reach the PersistentVolume's data, which is on a Docker engine, 2 node(s) cannot reach the PersistentVolume's data, which is on another Docker engine, or belongs to another sandbox.",
    },
    {
      name: 'follows the first pod of a volume whose location is not recorded yet',
      options: {
        nodes: mixed,
        claims: boundClaim,
        volumes: [claimedBy(disk('unassigned'))],
        pods: { one: [pod('first', { ...uses('data'), requests: { cpu: '3' } })] },
      },
      pod: uses('data'),
      place: 'one',
    },
    {
      name: 'is scheduled to the node of its local PV',
      options: {
        nodes: [node('a'), node('b')],
        claims: [claim('data', { volume: 'v' })],
        volumes: [volume('v', { on: 'b' })],
      },
      pod: uses('data'),
      place: 'b',
    },
    {
      name: 'is unschedulable if no node matches its PV',
      options: { nodes: [node('a')], claims: [claim('data', { volume: 'v' })], volumes: [volume('v', { on: 'b' })] },
      pod: uses('data'),
      place: "0/1 nodes are available: 1 node(s) didn't match PersistentVolume's node affinity.",
    },
    {
      name: 'is scheduled to a node with an available PV under WaitForFirstConsumer',
      options: { nodes: [node('a'), node('b')], classes, claims: [claim('data')], volumes: [volume('v', { on: 'b' })] },
      pod: uses('data'),
      place: 'b',
    },
    {
      name: 'is unschedulable if available PVs are too small or too few',
      options: {
        nodes: [node('a'), node('b')],
        classes,
        claims: [claim('data', { size: '2Gi' }), claim('more')],
        volumes: [volume('v', { on: 'b' }), volume('w', { on: 'a', size: '5Gi' })],
      },
      pod: uses('data', 'more'),
      place: "0/2 nodes are available: 2 node(s) didn't find available persistent volumes to bind.",
    },
    {
      name: 'is scheduled where a PV can be provisioned',
      options: {
        nodes: [node('a', { labels: { zone: 'a' } }), node('b', { labels: { zone: 'b' } })],
        classes,
        claims: [claim('data', { class: 'made' })],
      },
      pod: uses('data'),
      place: 'b',
    },
    {
      name: 'is unschedulable until an Immediate PVC is bound',
      options: { nodes: [node('a')], classes, claims: [claim('data', { class: 'now' })] },
      pod: uses('data'),
      place: '0/1 nodes are available: pod has unbound immediate PersistentVolumeClaims.',
    },
    {
      name: 'is unschedulable if a PVC is missing',
      options: { nodes: [node('a')] },
      pod: uses('data'),
      place: '0/1 nodes are available: persistentvolumeclaim "data" not found.',
    },
    {
      name: 'is scheduled to the zone of its PV',
      options: {
        nodes: [node('a', zoned('x')), node('b', zoned('y'))],
        claims: [claim('data', { volume: 'v' })],
        volumes: [volume('v', zoned('y'))],
      },
      pod: uses('data'),
      place: 'b',
    },
    {
      name: 'is unschedulable while another pod uses its ReadWriteOncePod PVC',
      options: {
        nodes: [node('a'), node('b')],
        claims: [claim('data', { volume: 'v', modes: ['ReadWriteOncePod'] })],
        volumes: [volume('v')],
        pods: { b: [pod('first', uses('data'))] },
      },
      pod: uses('data'),
      place:
        '0/2 nodes are available: 2 node has pod using PersistentVolumeClaim with the same name and ReadWriteOncePod access mode.',
    },
    {
      name: 'does not fit on a node at its attach limit',
      options: {
        nodes: [node('a')],
        claims: [claim('data', { volume: 'v' }), claim('other', { volume: 'w' })],
        volumes: [volume('v', { driver: 'd' }), volume('w', { driver: 'd' })],
        csiNodes: [
          {
            metadata: { name: 'a' },
            spec: { drivers: [{ name: 'd', nodeID: 'a', allocatable: { count: 1 } }] },
          } as unknown as CSINode,
        ],
        pods: { a: [pod('first', uses('other'))] },
      },
      pod: uses('data'),
      place: '0/1 nodes are available: 1 node(s) exceed max volume count.',
    },
  ];
  test.each(cases)('$name', ({ options, pod: draft, place }) => {
    expect(newFixture(options).place(pod('p', draft))).toBe(place);
  });

  test('holds its PV from Reserve until Unreserve', () => {
    const it = newFixture({
      nodes: [node('a')],
      classes,
      claims: [claim('one'), claim('two')],
      volumes: [volume('v', { on: 'a' })],
    });
    const first = pod('first', uses('one'));
    const state = new CycleState();
    it.framework.preFilter(state, first);
    expect(it.framework.reserve(state, first, 'a')).toBeUndefined();
    const second = pod('second', uses('two'));
    expect(it.place(second)).toContain("didn't find available persistent volumes to bind");
    it.framework.unreserve(state, first, 'a');
    expect(it.place(second)).toBe('a');
  });
});

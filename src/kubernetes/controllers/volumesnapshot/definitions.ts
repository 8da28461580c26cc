// The volume snapshot CRDs, as external-snapshotter defines them, and the default VolumeSnapshotClass.

import type { CustomResourceDefinition, JSONSchemaProps } from '../../api/generated/types.ts';
import {
  type Draft,
  defaultSnapshotClass,
  diskDriver,
  type Resource,
  snapshotGroup,
  type VolumeSnapshotClass,
  volumeSnapshotClasses,
  volumeSnapshotContents,
  volumeSnapshots,
} from '../../client/index.ts';

type Schema = JSONSchemaProps;
type Column = [name: string, jsonPath: string, type?: string, format?: string];

const text = (description: string): Schema => ({ type: 'string', description });
const flag = (description: string): Schema => ({ type: 'boolean', description });
const integer = (description: string): Schema => ({ type: 'integer', format: 'int64', description });
const object = (properties: Record<string, Schema>, required: string[] = [], more: Schema = {}): Schema => ({
  type: 'object',
  properties,
  ...(required.length > 0 && { required }),
  ...more,
});
const rule = (expression: string, message: string) => ({ rule: expression, message });
const immutable = (schema: Schema, name: string): Schema => ({
  ...schema,
  'x-kubernetes-validations': [rule('self == oldSelf', `${name} is immutable`)],
});
const deletionPolicy: Schema = {
  ...text('Whether the stored snapshot is deleted or retained when its VolumeSnapshot is deleted.'),
  enum: ['Delete', 'Retain'],
};
const error = object({
  message: text('Why the last attempt failed.'),
  time: { ...text('When the error occurred.'), format: 'date-time' },
});

function definition(
  of: Resource,
  shortNames: string[],
  columns: Column[],
  schema: Schema,
  { hasStatus = true } = {},
): Draft<CustomResourceDefinition> {
  const { group, version, resource: plural, kind } = of;
  return {
    metadata: {
      name: `${plural}.${group}`,
      annotations: {
        'api-approved.kubernetes.io': 'https://github.com/kubernetes-csi/external-snapshotter/pull/1150',
      },
    },
    spec: {
      group,
      scope: of.namespaced ? 'Namespaced' : 'Cluster',
      names: { plural, kind, listKind: `${kind}List`, singular: kind.toLowerCase(), shortNames },
      versions: [
        {
          name: version,
          served: true,
          storage: true,
          additionalPrinterColumns: [
            ...columns.map(([name, jsonPath, type = 'string', format]) => ({
              name,
              jsonPath,
              type,
              ...(format && { format }),
            })),
            { name: 'Age', jsonPath: '.metadata.creationTimestamp', type: 'date' },
          ],
          schema: {
            openAPIV3Schema: {
              ...schema,
              properties: {
                apiVersion: { type: 'string' },
                kind: { type: 'string' },
                metadata: { type: 'object' },
                ...schema.properties,
              },
            },
          },
          ...(hasStatus && { subresources: { status: {} } }),
        },
      ],
    },
  };
}

const classes = definition(
  volumeSnapshotClasses,
  ['vsclass', 'vsclasses'],
  [
    ['Driver', '.driver'],
    ['DeletionPolicy', '.deletionPolicy'],
  ],
  object(
    {
      driver: text('The CSI driver that creates snapshots of this class.'),
      deletionPolicy,
      parameters: {
        ...object({}, [], { additionalProperties: { type: 'string' } }),
        description: 'Driver-specific parameters.',
      },
    },
    ['deletionPolicy', 'driver'],
    { description: 'Configures how snapshots are created, as a StorageClass does for volumes.' },
  ),
  { hasStatus: false },
);

const contents = definition(
  volumeSnapshotContents,
  ['vsc', 'vscs'],
  [
    ['ReadyToUse', '.status.readyToUse', 'boolean'],
    ['RestoreSize', '.status.restoreSize', 'integer', 'int64'],
    ['DeletionPolicy', '.spec.deletionPolicy'],
    ['Driver', '.spec.driver'],
    ['VolumeSnapshotClass', '.spec.volumeSnapshotClassName'],
    ['VolumeSnapshot', '.spec.volumeSnapshotRef.name'],
    ['VolumeSnapshotNamespace', '.spec.volumeSnapshotRef.namespace'],
  ],
  object(
    {
      spec: object(
        {
          deletionPolicy,
          driver: text('The CSI driver that manages the snapshot.'),
          source: object(
            {
              volumeHandle: immutable(text('The CSI ID of the source volume.'), 'volumeHandle'),
              snapshotHandle: immutable(text('The CSI ID of an existing snapshot.'), 'snapshotHandle'),
            },
            [],
            {
              'x-kubernetes-validations': [
                rule(
                  '(has(self.volumeHandle) && !has(self.snapshotHandle)) || (!has(self.volumeHandle) && has(self.snapshotHandle))',
                  'exactly one of volumeHandle and snapshotHandle must be set',
                ),
              ],
            },
          ),
          sourceVolumeMode: immutable(text('The mode of the source volume: Filesystem or Block.'), 'sourceVolumeMode'),
          volumeSnapshotClassName: text('The VolumeSnapshotClass used to create it.'),
          volumeSnapshotRef: object(
            {
              apiVersion: { type: 'string' },
              fieldPath: { type: 'string' },
              kind: { type: 'string' },
              name: { type: 'string' },
              namespace: { type: 'string' },
              resourceVersion: { type: 'string' },
              uid: { type: 'string' },
            },
            [],
            { description: 'The VolumeSnapshot that it is bound to.', 'x-kubernetes-map-type': 'atomic' },
          ),
        },
        ['deletionPolicy', 'driver', 'source', 'volumeSnapshotRef'],
      ),
      status: object({
        creationTime: integer('When it was taken, in nanoseconds since 1970.'),
        error,
        readyToUse: flag('Whether a volume can be restored from it.'),
        restoreSize: { ...integer('The minimum size of a restored volume, in bytes.'), minimum: 0 },
        snapshotHandle: text('The CSI ID of the snapshot.'),
      }),
    },
    ['spec'],
    { description: 'A snapshot in the storage system, analogous to a PersistentVolume.' },
  ),
);

const snapshots = definition(
  volumeSnapshots,
  ['vs'],
  [
    ['ReadyToUse', '.status.readyToUse', 'boolean'],
    ['SourcePVC', '.spec.source.persistentVolumeClaimName'],
    ['SourceSnapshotContent', '.spec.source.volumeSnapshotContentName'],
    ['RestoreSize', '.status.restoreSize'],
    ['SnapshotClass', '.spec.volumeSnapshotClassName'],
    ['SnapshotContent', '.status.boundVolumeSnapshotContentName'],
    ['CreationTime', '.status.creationTime', 'date'],
  ],
  object(
    {
      spec: object(
        {
          source: object(
            {
              persistentVolumeClaimName: immutable(
                text('The source PersistentVolumeClaim, in the same namespace.'),
                'persistentVolumeClaimName',
              ),
              volumeSnapshotContentName: immutable(
                text('An existing VolumeSnapshotContent.'),
                'volumeSnapshotContentName',
              ),
            },
            [],
            {
              'x-kubernetes-validations': [
                rule(
                  '(has(self.volumeSnapshotContentName) && !has(self.persistentVolumeClaimName)) || (!has(self.volumeSnapshotContentName) && has(self.persistentVolumeClaimName))',
                  'exactly one of volumeSnapshotContentName and persistentVolumeClaimName must be set',
                ),
              ],
            },
          ),
          volumeSnapshotClassName: {
            ...text('The VolumeSnapshotClass. If omitted, the default class is used.'),
            'x-kubernetes-validations': [
              rule('size(self) > 0', 'volumeSnapshotClassName must not be the empty string when set'),
            ],
          },
        },
        ['source'],
      ),
      status: object({
        boundVolumeSnapshotContentName: text('The VolumeSnapshotContent that it is bound to.'),
        creationTime: { ...text('When it was taken.'), format: 'date-time' },
        error,
        readyToUse: flag('Whether a volume can be restored from it.'),
        restoreSize: {
          description: 'The minimum size of a restored volume.',
          anyOf: [{ type: 'integer' }, { type: 'string' }],
          pattern:
            '^(\\+|-)?(([0-9]+(\\.[0-9]*)?)|(\\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\\+|-)?(([0-9]+(\\.[0-9]*)?)|(\\.[0-9]+))))?$',
          'x-kubernetes-int-or-string': true,
        },
      }),
    },
    ['spec'],
    { description: 'A request for a snapshot of a volume, analogous to a PersistentVolumeClaim.' },
  ),
);

export const snapshotDefinitions = [classes, contents, snapshots];

export const defaultClass: Draft<VolumeSnapshotClass> = {
  metadata: { name: 'standard', annotations: { [defaultSnapshotClass]: 'true' } },
  driver: diskDriver,
  deletionPolicy: 'Delete',
};

/** A CSIDriver annotation that records the installation, so that objects the learner deletes are not recreated. */
export const installedMark = `${snapshotGroup}/installed`;

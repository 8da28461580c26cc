// The custom resources of snapshots, as the project external-snapshotter defines them, and the class that serves whoever names none.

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
const fixed = (schema: Schema, name: string): Schema => ({
  ...schema,
  'x-kubernetes-validations': [rule('self == oldSelf', `${name} is immutable`)],
});
const deletionPolicy: Schema = {
  ...text('What becomes of the snapshot on the storage when its VolumeSnapshot is deleted.'),
  enum: ['Delete', 'Retain'],
};
const error = object({
  message: text('Why the last attempt failed.'),
  time: { ...text('When that was.'), format: 'date-time' },
});

function definition(
  of: Resource,
  shortNames: string[],
  columns: Column[],
  schema: Schema,
  status = true,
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
          ...(status && { subresources: { status: {} } }),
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
      driver: text('The storage driver that makes snapshots of this class.'),
      deletionPolicy,
      parameters: {
        ...object({}, [], { additionalProperties: { type: 'string' } }),
        description: 'What the driver is told besides.',
      },
    },
    ['deletionPolicy', 'driver'],
    { description: 'How snapshots are made, as a StorageClass says it of volumes.' },
  ),
  false,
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
          driver: text('The storage driver that has the snapshot.'),
          source: object(
            {
              volumeHandle: fixed(text("The driver's name of the volume to take a snapshot of."), 'volumeHandle'),
              snapshotHandle: fixed(text("The driver's name of a snapshot that is there already."), 'snapshotHandle'),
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
          sourceVolumeMode: fixed(text('Filesystem or Block, as the volume was.'), 'sourceVolumeMode'),
          volumeSnapshotClassName: text('The class it was made by.'),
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
            { description: 'The VolumeSnapshot that this belongs to.', 'x-kubernetes-map-type': 'atomic' },
          ),
        },
        ['deletionPolicy', 'driver', 'source', 'volumeSnapshotRef'],
      ),
      status: object({
        creationTime: integer('When it was taken, in nanoseconds since 1970.'),
        error,
        readyToUse: flag('Whether a volume can be made from it.'),
        restoreSize: { ...integer('The least size in bytes of a volume made from it.'), minimum: 0 },
        snapshotHandle: text("The driver's name of the snapshot."),
      }),
    },
    ['spec'],
    { description: 'A snapshot on the storage, as a PersistentVolume is a volume there.' },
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
              persistentVolumeClaimName: fixed(
                text('The claim of the same namespace whose volume it is taken of.'),
                'persistentVolumeClaimName',
              ),
              volumeSnapshotContentName: fixed(
                text('A VolumeSnapshotContent that is there already.'),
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
            ...text('The class that says how; left out, the default one does.'),
            'x-kubernetes-validations': [
              rule('size(self) > 0', 'volumeSnapshotClassName must not be the empty string when set'),
            ],
          },
        },
        ['source'],
      ),
      status: object({
        boundVolumeSnapshotContentName: text('The VolumeSnapshotContent that stands for it.'),
        creationTime: { ...text('When it was taken.'), format: 'date-time' },
        error,
        readyToUse: flag('Whether a volume can be made from it.'),
        restoreSize: {
          description: 'The least size of a volume made from it.',
          anyOf: [{ type: 'integer' }, { type: 'string' }],
          pattern:
            '^(\\+|-)?(([0-9]+(\\.[0-9]*)?)|(\\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\\+|-)?(([0-9]+(\\.[0-9]*)?)|(\\.[0-9]+))))?$',
          'x-kubernetes-int-or-string': true,
        },
      }),
    },
    ['spec'],
    { description: "A user's wish for a snapshot of a volume, as a PersistentVolumeClaim is one for a volume." },
  ),
);

export const snapshotDefinitions = [classes, contents, snapshots];

export const defaultClass: Draft<VolumeSnapshotClass> = {
  metadata: { name: 'standard', annotations: { [defaultSnapshotClass]: 'true' } },
  driver: diskDriver,
  deletionPolicy: 'Delete',
};

/** On the driver's CSIDriver: these were brought once, and what the learner deletes of them stays away. */
export const installedMark = `${snapshotGroup}/installed`;

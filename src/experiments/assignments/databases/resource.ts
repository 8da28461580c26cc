// The Database custom resource of the operator assignment.

import type { KubernetesObject, Resource } from '../../../kubernetes/client/index.ts';

export interface Database extends KubernetesObject {
  spec: { size: number };
  status?: { instanceId?: string; lastBackup?: string };
}

export const databases: Resource<Database> = {
  group: 'example.com',
  version: 'v1',
  resource: 'databases',
  kind: 'Database',
  namespaced: true,
};
const objectOf = (properties: object) => ({ type: 'object', properties });
const openAPIV3Schema = objectOf({
  spec: objectOf({ size: { type: 'integer' } }),
  status: { ...objectOf({ instanceId: { type: 'string' } }), 'x-kubernetes-preserve-unknown-fields': true },
});
export const definition = {
  apiVersion: 'apiextensions.k8s.io/v1',
  kind: 'CustomResourceDefinition',
  metadata: { name: 'databases.example.com' },
  spec: {
    group: 'example.com',
    scope: 'Namespaced',
    names: { kind: 'Database', plural: 'databases' },
    versions: [{ name: 'v1', served: true, storage: true, subresources: { status: {} }, schema: { openAPIV3Schema } }],
  },
};

/** The prefix of the backup controller's finalizers, labels and annotations. */
export const backupPrefix = 'backup.example.org/';

export const programFinalizers = (database: Database | undefined): string[] =>
  database?.metadata.finalizers?.filter((each) => !each.startsWith(backupPrefix)) ?? [];

export const nameOf = ({ metadata }: Database): string =>
  `Database ${metadata.name} (UID ${metadata.uid?.slice(0, 8)})`;

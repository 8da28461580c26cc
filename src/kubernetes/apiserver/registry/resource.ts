// Describes one version of a resource: its discovery data, storage location and conversions.

import type { JSONSchemaProps } from '../../api/generated/types.ts';
import type { Subresource } from '../../api/resources.ts';
import type { GroupKind, GroupResource } from '../../api/status.ts';
import type { Columns } from '../../api/tables/index.ts';
import type { KubeObject } from '../object.ts';
import type { VersionConversion } from '../storage/converted-store.ts';

export interface ResourceInfo {
  group: string;
  version: string;
  /** Plural, as in paths. */
  resource: string;
  kind: string;
  listKind: string;
  singular: string;
  shortNames: readonly string[];
  categories: readonly string[];
  namespaced: boolean;
  verbs: readonly string[];
  subresources: readonly Subresource[];
  /** Name of the schema type (src/kubernetes/api/schema); '' for custom resources. */
  type: string;
  /** "v1" or "apps/v1". */
  apiVersion: string;
  groupResource: GroupResource;
  groupKind: GroupKind;
  /** The etcd key prefix, with a trailing slash. */
  storagePrefix: string;
  /** Defined by a CustomResourceDefinition. */
  custom: boolean;
  /** A custom resource's selectable fields, such as "spec.color". */
  selectableFields: readonly string[];
  /** The deprecation warning for this version. */
  deprecation?: string;
  /** A custom resource's schema (openAPIV3Schema). */
  schema?: JSONSchemaProps;
  /** The version in which a custom resource is stored. */
  storageVersion?: string;
  /** A custom resource's printer columns. */
  columns?: Columns;
  /** Field paths for a custom resource's scale subresource. */
  scale?: { specReplicas: string[]; statusReplicas: string[]; selector: string[] };
  /** Conversions from and to the storage version. Omitted if this is the storage version. */
  fromStorage?: (object: KubeObject) => KubeObject;
  toStorage?: (object: KubeObject) => KubeObject;
  /** Converts directly from any version, without pruning or defaulting. */
  fromVersion?: (object: KubeObject) => KubeObject;
  /** Replaces fromStorage and toStorage when a conversion webhook is needed. */
  conversion?: VersionConversion;
}

export const apiVersionOf = (group: string, version: string): string =>
  group === '' ? version : `${group}/${version}`;

// A resource version and its registry. All versions of a resource share the same stored objects.

import type { KubeObject } from '../object.ts';
import type { Registry } from './registry.ts';
import type { ResourceInfo } from './resource.ts';

export interface Served {
  resource: ResourceInfo;
  registry: Registry;
}

export const toStorage = ({ resource }: Served, object: KubeObject): KubeObject =>
  resource.toStorage?.(object) ?? object;
export const fromStorage = ({ resource }: Served, object: KubeObject): KubeObject =>
  resource.fromStorage?.(object) ?? object;

// The state of a cluster's add-ons, stored in one ConfigMap. Under the key NAME, a client requests a state; under
// NAME.status, the add-on manager reports on it. This is format 1 of docs/contributing/storage-formats.md.

import { isObject } from '../../base/lib/is-object.ts';
import type { ConfigMap, ObjectMeta } from './generated/types.ts';

export const addonStateKey = { namespace: 'kube-system', name: 'drydock-addons' };
export const addonStatePath = `/api/v1/namespaces/${addonStateKey.namespace}/configmaps/${addonStateKey.name}`;

/** Marks the objects that the add-on manager created. It changes and deletes no others. */
export const addonLabel = 'drydock.dev/addon';

/** The add-on manager's user agent, and so its field manager. */
export const managerName = 'addon-manager';

export interface AddonSpec {
  state: 'enabled' | 'disabled' | 'on-demand';
  /** Incremented by every request. */
  generation: number;
  /** With `enabled`: it was started on demand, and returns to `on-demand` when it is no longer needed. */
  triggered?: boolean;
  /** With `disabled`: the user agreed to the deletion of their custom resources. */
  deleteResources?: boolean;
  /** The add-on's installation settings. */
  values?: object | undefined;
  /** This request also reverts edits of the fields that the manifests set. */
  overwrite?: boolean;
}

export interface AddonStatus {
  /** The request that `waiting` and `error` are about. */
  observedGeneration?: number;
  /** The last request that was carried out. */
  completedGeneration?: number;
  waiting?: string;
  error?: string;
  /** The manifests as last installed. A CRD has a hash in place of its spec. */
  objects?: { apiVersion: string; kind: string; metadata: ObjectMeta }[];
}

/** Anyone can edit the ConfigMap, so a value that cannot be parsed counts as absent. */
function parse(text = ''): Record<string, unknown> {
  try {
    const value: unknown = JSON.parse(text);
    return isObject(value) ? value : {};
  } catch {
    return {};
  }
}

export function addonSpecOf(state: ConfigMap | undefined, name: string): AddonSpec | undefined {
  const spec = parse(state?.data?.[name]) as unknown as AddonSpec;
  return ['enabled', 'disabled', 'on-demand'].includes(spec.state) && Number.isInteger(spec.generation)
    ? spec
    : undefined;
}

export function addonStatusOf(state: ConfigMap | undefined, name: string): AddonStatus {
  const { objects, ...status } = parse(state?.data?.[`${name}.status`]);
  const isValid =
    Array.isArray(objects) && objects.every((each) => isObject(each?.metadata) && typeof each.apiVersion === 'string');
  return isValid ? { ...status, objects } : status;
}

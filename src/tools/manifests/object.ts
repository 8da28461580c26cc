// A Kubernetes object of any kind, and its identity.

import { qualifiedKind } from '../../base/lib/qualified-kind.ts';
import type { ObjectMeta } from '../../kubernetes/api/generated/types.ts';

export interface KubeObject {
  apiVersion?: string;
  kind?: string;
  metadata: ObjectMeta;
}

/** Names one object. */
export interface ObjectKey {
  kind: string;
  namespace?: string | undefined;
  name: string;
}

export const objectKey = (object: KubeObject): ObjectKey => ({
  kind: qualifiedKind(object),
  namespace: object.metadata.namespace,
  name: object.metadata.name,
});

// Records the requests that policies and webhooks refuse in a World.

import { getOrInsert } from '../../../base/lib/maps.ts';
import { adminUser } from '../../../cluster/config/plan.ts';
import type { AdmissionAttributes, Operation } from '../../../kubernetes/apiserver/admission/admission.ts';
import type { Refuser } from '../../../kubernetes/apiserver/admission/refusal.ts';
import type { KubernetesObject } from '../../../kubernetes/client/index.ts';
import { keyOf } from '../scenario.ts';

/** A request and its retries. */
export interface RefusedRequest {
  by: Refuser;
  operation: Operation;
  kind: string;
  subresource: string;
  /** Of the object. The name is empty if it was yet to be generated. */
  metadata: KubernetesObject['metadata'];
  /** It came from the set-up or a disruption, which do not retry as controllers do. */
  isFromAdmin: boolean;
  firstAt: number;
  lastAt: number;
}

export const refusedKey = ({ kind, metadata }: RefusedRequest): string => keyOf({ kind, ...metadata });

export class RefusalLog {
  readonly #requests = new Map<string, RefusedRequest>();

  add(by: Refuser, attributes: AdmissionAttributes): void {
    const { operation, resource, subresource, namespace, object, old, user, context } = attributes;
    const { generateName, labels, ownerReferences } = (old ?? object)?.metadata ?? {};
    const isGenerated = operation === 'CREATE' && generateName !== undefined;
    const name = isGenerated ? '' : attributes.name || (object?.metadata.name ?? '');
    const metadata = { name, namespace, labels, ownerReferences } as RefusedRequest['metadata'];
    const request = { by, operation, kind: resource.kind, subresource, metadata, isFromAdmin: user.name === adminUser };
    const now = context.env.clock.now();
    getOrInsert(this.#requests, JSON.stringify(request), () => ({ ...request, firstAt: now, lastAt: now })).lastAt =
      now;
  }

  all(): RefusedRequest[] {
    return [...this.#requests.values()];
  }
}

// CSR strategy: the server records the requester, approvers write conditions, and signers write the certificate
// (pkg/registry/certificates/certificates/strategy.go). Validation is in certificate-validation.ts.

import { rfc3339 } from '../../../base/env/clock.ts';
import type { CertificateSigningRequest, CertificateSigningRequestCondition } from '../../api/generated/types.ts';
import { deepCopy, type KubeObject } from '../object.ts';
import type { Strategy } from '../registry/strategy.ts';
import type { RequestContext } from '../request/context.ts';
import { validateRequest, validateRequestUpdate } from './certificate-validation.ts';

const asRequest = (object: KubeObject) => object as unknown as CertificateSigningRequest;

/** Fills in missing condition timestamps. */
function stamp(conditions: CertificateSigningRequestCondition[], old: CertificateSigningRequest, now: string): void {
  for (const condition of conditions) {
    const before = old.status?.conditions?.find(
      ({ type, status, lastTransitionTime }) =>
        type === condition.type && status === condition.status && lastTransitionTime !== undefined,
    );
    condition.lastUpdateTime ??= now;
    condition.lastTransitionTime ??= before?.lastTransitionTime ?? now;
  }
}

const timeOf = (context: RequestContext) => rfc3339(context.env.clock.now());

/** Reverts a signer's edits to Approved and Denied conditions. Validation rejects additions and removals. */
function preserveDecisions(conditions: CertificateSigningRequestCondition[], old: CertificateSigningRequest): void {
  for (const decision of ['Approved', 'Denied']) {
    const isOfDecision = ({ type }: CertificateSigningRequestCondition) => type === decision;
    const before = (old.status?.conditions ?? []).filter(isOfDecision);
    if (conditions.filter(isOfDecision).length !== before.length) continue;
    for (const [i, condition] of conditions.entries())
      if (isOfDecision(condition)) conditions[i] = deepCopy(before.shift() as CertificateSigningRequestCondition);
  }
}

export const certificateRequest: Strategy = {
  prepareForCreate(object, { user }) {
    const it = asRequest(object);
    it.spec.username = user.name;
    if (user.uid) it.spec.uid = user.uid;
    else delete it.spec.uid;
    it.spec.groups = user.groups;
    if (Object.keys(user.extra).length > 0) it.spec.extra = user.extra;
    else delete it.spec.extra;
  },
  prepareForUpdate(object, old) {
    object['spec'] = old['spec'];
  },
  validate: (object) => validateRequest(asRequest(object), undefined),
  validateUpdate: (object, old) => validateRequestUpdate(asRequest(object), asRequest(old), 'main'),
  subresources: {
    approval: {
      prepare(object, old, context) {
        const conditions = asRequest(object).status?.conditions ?? [];
        stamp(conditions, asRequest(old), timeOf(context));
        object['spec'] = deepCopy(old['spec']);
        const { conditions: _, ...status } = asRequest(old).status ?? {};
        object['status'] = { ...deepCopy(status), ...(conditions.length > 0 && { conditions }) };
      },
      validate: (object, old) => validateRequestUpdate(asRequest(object), asRequest(old), 'approval'),
    },
    status: {
      prepare(object, old, context) {
        object['spec'] = deepCopy(old['spec']);
        const conditions = asRequest(object).status?.conditions ?? [];
        preserveDecisions(conditions, asRequest(old));
        stamp(conditions, asRequest(old), timeOf(context));
      },
      validate: (object, old) => validateRequestUpdate(asRequest(object), asRequest(old), 'status'),
    },
  },
};

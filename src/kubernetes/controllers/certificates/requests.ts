// CertificateSigningRequest (CSR) helpers shared by the certificate controllers.

import type { CertificateSigningRequest } from '../../api/generated/types.ts';
import { findCondition } from '../../client/conditions.ts';
import type { Resource } from '../../client/index.ts';

export const requests: Resource<CertificateSigningRequest> = {
  group: 'certificates.k8s.io',
  version: 'v1',
  resource: 'certificatesigningrequests',
  kind: 'CertificateSigningRequest',
  namespaced: false,
};

/** Whether a request has a condition of this type ("Approved", "Denied", "Failed"). */
export const has = ({ status }: CertificateSigningRequest, type: string): boolean =>
  findCondition(status?.conditions, type) !== undefined;

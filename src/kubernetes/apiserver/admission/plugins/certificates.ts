// CertificateApproval and CertificateSigning require the verb "approve" or "sign" on a CSR's signer.
// CertificateSubjectRestriction rejects client certificates for system:masters (plugin/pkg/admission/certificates).

import { deepEqual } from '../../../../base/lib/deep-equal.ts';
import { hexOf } from '../../../../base/lib/encoding/bytes.ts';
import type { CertificateSigningRequest } from '../../../api/generated/types.ts';
import { newForbidden } from '../../../api/status.ts';
import { DerError, derChildren, derElement, pemBytes } from '../../../api/util/der.ts';
import type { Authorizer } from '../../auth/authorizer.ts';
import type { AdmissionAttributes, AdmissionPlugin } from '../admission.ts';

const group = 'certificates.k8s.io';

function isUpdate({ operation, resource, subresource }: AdmissionAttributes, wantedSubresource: string): boolean {
  const { group: requestGroup, resource: plural } = resource;
  return (
    operation === 'UPDATE' &&
    requestGroup === group &&
    plural === 'certificatesigningrequests' &&
    subresource === wantedSubresource
  );
}

/** Authorizes the verb for the signer, then for its domain's wildcard. Throws Forbidden. */
function requirePermission(authorizer: Authorizer, attributes: AdmissionAttributes, verb: 'approve' | 'sign'): void {
  const { user, resource, name, old } = attributes;
  const { signerName } = (old as unknown as CertificateSigningRequest).spec;
  const common = { user, verb, isResource: true, namespace: '', group, version: '*', subresource: '', path: '' };
  const may = (signer: string) =>
    authorizer.authorize({ ...common, resource: 'signers', name: signer }).decision === 'allow';
  if (may(signerName) || may(`${signerName.split('/')[0]}/*`)) return;
  throw newForbidden(
    resource.groupResource,
    name,
    `user not permitted to ${verb} requests with signerName ${JSON.stringify(signerName)}`,
  );
}

export const certificateApproval = (authorizer: () => Authorizer): AdmissionPlugin => ({
  name: 'CertificateApproval',
  validate(attributes) {
    if (isUpdate(attributes, 'approval')) requirePermission(authorizer(), attributes, 'approve');
  },
});

export const certificateSigning = (authorizer: () => Authorizer): AdmissionPlugin => ({
  name: 'CertificateSigning',
  validate(attributes) {
    if (!isUpdate(attributes, 'status')) return;
    const now = (attributes.object as unknown as CertificateSigningRequest).status;
    const before = (attributes.old as unknown as CertificateSigningRequest).status;
    if (now?.certificate === before?.certificate && deepEqual(now?.conditions ?? [], before?.conditions ?? [])) return;
    requirePermission(authorizer(), attributes, 'sign');
  },
});

const clientSigner = 'kubernetes.io/kube-apiserver-client';
const masters = 'system:masters';
/** The object identifier 2.5.4.10, DER-encoded, in hexadecimal. */
const organizationName = '55040a';

/** The organizations in the subject of a PEM certificate request (RFC 2986, 4.1). Throws a DerError. */
function organizationsOf(pem: string): string[] {
  const bytes = pemBytes(pem, 'CERTIFICATE REQUEST');
  if (!bytes) throw new DerError('PEM block type must be CERTIFICATE REQUEST');
  const [info] = derChildren(bytes, derElement(bytes, 0));
  const [, subject] = info ? derChildren(bytes, info) : [];
  if (!subject) throw new DerError('malformed certificate request');
  const hex = (from: number, to: number) => hexOf(bytes.subarray(from, to));
  const out: string[] = [];
  for (const names of derChildren(bytes, subject))
    for (const name of derChildren(bytes, names)) {
      const [type, value] = derChildren(bytes, name);
      if (type && value && hex(type.start, type.end) === organizationName)
        out.push(new TextDecoder().decode(bytes.subarray(value.start, value.end)));
    }
  return out;
}

export const certificateSubjectRestriction: AdmissionPlugin = {
  name: 'CertificateSubjectRestriction',
  validate({ operation, resource, subresource, name, object }) {
    if (operation !== 'CREATE' || resource.group !== group || subresource !== '' || !object) return;
    if (resource.resource !== 'certificatesigningrequests') return;
    const { signerName, request } = (object as unknown as CertificateSigningRequest).spec;
    if (signerName !== clientSigner) return;
    const refuse = (why: string) => newForbidden(resource.groupResource, name, why);
    let organizations: string[];
    try {
      organizations = organizationsOf(atob(request));
    } catch (error) {
      throw refuse(`failed to parse CSR: ${(error as Error).message}`);
    }
    if (organizations.includes(masters))
      throw refuse(`use of ${signerName} signer with ${masters} group is not allowed`);
  },
};

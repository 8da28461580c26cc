import { withCrypto } from '../../../src/base/env/crypto.ts';
import { parseCertificate } from '../../../src/cluster/kubeadm-files/certificates.ts';
import type { CertificateSigningRequest } from '../../../src/kubernetes/api/generated/types.ts';
import { proofOf } from '../../../src/kubernetes/controllers/certificates/client-proof.ts';
import type { Look } from '../../../src/lessons/check.ts';
import { nodeFile } from '../../_helpers/control-plane.ts';
import { criterion, must, same, saved } from '../../_helpers/criteria.ts';
import { allow, grantsAtLeast, grantsAtMost, grantsToNoOther, readBindings } from '../../_helpers/rbac.ts';

const hour = 3_600_000;

async function certificate(look: Look) {
  const name = `${look.values.user}.crt`;
  const parsed = parseCertificate(await saved(look, name));
  must(parsed, `${name} is not a certificate in PEM format.`);
  return parsed;
}

export const checks = {
  certificate: criterion(async (look, { ns, user }) => {
    const issued = await certificate(look);
    same('The common name', issued.subjectName.getField('CN').join(', '), user);
    same('The organization', issued.subjectName.getField('O').join(', '), `${ns}-developers`);
    const authority = parseCertificate(await nodeFile(look, 'controlplane', '/etc/kubernetes/pki/ca.crt'));
    const isSigned = await withCrypto(() => issued.verify({ publicKey: authority?.publicKey, signatureOnly: true }));
    must(isSigned, `The certificate is signed by ${issued.issuer}, not by the cluster's CA.`);
    const proof = await proofOf(issued.toString('pem'), await saved(look, `${user}.key`)).catch(() => undefined);
    must(proof, `${user}.key is not the private key of the certificate.`);
    const name = `${ns}-${user}`;
    const request = await look.get<CertificateSigningRequest>(
      `/apis/certificates.k8s.io/v1/certificatesigningrequests/${name}`,
    );
    // Kubernetes deletes a request an hour after its approval.
    if (!request && look.cluster.clock.now() - issued.notBefore.getTime() > hour) return;
    must(request, `There is no CertificateSigningRequest named ${name}.`);
    must(
      parseCertificate(atob(request.status?.certificate ?? ''))?.equal(issued),
      `${user}.crt was not issued for the request ${name}.`,
    );
  }),
  lifetime: criterion(async (look, { days }) => {
    const { notBefore, notAfter } = await certificate(look);
    same('The validity in hours', Math.round((notAfter.getTime() - notBefore.getTime()) / hour), Number(days) * 24);
  }),
  access: criterion(async (look, { ns = '', user = '', resource }) => {
    const bindings = await readBindings(look);
    const group = `${ns}-developers`;
    const colleague = { name: user, groups: [group] };
    const required = { namespace: ns, rules: allow(['get', 'list'], resource) };
    grantsAtMost(bindings, colleague, required);
    grantsAtLeast(bindings, { name: `Another member of ${group}`, groups: [group] }, required);
    grantsToNoOther(bindings, ns, colleague, group);
  }),
};

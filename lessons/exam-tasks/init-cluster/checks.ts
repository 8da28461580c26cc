import { parseCertificate, profileOf } from '../../../src/cluster/kubeadm-files/certificates.ts';
import type { Deployment } from '../../../src/kubernetes/api/generated/types.ts';
import { nodeFile, nodeIsReady } from '../../_helpers/control-plane.ts';
import { criterion, must } from '../../_helpers/criteria.ts';

export const checks = {
  certificate: criterion(async (look, { name = '' }) => {
    const certificate = parseCertificate(await nodeFile(look, 'controlplane', '/etc/kubernetes/pki/apiserver.crt'));
    must(certificate && profileOf(certificate).dnsNames?.includes(name), `apiserver.crt is not valid for ${name}.`);
  }),
  ready: criterion(async (look, { node1 }) => {
    for (const node of ['controlplane', node1]) await nodeIsReady(look, node);
    const dns = await look.get<Deployment>('/apis/apps/v1/namespaces/kube-system/deployments/coredns');
    must(dns?.status?.availableReplicas, 'CoreDNS has no available pod.');
  }),
};

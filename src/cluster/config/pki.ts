// The certificates of the page's cluster: the CA and the API server's serving certificate.

import type { KeyPairPem } from '../../kubernetes/controllers/certificates/authority.ts';
import type { ClusterConfig } from './config.ts';

/** The API server's address for pods. It is virtual: each Linux node serves it locally. */
export const advertiseAddress = { address: '172.18.0.1', port: 6443 };

export interface ClusterPki {
  authority: KeyPairPem;
  apiServer: KeyPairPem;
  /** What the control-plane nodes of a kubeadm-style cluster also share. */
  kubeadm?: Record<'etcd' | 'frontProxy' | 'serviceAccount', KeyPairPem>;
}

/** The first IP address is that of the `kubernetes` Service: the subnet's address with a last byte of 1. */
export const apiServerNames = ({ serviceSubnet }: { serviceSubnet: string }) => ({
  dnsNames: ['kubernetes', 'kubernetes.default', 'kubernetes.default.svc', 'kubernetes.default.svc.cluster.local'],
  ipAddresses: [serviceSubnet.replace(/\d+\/\d+$/, '1'), advertiseAddress.address],
});

const validityYears = 10;

/** The certificates last as long as the CA, because nothing renews them. `now`: cluster ms. */
export async function makePki(config: ClusterConfig, now: number): Promise<ClusterPki> {
  const { openAuthority } = await import('../../kubernetes/controllers/certificates/authority.ts');
  const pairOf = ({ certificate, key }: KeyPairPem) => ({ certificate, key });
  const selfSigned = async (name: string) => pairOf(await openAuthority(now, undefined, name));
  const authority = await openAuthority(now);
  const { dnsNames, ipAddresses } = apiServerNames(config.networking);
  const apiServer = await authority.issueServer(
    [...dnsNames, 'localhost'],
    [...ipAddresses, '127.0.0.1'],
    validityYears,
  );
  const kubeadm = config.kubeadm && {
    etcd: await selfSigned('etcd-ca'),
    frontProxy: await selfSigned('front-proxy-ca'),
    serviceAccount: await selfSigned('sa'),
  };
  return { authority: pairOf(authority), apiServer, ...(kubeadm && { kubeadm }) };
}

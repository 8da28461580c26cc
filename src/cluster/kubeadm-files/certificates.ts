// The certificates and kubeconfigs that kubeadm manages. Upstream: cmd/kubeadm/app/phases/{certs,kubeconfig}.

import { toYaml } from '../../base/lib/encoding/yaml.ts';
import { parseIp } from '../../kubernetes/api/util/ip.ts';
import '../../base/lib/reflect-metadata.ts';
import {
  ExtendedKeyUsage,
  ExtendedKeyUsageExtension,
  SubjectAlternativeNameExtension,
  X509Certificate,
} from '@peculiar/x509';
import { withCrypto } from '../../base/env/crypto.ts';
import { base64OfBytes } from '../../base/lib/encoding/base64.ts';
import { toBytes } from '../../base/lib/encoding/bytes.ts';
import { attempt } from '../../base/lib/errors.ts';
import { apiServerNames, type ClusterPki } from '../../cluster/config/pki.ts';
import {
  type Authority,
  type CertificateProfile,
  type KeyPairPem,
  openAuthority,
} from '../../kubernetes/controllers/certificates/authority.ts';
import { endpointOf } from './configuration.ts';
import { type ControlPlaneNode, kubernetesDir, pkiDir } from './layout.ts';

export const authorityNames = ['ca', 'etcd/ca', 'front-proxy-ca'] as const;
type AuthorityName = (typeof authorityNames)[number];

const client = (ca: AuthorityName, commonName: string, ...organizations: string[]) => ({
  ca,
  profile: (): CertificateProfile => ({ commonName, organizations, usages: ['clientAuth'] }),
});

const etcdMember = ({ node }: ControlPlaneNode): CertificateProfile => ({
  commonName: node.name,
  usages: ['serverAuth', 'clientAuth'],
  dnsNames: [node.name, 'localhost'],
  ipAddresses: [node.ip, '127.0.0.1'],
});

function apiServer({ node, configuration }: ControlPlaneNode): CertificateProfile {
  const { networking, apiServer } = configuration;
  const { dnsNames, ipAddresses } = apiServerNames(networking);
  const names = new Set([
    node.name,
    ...dnsNames.map((name) => name.replace('cluster.local', networking.dnsDomain)),
    ...ipAddresses,
    node.ip,
    endpointOf(configuration, node.ip).replace(/:\d+$/, ''),
    ...(apiServer?.certSANs ?? []),
  ]);
  return {
    commonName: 'kube-apiserver',
    usages: ['serverAuth'],
    dnsNames: [...names].filter((name) => !parseIp(name)),
    ipAddresses: [...names].filter((name) => parseIp(name)),
  };
}

/** By the name of a kubeconfig, or the path of a key pair in the PKI directory without its extension. */
export const managedCertificates: Record<
  string,
  { ca: AuthorityName; profile(node: ControlPlaneNode): CertificateProfile }
> = {
  'admin.conf': client('ca', 'kubernetes-admin', 'kubeadm:cluster-admins'),
  apiserver: { ca: 'ca', profile: apiServer },
  'apiserver-etcd-client': client('etcd/ca', 'kube-apiserver-etcd-client'),
  'apiserver-kubelet-client': client('ca', 'kube-apiserver-kubelet-client', 'kubeadm:cluster-admins'),
  'controller-manager.conf': client('ca', 'system:kube-controller-manager'),
  'etcd/healthcheck-client': client('etcd/ca', 'kube-etcd-healthcheck-client'),
  'etcd/peer': { ca: 'etcd/ca', profile: etcdMember },
  'etcd/server': { ca: 'etcd/ca', profile: etcdMember },
  'front-proxy-client': client('front-proxy-ca', 'front-proxy-client'),
  'scheduler.conf': client('ca', 'system:kube-scheduler'),
  'super-admin.conf': client('ca', 'kubernetes-super-admin', 'system:masters'),
};

/** The kubelet renews its own certificate, so `kubeadm certs` leaves it out. */
export const issuedCertificates: typeof managedCertificates = {
  ...managedCertificates,
  'kubelet.conf': {
    ca: 'ca',
    profile: ({ node }) => client('ca', `system:node:${node.name}`, 'system:nodes').profile(),
  },
};

const encode = (text: string) => base64OfBytes(toBytes(text));

export const kubeconfigText = (server: string, ca: string, name: string, user: object): string =>
  toYaml({
    apiVersion: 'v1',
    kind: 'Config',
    clusters: [{ name: 'kubernetes', cluster: { server, 'certificate-authority-data': encode(ca) } }],
    contexts: [{ name: `${name}@kubernetes`, context: { cluster: 'kubernetes', user: name } }],
    'current-context': `${name}@kubernetes`,
    users: [{ name, user }],
  });

export const embeddedPair = ({ certificate, key }: KeyPairPem) => ({
  'client-certificate-data': encode(certificate),
  'client-key-data': encode(key),
});

/** The service account key, "sa", has a public key in place of a certificate. */
export function keyPairPaths(name: string) {
  const extension = name === 'sa' ? 'pub' : 'crt';
  return { certificate: `${pkiDir}/${name}.${extension}`, key: `${pkiDir}/${name}.key` };
}

function pairFiles(name: string, { certificate, key }: KeyPairPem): Record<string, string> {
  const paths = keyPairPaths(name);
  return { [paths.certificate]: certificate, [paths.key]: key };
}

function authorityOf(name: string, { authority, kubeadm }: ClusterPki): KeyPairPem {
  if (!kubeadm) throw new Error("the cluster's PKI was not generated for kubeadm");
  const { etcd, frontProxy, serviceAccount } = kubeadm;
  if (name === 'etcd/ca') return etcd;
  if (name === 'front-proxy-ca') return frontProxy;
  if (name === 'sa') {
    const publicKey = new X509Certificate(serviceAccount.certificate).publicKey.toString('pem');
    return { ...serviceAccount, certificate: `${publicKey}\n` };
  }
  return authority;
}

/** One of the `authorityNames`, or "sa". They are fixed when the cluster is created. */
export const authorityFiles = (name: string, pki: ClusterPki) => pairFiles(name, authorityOf(name, pki));

/** Issues one of the `issuedCertificates`. */
export async function issuedFiles(
  name: string,
  authority: Authority,
  layout: ControlPlaneNode,
): Promise<Record<string, string>> {
  const profile = issuedCertificates[name]!.profile(layout);
  const pair = await withCrypto(() => authority.issue(profile));
  if (!name.endsWith('.conf')) return pairFiles(name, pair);
  const { configuration, node } = layout;
  const endpoint = name.endsWith('admin.conf') ? endpointOf(configuration, node.ip) : `${node.ip}:6443`;
  const text = kubeconfigText(`https://${endpoint}`, authority.certificate, profile.commonName, embeddedPair(pair));
  return { [`${kubernetesDir}/${name}`]: text };
}

/** Contents by absolute path. `now` is the cluster's time, in milliseconds. */
export async function certificateFiles(layout: ControlPlaneNode, pki: ClusterPki, now: number) {
  const files = authorityFiles('sa', pki);
  for (const ca of authorityNames) {
    Object.assign(files, authorityFiles(ca, pki));
    const authority = await withCrypto(() => openAuthority(now, authorityOf(ca, pki)));
    for (const [name, entry] of Object.entries(managedCertificates)) {
      if (entry.ca === ca) Object.assign(files, await issuedFiles(name, authority, layout));
    }
  }
  return files;
}

/** Undefined unless the text has a valid PEM certificate. */
export function parseCertificate(pem: string): X509Certificate | undefined {
  return attempt(() => (pem.includes('-----BEGIN CERTIFICATE-----') ? new X509Certificate(pem) : undefined));
}

export function profileOf(certificate: X509Certificate): CertificateProfile {
  const names = certificate.getExtension(SubjectAlternativeNameExtension)?.names.items ?? [];
  const namesOf = (type: string) => names.filter((name) => name.type === type).map(({ value }) => value);
  const usages = certificate.getExtension(ExtendedKeyUsageExtension)?.usages;
  return {
    commonName: certificate.subjectName.getField('CN')[0] ?? '',
    organizations: certificate.subjectName.getField('O'),
    usages: (['serverAuth', 'clientAuth'] as const).filter(
      (usage) => usages?.includes(ExtendedKeyUsage[usage]) ?? true,
    ),
    dnsNames: namesOf('dns'),
    ipAddresses: namesOf('ip'),
  };
}

/** Whether a PEM bundle contains a certificate. */
export const includesCertificate = (bundle: string, certificate: string): boolean =>
  bundle.replace(/\s/g, '').includes(certificate.replace(/\s/g, ''));

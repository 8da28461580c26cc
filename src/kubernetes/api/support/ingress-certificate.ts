// The names in the self-signed certificate that ingress-nginx presents for a host without a usable TLS Secret.

export const fakeCertificate = {
  commonName: 'Kubernetes Ingress Controller Fake Certificate',
  organization: 'Acme Co',
  dnsName: 'ingress.local',
};

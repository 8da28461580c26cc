// How a proxy requests its certificate from istiod. The private key never leaves the proxy.

export const certificatePath = '/certificate';

export interface CertificateRequest {
  csr: string;
  /** In milliseconds. Default: 24 hours. */
  lifetime?: number;
}

export interface CertificateResponse {
  /** Leaf first. */
  chain: string;
  root: string;
}

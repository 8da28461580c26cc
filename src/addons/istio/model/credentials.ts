// Reads the certificates that a `credentialName` refers to.

import type { UpstreamTls } from '../../routing/model.ts';
import type { Snapshot } from './snapshot.ts';

/** The proxy cannot check a certificate revocation list, so it must not trust a CA that comes with one. */
export const hasCrl = (data: Record<string, string> | undefined): boolean => Boolean(data?.['ca.crl'] || data?.crl);

/** Accepts the keys of both TLS and generic Secrets. The CA may be in a second Secret, "NAME-cacert". */
export function readCredential(
  { secrets }: Snapshot,
  namespace: string,
  name: string,
): (Pick<UpstreamTls, 'certificate' | 'privateKey' | 'caCertificates'> & { hasCrl: boolean }) | undefined {
  const [main, ca] = [name, `${name}-cacert`].map(
    (wanted) => secrets.find(({ metadata }) => metadata.namespace === namespace && metadata.name === wanted)?.data,
  );
  if (!main && !ca) return undefined;
  const read = (data: typeof main, generic: string, standard: string) => {
    const text = atob(data?.[generic] ?? data?.[standard] ?? '').trimStart();
    // The proxy would treat this as the path of a file.
    return text === '' || text.startsWith('/') ? undefined : text;
  };
  return {
    certificate: read(main, 'cert', 'tls.crt'),
    privateKey: read(main, 'key', 'tls.key'),
    caCertificates: read(ca ?? main, 'cacert', 'ca.crt'),
    hasCrl: hasCrl(ca ?? main),
  };
}

// The identity with which the API server calls extension API servers.

import type { Clock } from '../../base/env/clock.ts';
import { withCrypto } from '../../base/env/crypto.ts';
import { loadModule } from '../../base/env/load-module.ts';
import { earliestDate } from '../../base/lib/async/date-steps.ts';
import { frontProxyClientName } from '../../kubernetes/apiserver/apiregistration/authentication-trust.ts';
import type { ApiServerConfig } from '../../kubernetes/apiserver/config.ts';
import type { ClusterPki } from '../config/pki.ts';

/** Nothing renews the certificate while the server runs. */
const validityYears = 10;

type FrontProxy = NonNullable<ApiServerConfig['frontProxy']>;

/**
 * The front proxy needs a CA of its own, or whoever got a certificate from the cluster's could claim to be any user.
 * Only kubeadm stores one.
 */
export function frontProxyOf(
  clock: Clock,
  { authority, kubeadm }: Pick<ClusterPki, 'authority' | 'kubeadm'>,
): FrontProxy {
  async function issue(): ReturnType<FrontProxy> {
    const { openAuthority, siblingAuthority } = await loadModule(
      () => import('../../kubernetes/controllers/certificates/authority.ts'),
    );
    const now = earliestDate(clock);
    return withCrypto(async () => {
      const ca = await openAuthority(
        now,
        kubeadm?.frontProxy ?? (await siblingAuthority(now, authority, 'front-proxy-ca')),
      );
      const { certificate: cert, key } = await ca.issue(
        { commonName: frontProxyClientName, usages: ['clientAuth'] },
        validityYears,
      );
      return { ca: ca.certificate, keyPair: { cert, key } };
    });
  }
  let issued: ReturnType<FrontProxy> | undefined;
  return () => {
    issued ??= issue();
    return issued;
  };
}

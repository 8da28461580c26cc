// Warns about a TLS Secret with an unparsable certificate or key (pkg/registry/core/secret: warningsForSecret; Go's
// tls.X509KeyPair). Does not check that the key matches the certificate.

import { pemBlockError } from '../../../base/lib/tls/pem-blocks.ts';
import type { Secret } from '../../api/generated/types.ts';
import type { KubeObject } from '../object.ts';

export function secretWarnings(object: KubeObject): string[] {
  const { type, data } = object as unknown as Secret;
  if (type !== 'kubernetes.io/tls') return [];
  const error = pemBlockError(atob(data?.['tls.crt'] ?? ''), atob(data?.['tls.key'] ?? ''));
  return error ? [error] : [];
}

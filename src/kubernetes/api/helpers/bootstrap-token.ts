// Bootstrap tokens authenticate a new node before it has a certificate. Each is a Secret in kube-system. Upstream:
// k8s.io/cluster-bootstrap.

import { textOfBase64 } from '../../../base/lib/encoding/base64.ts';
import type { Secret } from '../generated/types.ts';
import { parseTime } from '../time.ts';

const tokenIdPattern = /^[a-z0-9]{6}$/;

const field = ({ data }: Secret, name: string) => textOfBase64(data?.[name] ?? '');

export const isBootstrapSecret = ({ type, metadata }: Secret): boolean =>
  type === 'bootstrap.kubernetes.io/token' && metadata.namespace === 'kube-system';

/** The expiry time in ms. An unparsable time counts as expired. */
export function expirationOf(secret: Secret): number {
  const text = field(secret, 'expiration');
  if (text === '') return Number.POSITIVE_INFINITY;
  return parseTime(text) ?? Number.NEGATIVE_INFINITY;
}

/** The token in a Secret, if it has not expired and allows this usage. */
export function usableToken(secret: Secret, usage: 'authentication' | 'signing', now: number) {
  const { name, deletionTimestamp } = secret.metadata;
  if (!isBootstrapSecret(secret) || deletionTimestamp || expirationOf(secret) <= now) return undefined;
  const id = field(secret, 'token-id');
  const key = field(secret, 'token-secret');
  if (!tokenIdPattern.test(id) || name !== `bootstrap-token-${id}` || key === '') return undefined;
  if (field(secret, `usage-bootstrap-${usage}`) !== 'true') return undefined;
  return { id, key, groups: field(secret, 'auth-extra-groups').split(',').filter(Boolean) };
}

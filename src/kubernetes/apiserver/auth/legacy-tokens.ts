// Legacy service account tokens, stored in kubernetes.io/service-account-token Secrets (pkg/serviceaccount/legacy.go).
// They never expire, but are valid only while the Secret contains them.

import type { Secret } from '../../api/generated/types.ts';
import type { Catalog } from '../registry/catalog.ts';
import type { UserInfo } from '../request/context.ts';

export const legacyIssuer = 'kubernetes/serviceaccount';
export const tokenSecretType = 'kubernetes.io/service-account-token';

const prefix = 'kubernetes.io/serviceaccount';
const claim = {
  namespace: `${prefix}/namespace`,
  secret: `${prefix}/secret.name`,
  name: `${prefix}/service-account.name`,
  uid: `${prefix}/service-account.uid`,
} as const;

export interface LegacyClaims extends Record<(typeof claim)[keyof typeof claim], string> {
  iss: typeof legacyIssuer;
  sub: string;
}

export interface LegacyAccount {
  namespace: string;
  secret: string;
  name: string;
  uid: string;
}

export const legacyClaims = ({ namespace, secret, name, uid }: LegacyAccount): LegacyClaims => ({
  iss: legacyIssuer,
  [claim.namespace]: namespace,
  [claim.secret]: secret,
  [claim.name]: name,
  [claim.uid]: uid,
  sub: `system:serviceaccount:${namespace}:${name}`,
});

/** The user of a verified token. Undefined if its Secret lacks it, or its account was deleted or recreated. */
export async function legacyUser(catalog: Catalog, token: string, claims: LegacyClaims): Promise<UserInfo | undefined> {
  const namespace = claims[claim.namespace];
  const name = claims[claim.name];
  const uid = claims[claim.uid];
  const secret = await catalog.registry('', 'secrets').find(namespace, claims[claim.secret]);
  const storedToken = (secret?.object as Secret | undefined)?.data?.['token'];
  if (secret?.object.metadata.deletionTimestamp || storedToken !== btoa(token)) return undefined;
  const account = await catalog.registry('', 'serviceaccounts').find(namespace, name);
  if (account?.object.metadata.uid !== uid || account.object.metadata.deletionTimestamp) return undefined;
  const groups = ['system:serviceaccounts', `system:serviceaccounts:${namespace}`, 'system:authenticated'];
  return { name: claims.sub, uid, groups, extra: {} };
}

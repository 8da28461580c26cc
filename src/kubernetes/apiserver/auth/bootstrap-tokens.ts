// Authenticates bootstrap tokens such as "abcdef.0123456789abcdef" (plugin/pkg/auth/authenticator/token/bootstrap).

import type { Clock } from '../../../base/env/clock.ts';
import type { Secret } from '../../api/generated/types.ts';
import { usableToken } from '../../api/helpers/bootstrap-token.ts';
import type { Catalog } from '../registry/catalog.ts';
import type { TokenAuthenticator } from './authenticator.ts';

const tokenPattern = /^(?<id>[a-z0-9]{6})\.(?<key>[a-z0-9]{16})$/;
const groupPattern = /^system:bootstrappers:[a-z0-9:-]{0,255}[a-z0-9]$/;

function constantTimeEqual(a: string, b: string): boolean {
  let difference = a.length ^ b.length;
  for (let i = 0; i < a.length; i++) difference |= a.charCodeAt(i) ^ b.charCodeAt(i);
  return difference === 0;
}

export const bootstrapTokens =
  (catalog: Catalog, clock: Clock): TokenAuthenticator =>
  async (bearerToken) => {
    const { id, key } = tokenPattern.exec(bearerToken)?.groups ?? {};
    if (!key) return undefined;
    const secret = await catalog.registry('', 'secrets').find('kube-system', `bootstrap-token-${id}`);
    const token = secret && usableToken(secret.object as Secret, 'authentication', clock.now());
    if (!token || !constantTimeEqual(key, token.key)) return undefined;
    if (!token.groups.every((group) => groupPattern.test(group))) return undefined;
    const groups = ['system:bootstrappers', ...new Set(token.groups.sort()), 'system:authenticated'];
    return { name: `system:bootstrap:${id}`, uid: '', groups, extra: {} };
  };

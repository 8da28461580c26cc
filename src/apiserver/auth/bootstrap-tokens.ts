// Authenticates bootstrap tokens such as "abcdef.0123456789abcdef" (plugin/pkg/auth/authenticator/token/bootstrap).

import type { Secret } from '../../api/generated/types.ts';
import { usableToken } from '../../api/helpers/bootstrap-token.ts';
import type { Clock } from '../../env/clock.ts';
import type { Catalog } from '../registry/catalog.ts';
import type { TokenAuthenticator } from './authenticator.ts';

/** Constant-time comparison. */
const isSame = (a: string, b: string) =>
  [...a].reduce((differs, letter, i) => differs | (letter.charCodeAt(0) ^ b.charCodeAt(i)), a.length ^ b.length) === 0;

export const bootstrapTokens =
  (catalog: Catalog, clock: Clock): TokenAuthenticator =>
  async (shown) => {
    const [, id, key] = /^([a-z0-9]{6})\.([a-z0-9]{16})$/.exec(shown) ?? [];
    if (!key) return undefined;
    const secret = await catalog.registry('', 'secrets').find('kube-system', `bootstrap-token-${id}`);
    const token = secret && usableToken(secret.object as Secret, 'authentication', clock.now());
    if (!token || !isSame(key, token.key)) return undefined;
    if (!token.groups.every((group) => /^system:bootstrappers:[a-z0-9:-]{0,255}[a-z0-9]$/.test(group)))
      return undefined;
    const groups = ['system:bootstrappers', ...new Set(token.groups.sort()), 'system:authenticated'];
    return { name: `system:bootstrap:${id}`, uid: '', groups, extra: {} };
  };

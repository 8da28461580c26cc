// Authenticates requests by bearer token or client certificate (apiserver/pkg/authentication, endpoints/filters).

import { newUnauthorized } from '../../api/status.ts';
import { textOfBase64 } from '../../lib/encoding/base64.ts';
import { attempt } from '../../lib/errors.ts';
import type { UserInfo } from '../request/context.ts';

export interface StaticToken {
  token: string;
  user: string;
  uid?: string;
  groups: string[];
}

/** Returns the user, or undefined for an unrecognized token. Throws Unauthorized for a recognized, invalid one. */
export type TokenAuthenticator = (token: string) => Promise<UserInfo | undefined>;

export const anonymous: UserInfo = {
  name: 'system:anonymous',
  uid: '',
  groups: ['system:unauthenticated'],
  extra: {},
};

/**
 * Carries the client certificate's identity from the trusted proxy that terminates TLS (the bridge), as "<key>
 * <identity>". The key authenticates the proxy. The header is stripped from all other requests.
 */
export const certificateHeader = 'x-drydock-client-certificate';

export class Authenticator {
  readonly #static = new Map<string, UserInfo>();
  readonly #others: readonly TokenAuthenticator[];
  readonly #frontKey: string | undefined;
  readonly #allowAnonymous: boolean;
  /** Cache of certificate users, by header value. */
  readonly #certified = new Map<string, UserInfo>();

  constructor(
    tokens: readonly StaticToken[],
    others: readonly TokenAuthenticator[],
    frontKey: string | undefined,
    allowAnonymous = true,
  ) {
    for (const { token, user, uid, groups } of tokens)
      this.#static.set(token, { name: user, uid: uid ?? '', groups: [...groups, 'system:authenticated'], extra: {} });
    this.#others = others;
    this.#frontKey = frontKey;
    this.#allowAnonymous = allowAnonymous;
  }

  /** Throws Unauthorized for invalid credentials. Without any, the user is system:anonymous, if that is enabled. */
  async authenticate(request: Request): Promise<UserInfo> {
    const certificate = this.#certificate(request.headers.get(certificateHeader));
    if (typeof certificate === 'object') return certificate;
    const header = request.headers.get('authorization') ?? '';
    const match = /^bearer +(\S+)\s*$/i.exec(header);
    const token = match?.[1] ?? webSocketToken(request);
    if (token === undefined) {
      if (certificate === 'worthless' || /^bearer/i.test(header) || !this.#allowAnonymous) throw newUnauthorized();
      return anonymous;
    }
    const known = await this.identify(token);
    if (!known) throw newUnauthorized();
    return known;
  }

  /** The identity asserted by the proxy. An untrusted certificate does not fall back to anonymous access. */
  #certificate(header: string | null): UserInfo | 'worthless' | undefined {
    if (header === null || this.#frontKey === undefined) return undefined;
    const known = this.#certified.get(header);
    if (known) return known;
    const [given, encoded = ''] = header.split(' ');
    if (given !== this.#frontKey) return undefined;
    if (encoded === '-') return 'worthless';
    const user = certified(JSON.parse(textOfBase64(encoded)) as Certified);
    if (this.#certified.size >= 1000) this.#certified.clear();
    this.#certified.set(header, user);
    return user;
  }

  async identify(token: string): Promise<UserInfo | undefined> {
    const known = this.#static.get(token);
    if (known) return known;
    for (const other of this.#others) {
      const user = await other(token);
      if (user) return user;
    }
    return undefined;
  }
}

/** The identity in a verified client certificate. */
export interface Certified {
  user: string;
  groups: string[];
  fingerprint?: string;
}

/** Authenticates tokens that carry a client certificate, using `verify`. */
export const certificateTokens =
  (verify: ((token: string) => Promise<Certified | undefined>) | undefined): TokenAuthenticator =>
  async (token) => {
    const holder = token.startsWith('x509.') ? await verify?.(token) : undefined;
    return holder && certified(holder);
  };

function certified({ user, groups, fingerprint }: Certified): UserInfo {
  return {
    name: user,
    uid: '',
    groups: groups.includes('system:authenticated') ? groups : [...groups, 'system:authenticated'],
    extra: fingerprint ? { 'authentication.kubernetes.io/credential-id': [`X509SHA256=${fingerprint}`] } : {},
  };
}

/** Browsers cannot set headers on a WebSocket, so the token is sent as a subprotocol. */
function webSocketToken(request: Request): string | undefined {
  const protocols = request.headers.get('sec-websocket-protocol') ?? '';
  const prefix = 'base64url.bearer.authorization.k8s.io.';
  const found = protocols
    .split(',')
    .map((text) => text.trim())
    .find((text) => text.startsWith(prefix));
  if (!found) return undefined;
  return attempt(() => atob(found.slice(prefix.length).replaceAll('-', '+').replaceAll('_', '/')));
}

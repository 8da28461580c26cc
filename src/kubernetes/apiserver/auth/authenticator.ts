// Authenticates requests by bearer token or client certificate (apiserver/pkg/authentication, endpoints/filters).

import { textOfBase64 } from '../../../base/lib/encoding/base64.ts';
import { attempt } from '../../../base/lib/errors.ts';
import { certificateHeader } from '../../api/endpoints/client-certificate.ts';
import { newUnauthorized } from '../../api/status.ts';
import type { UserInfo } from '../request/context.ts';

const maxCachedCertificates = 1000;
const bearerHeader = /^bearer +(?<token>\S+)\s*$/i;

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

/** `hasKey`: a TLS handshake proved possession of the private key, so the token needs no signature. */
export type CertificateVerifier = (token: string, hasKey?: boolean) => Promise<Certified | undefined>;

export class Authenticator {
  readonly #static = new Map<string, UserInfo>();
  readonly #others: readonly TokenAuthenticator[];
  readonly #frontKey: string | undefined;
  readonly #allowAnonymous: boolean;
  readonly #verify: CertificateVerifier | undefined;
  /** Cache of certificate users, by header value. */
  readonly #certified = new Map<string, UserInfo>();

  constructor(
    tokens: readonly StaticToken[],
    others: readonly TokenAuthenticator[],
    frontKey: string | undefined,
    allowAnonymous = true,
    verify?: CertificateVerifier,
  ) {
    for (const { token, user, uid, groups } of tokens)
      this.#static.set(token, { name: user, uid: uid ?? '', groups: [...groups, 'system:authenticated'], extra: {} });
    this.#others = others;
    this.#frontKey = frontKey;
    this.#allowAnonymous = allowAnonymous;
    this.#verify = verify;
  }

  /** Throws Unauthorized for invalid credentials. Without any, the user is system:anonymous, if that is enabled. */
  async authenticate(request: Request): Promise<UserInfo> {
    const forwarded = request.headers.get(certificateHeader);
    const certificate = forwarded && (await this.#certificate(forwarded));
    if (certificate && certificate !== 'untrusted') return certificate;
    const header = request.headers.get('authorization') ?? '';
    const token = bearerHeader.exec(header)?.groups?.['token'] ?? webSocketToken(request);
    if (token === undefined) {
      if (certificate === 'untrusted' || /^bearer/i.test(header) || !this.#allowAnonymous) throw newUnauthorized();
      return anonymous;
    }
    const known = await this.identify(token);
    if (!known) throw newUnauthorized();
    return known;
  }

  /** The identity asserted by the proxy. An untrusted certificate does not fall back to anonymous access. */
  async #certificate(header: string): Promise<UserInfo | 'untrusted' | undefined> {
    const known = this.#certified.get(header);
    if (known) return known;
    const [frontKey, encoded = ''] = header.split(' ');
    if (frontKey !== this.#frontKey) return undefined;
    // The proxy sends "-" for a certificate that it could not verify.
    if (encoded === '-') return 'untrusted';
    // Not cached, because the certificate expires.
    if (encoded.startsWith('x509.')) return this.#holder(encoded, true).then((user) => user ?? 'untrusted');
    const user = certified(JSON.parse(textOfBase64(encoded)) as Certified);
    if (this.#certified.size >= maxCachedCertificates) this.#certified.clear();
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
    return token.startsWith('x509.') ? this.#holder(token) : undefined;
  }

  async #holder(token: string, hasKey?: boolean): Promise<UserInfo | undefined> {
    const holder = await this.#verify?.(token, hasKey);
    return holder && certified(holder);
  }
}

/** The identity in a verified client certificate. */
interface Certified {
  user: string;
  groups: string[];
  fingerprint?: string;
}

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

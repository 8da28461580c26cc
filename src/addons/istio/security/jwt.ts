// Verifies a JWT. jose checks the signature; claims are checked in Envoy's order and reported with its messages.

import { compactVerify, decodeJwt, decodeProtectedHeader, type JWK, type JWTPayload } from 'jose';
import { withCrypto } from '../../../base/env/crypto.ts';
import { isNotYetValid, type ValidationDates } from '../../../base/lib/async/date-steps.ts';
import { attempt, messageOf } from '../../../base/lib/errors.ts';
import { isObject } from '../../../base/lib/is-object.ts';
import type { Result } from '../../../base/lib/result.ts';
import type { JwtProvider } from '../api/security/config.ts';

const clockSkewSeconds = 60;
const maxQuotedLength = 200;
const schemeOrTrailingSlash = /^https?:\/\/|\/$/g;
const keyTypes = [
  { algorithms: /^[RP]S(256|384|512)$/, kty: 'RSA' },
  { algorithms: /^ES(256|384|512)$/, kty: 'EC' },
  { algorithms: /^HS(256|384|512)$/, kty: 'oct' },
  { algorithms: /^EdDSA$/, kty: 'OKP' },
];

export interface JwtFailure {
  /** The body of the response. */
  error: string;
  /** Default: 401. */
  status?: number;
  /** More detail, for the request's record only. */
  cause?: string;
}

type JwtResult = { provider: JwtProvider } & (JwtFailure | { claims: JWTPayload });

interface Jwt {
  token: string;
  alg: string;
  kty: string;
  kid?: string;
  claims: JWTPayload;
}

const quote = (value: unknown) => JSON.stringify(value)?.slice(0, maxQuotedLength) ?? 'not set';
const audiencesOf = ({ aud = [] }: JWTPayload) => [aud].flat();

const malformed = (error: string): Result<Jwt> => ({ ok: false, error });

function parseJwt(token: string): Result<Jwt> {
  if (token.split('.').length !== 3) {
    return malformed('Jwt is not in the form of Header.Payload.Signature with two dots and 3 sections');
  }
  const header = attempt(() => decodeProtectedHeader(token));
  if (!header) return malformed('Jwt header is an invalid JSON');
  const { alg, kid } = header;
  if (typeof alg !== 'string') return malformed('Jwt header [alg] field is required and must be a string');
  const kty = keyTypes.find(({ algorithms }) => algorithms.test(alg))?.kty;
  if (!kty) return malformed('Jwt header [alg] is not supported');
  const claims = attempt(() => decodeJwt(token));
  if (!claims) return malformed('Jwt payload is an invalid JSON');
  for (const name of ['iss', 'sub', 'jti']) {
    if (name in claims && typeof claims[name] !== 'string') {
      return malformed(`Jwt payload [${name}] field is not a string`);
    }
  }
  for (const name of ['iat', 'nbf', 'exp']) {
    if (name in claims && typeof claims[name] !== 'number') {
      return malformed(`Jwt payload [${name}] field is not an integer`);
    }
  }
  if (audiencesOf(claims).some((audience) => typeof audience !== 'string')) {
    return malformed('Jwt payload [aud] field is not a string or string list');
  }
  return { ok: true, value: { token, alg, kty, kid, claims } };
}

function checkClaims(
  claims: JWTPayload,
  { audiences = [] }: JwtProvider,
  dates: ValidationDates,
): JwtFailure | undefined {
  const { nbf, exp } = claims;
  const seconds = Math.floor(dates.now / 1000);
  if (nbf !== undefined && isNotYetValid((nbf - clockSkewSeconds) * 1000, dates)) {
    return { error: 'Jwt not yet valid', cause: `it becomes valid in ${nbf - seconds} s on the cluster's clock` };
  }
  if (exp !== undefined && exp < seconds - clockSkewSeconds) {
    return { error: 'Jwt is expired', cause: `it expired ${seconds - exp} s ago on the cluster's clock` };
  }
  const normalize = (audience: string) => audience.replace(schemeOrTrailingSlash, '');
  const actual = audiencesOf(claims).map(normalize);
  if (audiences.length === 0 || audiences.some((audience) => actual.includes(normalize(audience)))) return undefined;
  const cause = `its audience is ${quote(claims.aud)}, and the rule accepts ${quote(audiences)}`;
  return { error: 'Audiences in Jwt are not allowed', status: 403, cause };
}

/** jose caches imported keys by object identity. */
const keySets = new WeakMap<JwtProvider, JWK[]>();

function keysOf(provider: JwtProvider): JWK[] {
  const cached = keySets.get(provider);
  if (cached) return cached;
  const keys = attempt<JWK[]>(() => JSON.parse(provider.jwks ?? '').keys.filter(isObject)) ?? [];
  keySets.set(provider, keys);
  return keys;
}

async function checkSignature({ token, alg, kty, kid }: Jwt, provider: JwtProvider): Promise<JwtFailure | undefined> {
  if (provider.error) {
    return { error: provider.jwks ? 'Jwt verification fails' : 'Jwks remote fetch is failed', cause: provider.error };
  }
  const keys = keysOf(provider);
  if (keys.length === 0) return { error: "Jwks doesn't have any valid public key" };
  let failure: JwtFailure = {
    error: "Jwks doesn't have key to match kid or alg from Jwt",
    cause: `its key ID is ${quote(kid)} and its algorithm is ${alg}`,
  };
  for (const key of keys) {
    if (key.kty !== kty) continue;
    if (key.alg && key.alg !== alg) continue;
    if (kid && key.kid && key.kid !== kid) continue;
    try {
      await withCrypto(() => compactVerify(token, key, { algorithms: [alg] }));
      return undefined;
    } catch (error) {
      failure = { error: 'Jwt verification fails', cause: messageOf(error) };
    }
  }
  return failure;
}

/** Succeeds if one of the providers, of which there is at least one, accepts the token. */
export async function verifyJwt(
  token: string,
  providers: readonly JwtProvider[],
  dates: ValidationDates,
): Promise<JwtResult> {
  const parsed = parseJwt(token);
  if (!parsed.ok) return { provider: providers[0]!, error: parsed.error };
  const jwt = parsed.value;
  const { claims } = jwt;
  let result: JwtResult = {
    provider: providers[0]!,
    error: 'Jwt issuer is not configured',
    cause: `its issuer is ${quote(claims.iss)}`,
  };
  for (const provider of providers) {
    if (provider.issuer && provider.issuer !== claims.iss) continue;
    const failure = checkClaims(claims, provider, dates) ?? (await checkSignature(jwt, provider));
    if (!failure) return { provider, claims };
    result = { provider, ...failure };
  }
  return result;
}

// RequestAuthentication: finds a request's tokens, rejects invalid ones and passes claims on. A request without a token
// is accepted; only an AuthorizationPolicy can require one.

import type { ValidationDates } from '../../../base/lib/async/date-steps.ts';
import { base64OfBytes } from '../../../base/lib/encoding/base64.ts';
import { toBytes } from '../../../base/lib/encoding/bytes.ts';
import { fieldValue, isTransportField, isValidField } from '../../../base/lib/http/head.ts';
import {
  type HttpHeaders,
  type HttpRequest,
  type HttpResponse,
  pathOf,
  queryOf,
  textResponse,
} from '../../../base/lib/http/message.ts';
import type { Exchange } from '../../routing/exchange.ts';
import { type Claims, claimAt } from '../api/security/attributes.ts';
import type { JwtProvider } from '../api/security/config.ts';
import { type JwtFailure, verifyJwt } from './jwt.ts';

type JwtExchange = Pick<Exchange, 'claims'> & {
  request: HttpRequest;
  record: Pick<Exchange['record'], 'decisions' | 'details'>;
};

interface FoundToken {
  token: string;
  location: string;
  provider: JwtProvider;
  remove?(): void;
}

/** Values from the client are cut to this length before a response or a record repeats them. */
const maxEchoedLength = 256;

const defaultLocations: Partial<JwtProvider> = {
  fromHeaders: [{ name: 'authorization', prefix: 'Bearer ' }],
  fromParams: ['access_token'],
};

function removeParameter(request: HttpRequest, name: string): void {
  const path = pathOf(request);
  const retained = request.target
    .slice(path.length + 1)
    .split('&')
    .filter((pair) => !new URLSearchParams(pair).has(name));
  request.target = retained.length > 0 ? `${path}?${retained.join('&')}` : path;
}

/** Repeated values are joined into one malformed token, so that the application never gets an unverified one. */
function* findTokens(request: HttpRequest, provider: JwtProvider): Generator<FoundToken> {
  const { headers } = request;
  const hasLocations = provider.fromHeaders?.length || provider.fromParams?.length || provider.fromCookies?.length;
  const { fromHeaders = [], fromParams = [], fromCookies = [] } = hasLocations ? provider : defaultLocations;
  for (const { name, prefix = '' } of fromHeaders) {
    const value = headers.get(name);
    if (!value?.includes(prefix)) continue;
    const isRepeated = headers.getAll(name).length > 1;
    const tokenStart = value.indexOf(prefix) + prefix.length;
    const token = isRepeated ? value : value.slice(tokenStart).trim();
    yield { token, provider, location: `header ${name.toLowerCase()}`, remove: () => headers.delete(name) };
  }
  for (const name of fromParams) {
    const token = queryOf(request).getAll(name).join();
    if (token) {
      yield { token, provider, location: `query parameter ${name}`, remove: () => removeParameter(request, name) };
    }
  }
  for (const name of fromCookies) {
    const token = headers
      .getAll('cookie')
      .flatMap((line) => line.split(';').map((cookie) => cookie.trim()))
      .filter((cookie) => cookie.startsWith(`${name}=`))
      .map((cookie) => cookie.slice(name.length + 1).replace(/^"(.*)"$/, '$1'))
      .join();
    if (token) yield { token, provider, location: `cookie ${name}` };
  }
}

const outputHeadersOf = ({ outputPayloadToHeader, outputClaimToHeaders = [] }: JwtProvider) =>
  outputClaimToHeaders.map(({ header }) => header).concat(outputPayloadToHeader ?? []);

function writeOutputs(headers: HttpHeaders, provider: JwtProvider, token: string, claims: Claims): void {
  const add = (name = '', value = '') => {
    if (isValidField(name, value) && !isTransportField(name.toLowerCase())) headers.append(name, fieldValue(value));
  };
  add(provider.outputPayloadToHeader, token.split('.')[1]);
  for (const { header, claim } of provider.outputClaimToHeaders ?? []) {
    const value = claimAt(claims, claim.split('.'));
    if (value === undefined || value === null) continue;
    add(header, typeof value === 'object' ? base64OfBytes(toBytes(JSON.stringify(value))) : String(value));
  }
}

function splitListClaims(claims: Claims, { spaceDelimitedClaims = [] }: JwtProvider): void {
  for (const name of ['scope', 'permission', ...spaceDelimitedClaims]) {
    const path = Object.hasOwn(claims, name) ? [name] : name.split('.');
    const value = claimAt(claims, path);
    if (typeof value !== 'string') continue;
    const parent = claimAt(claims, path.slice(0, -1)) as Claims;
    parent[path.at(-1)!] = value.split(' ').filter(Boolean);
  }
}

function rejection({ headers, target }: HttpRequest, { status = 401, error }: JwtFailure): HttpResponse {
  const scheme = headers.get('x-forwarded-proto') ?? 'http';
  const host = headers.get('host') ?? '';
  const url = `${scheme}://${host}${target.slice(0, maxEchoedLength)}`;
  const challenge = `Bearer realm=${JSON.stringify(url)}, error="invalid_token"`;
  return textResponse(status, error, { 'www-authenticate': challenge, 'content-type': 'text/plain' });
}

/** Sets `exchange.claims`, or returns the response that rejects the request. */
export async function authenticateRequest(
  exchange: JwtExchange,
  providers: readonly JwtProvider[],
  dates: ValidationDates,
): Promise<HttpResponse | undefined> {
  const { request, record } = exchange;
  const { headers } = request;
  function decide(message: string, provider = providers[0], { rejected = false } = {}): void {
    record.decisions.push({ type: 'jwt', message, source: provider?.source, rejected });
  }

  const found = providers.flatMap((provider) => [...findTokens(request, provider)]);
  // The application trusts these headers, so a client must not be able to set them.
  for (const name of providers.flatMap(outputHeadersOf)) headers.delete(name);
  const isPreflight =
    request.method === 'OPTIONS' && headers.get('origin') && headers.get('access-control-request-method');
  if (isPreflight) {
    decide('CORS preflight requests are not authenticated.');
    return undefined;
  }
  if (found.length === 0) {
    decide('The request has no JWT. RequestAuthentication rejects only invalid tokens.');
    return undefined;
  }

  for (const [index, { token, location, remove }] of found.entries()) {
    const same = found.filter((other) => other.location === location && other.token === token);
    const isAlreadyVerified = same[0] !== found[index];
    if (isAlreadyVerified) continue;
    const result = await verifyJwt(
      token,
      same.map(({ provider }) => provider),
      dates,
    );
    const { provider } = result;
    if ('error' in result) {
      const cause = result.cause ? `: ${result.cause}` : '';
      decide(`The JWT in the ${location} was rejected with "${result.error}"${cause}.`, provider, { rejected: true });
      record.details = `jwt_authn_access_denied{${result.error.replaceAll(' ', '_')}}`;
      return rejection(request, result);
    }
    const { claims } = result;
    const principal =
      claims.iss && claims.sub
        ? `${claims.iss}/${claims.sub}`.slice(0, maxEchoedLength)
        : 'empty, because "iss" or "sub" is missing';
    decide(`The JWT in the ${location} is valid. The request principal is ${principal}.`, provider);
    if (!provider.forwardOriginalToken) remove?.();
    writeOutputs(headers, provider, token, claims);
    splitListClaims(claims, provider);
    exchange.claims = claims;
  }
  return undefined;
}

// The attributes of a request that an AuthorizationPolicy can test, and how each is compared with a policy's values.

import { isObject } from '../../../../base/lib/is-object.ts';
import { cidrContains, parseCidrBlock, parseIp } from '../../../../kubernetes/api/util/ip.ts';

export type Claims = Record<string, unknown>;

export interface Attributes {
  /** The client's identity, from its verified certificate, without "spiffe://". */
  principal?: string;
  sourceIp: string;
  /** The original client according to X-Forwarded-For. Default: `sourceIp`. */
  remoteIp?: string;
  destinationIp: string;
  destinationPort: number;
  serverName?: string;
  /** Absent for TCP. `path` is normalized and has no query; `claims` are those of a verified JWT. */
  http?: { method: string; path: string; header(name: string): string | undefined; claims?: Claims };
}

interface Attribute {
  /** Only strings and lists of strings can match. */
  read(request: Attributes): unknown;
  matches(pattern: string, value: string, request: Attributes): boolean;
  isValid?(pattern: string): boolean;
  needs?: 'mtls' | 'http' | 'jwt';
}

/** Exact, "prefix*", "*suffix", or "*" for any value that is not empty. */
function matchesString(pattern: string, value: string): boolean {
  if (pattern === '*') return value !== '';
  if (pattern.startsWith('*')) return value.endsWith(pattern.slice(1));
  return pattern.endsWith('*') ? value.startsWith(pattern.slice(0, -1)) : value === pattern;
}

/** "*" may appear anywhere. */
function matchesGlob(pattern: string, value: string): boolean {
  const [first = '', ...middle] = pattern.split('*');
  const last = middle.pop();
  if (last === undefined) return value === pattern;
  let position = first.length;
  for (const part of middle) {
    const found = value.indexOf(part, position);
    if (found < 0) return false;
    position = found + part.length;
  }
  return value.startsWith(first) && value.slice(position).endsWith(last);
}

const isTemplate = (pattern: string) => /\{\*\*?\}/.test(pattern);

const operatorOrLiteral = /^(\{\*\*?\}|[^*{}]*)$/;
const operatorAfterDoubleStar = /\{\*\*\}.*\{/;

/** Operators are whole segments, and none follows {**}. */
const isValidTemplate = (pattern: string) =>
  pattern.split('/').every((segment) => operatorOrLiteral.test(segment)) && !operatorAfterDoubleStar.test(pattern);

function matchesPath(pattern: string, path: string): boolean {
  if (!isTemplate(pattern)) return matchesString(pattern, path);
  const expected = pattern.split('/');
  const actual = path.split('/');
  // {**} absorbs the surplus segments.
  if (expected.includes('{**}')) actual.splice(expected.indexOf('{**}'), actual.length - expected.length);
  if (actual.length !== expected.length) return false;
  return expected.every((segment, index) => {
    if (segment === '{**}') return true;
    if (segment === '{*}') return actual[index] !== '';
    return segment === actual[index];
  });
}

function requestPrincipal({ iss, sub }: Claims = {}): string | undefined {
  return iss && sub ? `${iss}/${sub}` : undefined;
}

/** As in Istio, the pattern's last slash separates issuer from subject, and a wildcard does not cross it. */
function matchesRequestPrincipal(pattern: string, { iss, sub }: Claims = {}): boolean {
  if (typeof iss !== 'string' || typeof sub !== 'string') return false;
  const slash = pattern.lastIndexOf('/');
  if (slash < 0) {
    if (pattern.startsWith('*')) return matchesString(pattern, sub);
    return pattern.endsWith('*') && matchesString(pattern, iss);
  }

  const issuer = pattern.slice(0, slash);
  const subject = pattern.slice(slash + 1);
  if (pattern.startsWith('*')) return matchesString(issuer, iss) && sub === subject;
  if (iss !== issuer) return false;
  return subject.endsWith('*') ? sub.startsWith(subject.slice(0, -1)) : sub === subject;
}

export function claimAt(claims: Claims | undefined, path: readonly string[]): unknown {
  let value: unknown = claims;
  for (const name of path) {
    if (!isObject(value) || !Object.hasOwn(value, name)) return undefined;
    value = value[name];
  }
  return value;
}

function parseBlock(text: string) {
  if (text.includes('/')) return parseCidrBlock(text);
  const addressBits = text.includes(':') ? 128 : 32;
  return parseCidrBlock(`${text}/${addressBits}`);
}

const address = (read: Attribute['read']): Attribute => ({
  read,
  isValid: (pattern) => parseBlock(pattern) !== undefined,
  matches(pattern, value) {
    const block = parseBlock(pattern);
    const ip = parseIp(value);
    return block !== undefined && ip !== undefined && cidrContains(block, ip);
  },
});

/** An attribute of the principal, DOMAIN/ns/NAMESPACE/sa/ACCOUNT: the groups that `parts` captures, joined with "/". */
const identity = (parts: RegExp, matches: Attribute['matches']): Attribute => ({
  needs: 'mtls',
  read: ({ principal }) => principal?.match(parts)?.slice(1).join('/'),
  matches,
});

const claim = (path: string[]): Attribute => ({
  needs: 'jwt',
  read: ({ http }) => claimAt(http?.claims, path),
  matches: matchesString,
});

const header = (name: string): Attribute => ({
  needs: 'http',
  read: ({ http }) => http?.header(name),
  matches: (pattern, value) => pattern === '*' || matchesString(pattern, value),
});

const attributes = new Map(
  Object.entries<Attribute>({
    'source.principal': identity(/(.+)/, matchesString),
    'source.trustDomain': identity(/^([^/]+)\//, matchesGlob),
    'source.namespace': identity(/\/ns\/([^/]+)\//, matchesGlob),
    'source.serviceAccount': identity(/\/ns\/([^/]+)\/sa\/([^/]+)/, (pattern, value) => pattern === value),
    'source.ip': address(({ sourceIp }) => sourceIp),
    'remote.ip': address(({ remoteIp, sourceIp }) => remoteIp ?? sourceIp),
    'destination.ip': address(({ destinationIp }) => destinationIp),
    'destination.port': {
      read: ({ destinationPort }) => String(destinationPort),
      isValid: (pattern) => /^\d+$/.test(pattern) && Number(pattern) <= 65535,
      matches: (pattern, value) => Number(pattern) === Number(value),
    },
    'connection.sni': { read: ({ serverName }) => serverName, matches: matchesString },
    'request.auth.principal': {
      ...claim([]),
      read: ({ http }) => requestPrincipal(http?.claims),
      matches: (pattern, _, { http }) => matchesRequestPrincipal(pattern, http?.claims),
    },
    'request.auth.audiences': claim(['aud']),
    'request.auth.presenter': claim(['azp']),
    method: { needs: 'http', read: ({ http }) => http?.method, matches: matchesString },
    host: { ...header('host'), matches: (pattern, value) => matchesString(pattern.toLowerCase(), value.toLowerCase()) },
    path: {
      needs: 'http',
      read: ({ http }) => http?.path,
      isValid: (pattern) => !isTemplate(pattern) || isValidTemplate(pattern),
      matches: matchesPath,
    },
  }),
);

const headerKey = /^request\.headers\[(?<name>[^\]]+)\]$/;
/** A nested claim is written as `[outer][inner]`. */
const claimKey = /^request\.auth\.claims\[(?<path>.+)\]$/;

/** Undefined for an unknown key. */
export function attributeOf(key: string): Attribute | undefined {
  const headerName = headerKey.exec(key)?.groups?.name;
  if (headerName) return header(headerName.toLowerCase());
  const claimPath = claimKey.exec(key)?.groups?.path;
  return claimPath ? claim(claimPath.split('][')) : attributes.get(key);
}

// The supported ingress-nginx annotations and their valid values. The API server warns about all others.
//
// Invariants: a value that is unquoted in nginx's configuration is always a single token; an annotation that restricts
// access is either enforced or denies all requests.

import type { Ingress } from '../generated/types.ts';
import { isIp, parseCidr } from '../names.ts';

export const annotationPrefix = 'nginx.ingress.kubernetes.io/';

interface Validator {
  test(value: string): boolean;
}

/** The items of a value that is a list. */
export const itemsOf = (value = ''): string[] =>
  value
    .split(',')
    .map((item) => item.trim())
    .filter(Boolean);

const listOf = (isValid: (item: string) => boolean): Validator => ({
  test: (value) => itemsOf(value).length > 0 && itemsOf(value).every(isValid),
});

const any = /^/;
/** Go's spellings of a boolean. */
const yes = /^(1|t|T|true|True|TRUE)$/;
const no = /^(0|f|F|false|False|FALSE)$/;
const flag: Validator = { test: (value) => yes.test(value) || no.test(value) };
const count = /^\d{1,9}$/;
const word = /^[\w.-]+$/;
const path = /^\/[\w./~%#?=&-]*$/;
const url = /^https?:\/\/[^\s"\\]+$/;
const authUrl = /^(https?|\$scheme):\/\/[^\s"\\/?]+[^\s"\\]*$/;
const urlOrPath = /^(https?:\/\/|\$scheme:\/\/|\/)[^\s"\\]*$/;
const redirectCode = /^30[12378]$/;
const nameWithOptionalNamespace = /^([a-z0-9-]+\/)?[a-z0-9.-]+$/;
/** Any text except "off", which disables authentication in nginx, and without "$", which starts a variable. */
const realm = /^(?!off$)[^$]*$/;
/** "*", or an origin such as "https://*.example.com:8443". */
const corsOrigin = /^(\*|[a-z]+:\/\/(\*\.)?[\w.-]+(:\d+)?)$/;
const words = listOf((item) => /^[\w*-]+$/.test(item));
const addresses = listOf((item) => isIp(item) || parseCidr(item) !== undefined);

const known = {
  'rewrite-target': any,
  'use-regex': flag,
  'ssl-redirect': flag,
  'force-ssl-redirect': flag,
  'app-root': path,
  'permanent-redirect': url,
  'permanent-redirect-code': redirectCode,
  'temporal-redirect': url,
  canary: flag,
  'canary-weight': count,
  'canary-weight-total': /^[1-9]\d{0,8}$/,
  'canary-by-header': /^[\w-]+$/,
  'canary-by-header-value': /^.+$/,
  'canary-by-header-pattern': /^.+$/,
  'canary-by-cookie': word,
  affinity: /^cookie$/,
  'affinity-mode': /^balanced$/,
  'session-cookie-name': word,
  'session-cookie-path': path,
  'session-cookie-max-age': count,
  'session-cookie-expires': count,
  'upstream-hash-by': /^[\w${}.-]+$/,
  'auth-type': /^basic$/,
  'auth-secret': nameWithOptionalNamespace,
  'auth-secret-type': /^auth-(file|map)$/,
  'auth-realm': realm,
  'auth-url': authUrl,
  'auth-method': /^(GET|HEAD|POST|PUT|PATCH|DELETE|CONNECT|OPTIONS|TRACE)$/,
  'auth-signin': urlOrPath,
  'auth-signin-redirect-param': word,
  'auth-response-headers': { test: (value) => itemsOf(value).every((item) => /^[\w-]+$/.test(item)) },
  'auth-request-redirect': /^[^\s"\\]+$/,
  'auth-always-set-cookie': flag,
  'enable-global-auth': flag,
  satisfy: /^(any|all)$/,
  'whitelist-source-range': addresses,
  'allowlist-source-range': addresses,
  'denylist-source-range': addresses,
  'limit-rps': count,
  'limit-rpm': count,
  'limit-burst-multiplier': /^[1-9]\d{0,3}$/,
  'limit-connections': /^\d{1,4}$/,
  'enable-cors': flag,
  'cors-allow-origin': listOf((item) => corsOrigin.test(item)),
  'cors-allow-methods': words,
  'cors-allow-headers': words,
  'cors-expose-headers': words,
  'cors-allow-credentials': flag,
  'cors-max-age': count,
  'backend-protocol': /^(https?|auto_http)$/i,
  'upstream-vhost': /^[\w.:-]+$/,
  'x-forwarded-prefix': path,
  'proxy-body-size': /^\d{1,9}[kmg]?$/i,
  'proxy-connect-timeout': /^\d{1,6}$/,
  'proxy-read-timeout': /^\d{1,6}$/,
  'proxy-send-timeout': /^\d{1,6}$/,
} satisfies Record<string, Validator>;

type Name = keyof typeof known;
export type IngressOptions = Readonly<Partial<Record<Name, string>>>;

export interface IngressAnnotations {
  options: IngressOptions;
  /** Annotations whose name or value is unsupported. */
  ignored: { name: string; hasOtherValues: boolean; denies: boolean }[];
  /** The first ignored annotation that restricts access. The Ingress then fails closed, and denies all requests. */
  deniedBy?: string;
}

/** Whole families of names, so that a member that we do not know also denies. A snippet may contain any restriction. */
const protections = [
  /^(auth|limit|cors-allow)-/,
  /(source-range|snippet)s?$/,
  /^enable-(modsecurity|owasp-core-rules)$/,
  /^(satisfy|force-ssl-redirect|ssl-ciphers|backend-protocol|proxy-ssl-verify)$/,
];
/** The members of those families that only tune or relax a restriction. */
const tuning = /^(auth-(cache|keepalive)|limit-(rate|whitelist|allowlist))/;

export const isProtection = (name: string): boolean =>
  protections.some((family) => family.test(name)) && !tuning.test(name);

/** Whether a setting that has no effect would have none upstream either. */
export const isSwitchedOff = (value: string): boolean => value === '' || value === 'off' || no.test(value);

export function readIngressAnnotations(annotations: Readonly<Record<string, string>> = {}): IngressAnnotations {
  const options: Partial<Record<Name, string>> = {};
  const ignored: IngressAnnotations['ignored'] = [];
  for (const [key, text] of Object.entries(annotations)) {
    if (!key.startsWith(annotationPrefix)) continue;
    const name = key.slice(annotationPrefix.length) as Name;
    const value = text.trim();
    const isKnown = Object.hasOwn(known, name);
    if (isKnown && known[name].test(value)) options[name] = known[name] === flag ? `${yes.test(value)}` : value;
    else {
      const denies = isProtection(name) && (isKnown || !isSwitchedOff(value));
      ignored.push({ name, hasOtherValues: isKnown, denies });
    }
  }
  const deniedBy = ignored.find(({ denies }) => denies)?.name;
  return deniedBy ? { options, ignored, deniedBy } : { options, ignored };
}

/** The name of the basic auth Secret: '' if it names none in its own namespace, undefined without authentication. */
export function passwordSecretOf(options: IngressOptions, namespace = ''): string | undefined {
  if (!options['auth-type']) return undefined;
  const secret = options['auth-secret'] ?? '';
  const isInOtherNamespace = secret.includes('/') && !secret.startsWith(`${namespace}/`);
  if (isInOtherNamespace) return '';
  return secret.slice(secret.lastIndexOf('/') + 1);
}

export const isCanary = ({ metadata }: Ingress): boolean =>
  readIngressAnnotations(metadata.annotations).options.canary === 'true';

/** Whether `one` takes precedence when both define the same path. */
export function isOlder(one: Ingress, other: Ingress): boolean {
  const sortKey = ({ metadata }: Ingress) => `${metadata.creationTimestamp} ${metadata.namespace}/${metadata.name}`;
  return sortKey(one) < sortKey(other);
}

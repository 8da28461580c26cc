// Validates one HTTP rule of a VirtualService.

import { quote } from '../../../kubernetes/api/status.ts';
import { regexError } from '../../routing/regex.ts';
import type {
  Destination,
  HttpMatchRequest,
  HttpRetry,
  HttpRoute,
  RouteDestination,
  StringMatch,
} from '../api/index.ts';
import { checkHost, checkPercent, checkPort, checkSubsetName, type Findings, isEmpty } from './common.ts';

const retryPolicies = [
  '5xx',
  'gateway-error',
  'reset',
  'reset-before-request',
  'connect-failure',
  'retriable-4xx',
  'refused-stream',
  'retriable-status-codes',
  'retriable-headers',
  'envoy-ratelimited',
  'http3-post-connect-failure',
  'cancelled',
  'deadline-exceeded',
  'internal',
  'resource-exhausted',
  'unavailable',
];

const headerName = /^:?[\w!#$%&'*+.^`|~-]+$/;
const authorityHeader = /^(host|:authority)$/i;
const envoyVariable = /%[A-Z_]{3,}[%(]/;
const statusCode = /^[1-5]\d\d$/;
const corsMethod = /^(\*|GET|HEAD|POST|PUT|PATCH|DELETE|CONNECT|OPTIONS|TRACE)$/;
const maxDirectResponseLength = 2 ** 20;

function* checkRegex(pattern: string, where: string): Findings {
  if (!pattern) {
    yield `${quote(where)}: regex string match should not be empty`;
    return;
  }
  if (pattern.length > 1024) {
    yield `${quote(where)}: regex is too large, max length allowed is 1024`;
    return;
  }
  const error = regexError(pattern);
  if (error) {
    yield `${quote(where)}: ${error}; Istio uses RE2 style regex-based match (https://github.com/google/re2/wiki/Syntax)`;
  }
}

function* checkStringMatch(match: StringMatch | undefined, where: string): Findings {
  if (match?.regex !== undefined) yield* checkRegex(match.regex, where);
  if (match?.prefix === '' && where === 'headers') yield `${quote(where)}: prefix string match should not be empty`;
}

function* checkHeaderName(name: string): Findings {
  if (!name) yield 'header name cannot be empty';
  else if (!headerName.test(name)) yield `header name ${name} is not a valid header name`;
}

function* checkMatch(match: HttpMatchRequest): Findings {
  for (const field of ['uri', 'scheme', 'method', 'authority'] as const) yield* checkStringMatch(match[field], field);
  for (const field of ['headers', 'withoutHeaders', 'queryParams'] as const) {
    for (const [name, value] of Object.entries(match[field] ?? {})) {
      if (field !== 'queryParams' && !name.startsWith('@request.auth.claims')) yield* checkHeaderName(name);
      yield* checkStringMatch(value, field);
    }
  }
}

function* checkHeaders(headers: HttpRoute['headers']): Findings {
  for (const side of ['request', 'response'] as const) {
    const { set, add, remove = [] } = headers?.[side] ?? {};
    const entries = [...Object.entries(set ?? {}), ...Object.entries(add ?? {})];
    const rewritesAuthority = (name: string) => side === 'request' && authorityHeader.test(name);
    const names = entries.map(([name]) => name).filter((name) => !rewritesAuthority(name));
    for (const name of [...names, ...remove]) {
      if (name.startsWith(':')) yield `invalid header ${quote(name)}: header cannot have ":" prefix`;
      else if (name.toLowerCase() === 'host') yield `invalid header ${quote(name)}: cannot set Host header`;
      else yield* checkHeaderName(name);
    }
    for (const [, value] of entries) if (/[\0\r\n]/.test(value)) yield `header value configuration ${value} is invalid`;
    for (const [name, value] of entries) {
      if (envoyVariable.test(value)) {
        yield { warning: `header ${name}: Drydock sends this value literally, without expanding Envoy's variables` };
      }
    }
  }
}

function* checkDestination({ host, subset, port }: Destination): Findings {
  if (host === '*') yield 'invalid destination host *';
  yield* checkHost(host);
  if (subset) yield* checkSubsetName(subset);
  if (port) yield* checkPort(port.number);
}

export function* checkDestinations(route: readonly RouteDestination[] = []): Findings {
  for (const { destination, weight = 0, headers } of route) {
    yield* checkDestination(destination);
    yield* checkHeaders(headers);
    if (weight < 0) yield `weight ${weight} < 0`;
  }
  if (route.length > 1 && route.every(({ weight }) => !weight)) yield 'total destination weight = 0';
}

function* checkStatus(status: number | undefined): Findings {
  if (status !== undefined && (status < 200 || status > 599)) yield `HTTP status ${status} is not in range 200-599`;
}

function* checkConflicts({
  name = '',
  route,
  redirect,
  directResponse,
  delegate,
  fault,
  rewrite,
}: HttpRoute): Findings {
  if (delegate) {
    if (redirect) yield `root HTTP route ${name} must not specify redirect`;
    if (route?.length) yield `root HTTP route ${name} must not specify route`;
  } else if (redirect || directResponse) {
    const reply = redirect ? 'redirect' : 'direct_response';
    if (route?.length) yield `HTTP route cannot contain both route and ${reply}`;
    if (fault) yield `HTTP route cannot contain both fault and ${reply}`;
    if (rewrite) yield `HTTP route rule cannot contain both rewrite and ${reply}`;
    if (redirect && directResponse) yield 'HTTP route rule cannot contain both direct_response and redirect';
  } else if (!route?.length) {
    yield 'HTTP route, redirect or direct_response is required';
  }
}

function* checkFault({ abort, delay }: NonNullable<HttpRoute['fault']>): Findings {
  if (!abort && !delay) yield 'HTTP fault injection must have an abort and/or a delay';
  if (abort?.http2Error) {
    yield 'HTTP/2 abort fault injection not supported yet';
  } else if (abort && !abort.httpStatus && !abort.grpcStatus) {
    yield { warning: 'abort configured, but error type not set' };
  }
  if (delay?.exponentialDelay) yield 'exponentialDelay not supported yet';
  yield* checkStatus(abort?.httpStatus);
  yield* checkPercent(delay?.percent);
  for (const value of [abort?.percentage?.value, delay?.percentage?.value]) {
    if (value && (value < 0.0001 || value > 100)) {
      yield `percentage ${value} is neither 0.0, nor in range [0.0001, 100.0]`;
    }
  }
}

function* checkRetries({ attempts = 0, perTryTimeout, retryOn }: HttpRetry): Findings {
  if (attempts < 0) yield 'attempts cannot be negative';
  if (attempts === 0 && (perTryTimeout || retryOn)) {
    yield 'http retry policy configured when attempts are set to 0 (disabled)';
  }
  if (!retryOn) return;
  for (const policy of retryOn.split(',')) {
    if (!retryPolicies.includes(policy) && !statusCode.test(policy)) {
      yield `${quote(policy)} is not a valid retryOn policy`;
    } else if (policy === 'envoy-ratelimited' || policy === 'retriable-headers') {
      yield { warning: `retryOn: ${policy} has no effect in this cluster: list status codes instead` };
    }
  }
}

function* checkRedirect({ redirectCode, ...target }: NonNullable<HttpRoute['redirect']>): Findings {
  if (isEmpty(target)) yield 'redirect must specify URI, authority, scheme, or port';
  if (redirectCode && (redirectCode < 300 || redirectCode > 399)) {
    yield `${redirectCode} is not a valid redirect code, must be 3xx`;
  }
  if (target.scheme && !/^https?$/.test(target.scheme)) yield 'invalid redirect scheme, must be "http" or "https"';
  if (target.port) yield* checkPort(target.port);
}

function* checkRewrite({ uri, uriRegexRewrite, authority }: NonNullable<HttpRoute['rewrite']>): Findings {
  if (uri && uriRegexRewrite) yield 'rewrite may only contain one of URI or UriRegexRewrite';
  if (!uri && !uriRegexRewrite && !authority) {
    yield 'rewrite must specify at least one of URI, UriRegexRewrite, or authority. Only one of URI or UriRegexRewrite may be specified';
  }
  if (uriRegexRewrite?.match && uriRegexRewrite.rewrite) {
    yield* checkRegex(uriRegexRewrite.match, 'HTTPRewrite.UriRegexRewrite.Match');
  } else if (uriRegexRewrite) {
    yield 'UriRegexRewrite requires both Rewrite and Match fields to be specified';
  }
}

function* checkMirrors(rule: HttpRoute): Findings {
  const { mirror, mirrors = [], mirrorPercentage, mirrorPercent = rule.mirror_percent } = rule;
  function* checkShare(name: string, value = 0): Findings {
    if (value < 0) yield `${name} must have a min value of 0 (it has ${value.toFixed(6)})`;
    if (value > 100) yield `${name} must have a max value of 100 (it has ${value.toFixed(6)})`;
  }
  if (mirror && mirrors.length > 0) yield 'HTTP route cannot contain both mirror and mirrors';
  if (mirror) yield* checkDestination(mirror);
  if (mirrorPercent !== undefined) {
    yield { warning: 'using deprecated setting "mirrorPercent", use "mirrorPercentage" instead' };
  }
  yield* checkShare('mirror_percentage', mirrorPercentage?.value ?? mirrorPercent);
  for (const { destination, percentage } of mirrors) {
    yield* checkDestination(destination);
    yield* checkShare('mirror percentage', percentage?.value);
  }
}

function* checkCors(cors: NonNullable<HttpRoute['corsPolicy']>): Findings {
  const { allowOrigins = [], allowMethods = [], allowHeaders = [], exposeHeaders = [] } = cors;
  for (const origin of allowOrigins) yield* checkStringMatch(origin, 'corsPolicy.allowOrigins');
  for (const name of [...allowHeaders, ...exposeHeaders]) yield* checkHeaderName(name);
  for (const method of allowMethods) {
    if (!corsMethod.test(method)) {
      yield `${quote(method)} is not a supported HTTP method`;
    }
  }
}

export function* checkHttpRoute(rule: HttpRoute): Findings {
  yield* checkConflicts(rule);
  for (const match of rule.match ?? []) yield* checkMatch(match);
  yield* checkHeaders(rule.headers);
  if (rule.corsPolicy) yield* checkCors(rule.corsPolicy);
  if (rule.fault) yield* checkFault(rule.fault);
  yield* checkMirrors(rule);
  if (rule.redirect) yield* checkRedirect(rule.redirect);
  yield* checkStatus(rule.directResponse?.status);
  if (Object.values(rule.directResponse?.body ?? {}).some((body) => body.length > maxDirectResponseLength)) {
    yield 'large direct_responses may impact control plane performance, must be less than 1MB';
  }
  if (rule.retries) yield* checkRetries(rule.retries);
  if (rule.rewrite) yield* checkRewrite(rule.rewrite);
  yield* checkDestinations(rule.route);
}

// Renders one route's nginx location from its Ingress's annotations: access control, direct responses and proxying.

import { type IngressOptions, itemsOf } from '../../kubernetes/api/support/ingress-annotations.ts';
import { externalAuth } from './external-auth.ts';
import type { Backend, Route } from './routes.ts';
import { block, type Declarations, literally, quoted } from './words.ts';

export const passwordsPath = (ingress: string): string => `/tmp/passwords/${ingress.replace('/', '_')}`;
export const toHttps = 'if ($asked_by = http) { return 308 https://$host$request_uri; }';

const canServe = ({ endpoints, named }: Backend) => endpoints.length > 0 || named !== undefined;
const maxRate = 1e6;
/** Percentages in `split_clients` have two decimals. */
const minSplitPercent = 0.01;
const safeCookiePath = /^[\w/.~-]+$/;

export function locationBody(route: Route, declared: Declarations): string[] {
  const { path, rewrite, options } = route;
  if (route.shut) return ['return 503;'];
  const redirectUrl = options['temporal-redirect'] ?? options['permanent-redirect'];
  const code = options['temporal-redirect'] ? 302 : (options['permanent-redirect-code'] ?? 301);
  if (redirectUrl) return [`return ${code} ${quoted(redirectUrl)};`];
  if (!canServe(route)) return ['return 503;'];

  const { key, setCookie } = affinity(route, declared);
  const lines: string[] = [];
  if (options['force-ssl-redirect'] === 'true') lines.push(toHttps);
  lines.push(...guards(route, declared), ...externalAuth(route, declared).directives, ...cors(options, declared));
  if (setCookie) lines.push(`add_header Set-Cookie ${setCookie} always;`);
  if (options['proxy-body-size']) lines.push(`client_max_body_size ${options['proxy-body-size']};`);
  for (const phase of ['connect', 'read', 'send'] as const) {
    const seconds = options[`proxy-${phase}-timeout`];
    if (seconds) lines.push(`proxy_${phase}_timeout ${seconds}s;`);
  }
  if (rewrite !== undefined) {
    const pattern = quoted(`(?i)${path}`);
    lines.push(`rewrite ${pattern} ${quoted(rewrite)} break;`);
  }
  return [...lines, ...proxyDirectives(route, key, declared)];
}

function proxyDirectives(route: Route, hashKey: string | undefined, declared: Declarations): string[] {
  const { options } = route;
  const host = options['upstream-vhost'] ?? '$asked_for';
  const lines = [
    'proxy_http_version 1.1;',
    `proxy_set_header Host ${host};`,
    'proxy_set_header Upgrade $http_upgrade;',
    'proxy_set_header Connection $connection_upgrade;',
    'proxy_set_header X-Real-IP $remote_addr;',
    'proxy_set_header X-Forwarded-For $remote_addr;',
    'proxy_set_header X-Forwarded-Host $asked_for;',
    'proxy_set_header X-Forwarded-Proto $asked_by;',
  ];
  const prefix = options['x-forwarded-prefix'];
  if (prefix) lines.push(`proxy_set_header X-Forwarded-Prefix ${quoted(prefix)};`);
  if (route.named ?? route.canary?.named) lines.push(`resolver ${route.resolver} valid=5s ipv6=off;`);
  const scheme = options['backend-protocol']?.toLowerCase() === 'https' ? 'https' : 'http';
  lines.push(`proxy_pass ${scheme}://${destination(route, hashKey, declared)};`);
  return lines;
}

function guards({ ingress, options }: Route, declared: Declarations): string[] {
  const allowed = itemsOf(options['allowlist-source-range'] ?? options['whitelist-source-range']);
  const lines = itemsOf(options['denylist-source-range']).map((range) => `deny ${range};`);
  for (const range of allowed) lines.push(`allow ${range};`);
  if (allowed.length > 0) lines.push('deny all;');

  const zone = (kind: string, rate = '') =>
    declared.name(kind, (name) => [`limit_${kind}_zone $binary_remote_addr zone=${name}:64k${rate};`], ingress);
  for (const unit of ['s', 'm'] as const) {
    const rate = Number(options[`limit-rp${unit}`] ?? 0);
    if (rate > 0) {
      const burst = Math.min(maxRate, rate * Number(options['limit-burst-multiplier'] ?? 5));
      const zoneName = zone('req', ` rate=${Math.min(maxRate, rate)}r/${unit}`);
      lines.push(`limit_req zone=${zoneName} burst=${burst} nodelay;`);
    }
  }
  const connections = Number(options['limit-connections'] ?? 0);
  if (connections > 0) lines.push(`limit_conn ${zone('conn')} ${connections};`);

  if (options['auth-type']) {
    const realm = quoted(options['auth-realm'] ?? '');
    lines.push(`auth_basic ${realm};`, `auth_basic_user_file ${passwordsPath(ingress)};`);
    lines.push('proxy_set_header Authorization "";');
  }
  if (options['satisfy']) lines.push(`satisfy ${options['satisfy']};`);
  return lines;
}

const defaultCorsHeaders =
  'DNT,Keep-Alive,User-Agent,X-Requested-With,If-Modified-Since,Cache-Control,Content-Type,Range,Authorization';

function cors(options: IngressOptions, declared: Declarations): string[] {
  if (options['enable-cors'] !== 'true') return [];
  const origins = itemsOf(options['cors-allow-origin'] ?? '*');
  const patterns = origins.map((origin) => {
    const withWildcard = literally(origin).replace('\\*', '[\\w-]+');
    return [`^${withWildcard}$`, '$http_origin'] as const;
  });
  const headers = {
    'Allow-Origin': origins.includes('*') ? '*' : declared.map('$http_origin', patterns, ''),
    'Allow-Credentials': options['cors-allow-credentials'] === 'false' ? '' : 'true',
    'Allow-Methods': options['cors-allow-methods'] ?? 'GET, PUT, POST, DELETE, PATCH, OPTIONS',
    'Allow-Headers': options['cors-allow-headers'] ?? defaultCorsHeaders,
    'Expose-Headers': options['cors-expose-headers'] ?? '',
    'Max-Age': options['cors-max-age'] ?? '1728000',
  };
  const lines: string[] = [];
  for (const [name, value] of Object.entries(headers)) {
    if (!value) continue;
    lines.push(
      `proxy_hide_header Access-Control-${name};`,
      `add_header Access-Control-${name} ${quoted(value)} always;`,
    );
  }
  return [...lines, 'if ($request_method = OPTIONS) { return 204; }'];
}

const cookieNamed = (name: string, value: string) => `(?:^|; *)${literally(name)}=${value}(?:;|$)`;

/** The load balancing key, unless round robin is used, and the header that sets the affinity cookie. */
function affinity({ path, kind, options }: Route, declared: Declarations): { key?: string; setCookie?: string } {
  const by = options['upstream-hash-by'];
  if (!options['affinity']) return by ? { key: by } : {};
  const name = options['session-cookie-name'] ?? 'INGRESSCOOKIE';
  const age = options['session-cookie-max-age'] ?? options['session-cookie-expires'];
  const defaultScope = kind !== 'Regex' && safeCookiePath.test(path) ? path : '/';
  const scope = options['session-cookie-path'] ?? defaultScope;
  const maxAge = age ? `; Max-Age=${age}` : '';
  const cookie = `${name}=$request_id; Path=${scope}${maxAge}; HttpOnly`;
  const sessionCookie = cookieNamed(name, '(?<session>[^;]+)');
  return {
    key: declared.map('$http_cookie', [[sessionCookie, '$session']], '$request_id'),
    setCookie: declared.map('$http_cookie', [[sessionCookie, '']], cookie),
  };
}

/** An upstream, or a variable that names one. A canary is chosen by header, then by cookie, then by weight. */
function destination(route: Route, key: string | undefined, declared: Declarations): string {
  function upstream({ endpoints, named }: Backend): string {
    // A name in a variable is resolved on demand rather than at nginx startup.
    if (named) return declared.map('$host', [], named.address);
    const body = endpoints.map((endpoint) => `server ${endpoint};`);
    if (key) body.unshift(`hash ${quoted(key)} consistent;`);
    return declared.name('endpoints', (name) => block(`upstream ${name}`, body));
  }

  const primary = upstream(route);
  if (!route.canary || !canServe(route.canary)) return primary;
  const { options } = route.canary;
  const canary = upstream(route.canary);

  const weight = Number(options['canary-weight'] ?? 0);
  const totalWeight = Number(options['canary-weight-total'] ?? 100);
  const share = Math.min(100, (100 * weight) / totalWeight);
  const splitClients = (name: string) =>
    block(`split_clients "lot $request_id" $${name}`, [`${share.toFixed(2)}% yes;`, '* no;']);
  let chosen = primary;
  if (share >= minSplitPercent) {
    const variable = declared.name('lot', splitClients);
    chosen = declared.map(`$${variable}`, [['yes', canary]], primary);
  }

  const cookie = options['canary-by-cookie'];
  if (cookie) {
    chosen = declared.map(
      '$http_cookie',
      [
        [cookieNamed(cookie, 'always'), canary],
        [cookieNamed(cookie, 'never'), primary],
      ],
      chosen,
    );
  }
  const header = options['canary-by-header']?.toLowerCase().replaceAll('-', '_');
  if (!header) return chosen;
  const value = options['canary-by-header-value'];
  const pattern = value ? `^${literally(value)}$` : options['canary-by-header-pattern'];
  if (pattern) return declared.map(`$http_${header}`, [[pattern, canary]], chosen);
  return declared.map(
    `$http_${header}`,
    [
      ['^always$', canary],
      ['^never$', primary],
    ],
    chosen,
  );
}

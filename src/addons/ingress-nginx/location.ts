// Renders one route's nginx location from its Ingress's annotations: access control, direct responses and proxying.

import { type IngressOptions, itemsOf } from '../../api/support/ingress-annotations.ts';
import type { Backend, Route } from './routes.ts';
import { block, type Declarations, literally, quoted } from './words.ts';

export const passwordsPath = (ingress: string): string => `/tmp/passwords/${ingress.replace('/', '_')}`;
export const toHttps = 'if ($asked_by = http) { return 308 https://$host$request_uri; }';

const canServe = ({ endpoints, named }: Backend) => endpoints.length > 0 || named !== undefined;
/** The line, if there is a value for it. */
const given = (value: string | undefined, line: (value: string) => string) => (value ? [line(value)] : []);

export function locationBody(route: Route, declared: Declarations): string[] {
  const { path, rewrite, options } = route;
  if (route.shut) return ['return 503;'];
  const moved = options['temporal-redirect'] ?? options['permanent-redirect'];
  const code = options['temporal-redirect'] ? 302 : (options['permanent-redirect-code'] ?? 301);
  if (moved) return [`return ${code} ${quoted(moved)};`];
  if (!canServe(route)) return ['return 503;'];
  const { key, setCookie } = affinity(route, declared);
  const host = options['upstream-vhost'] ?? '$asked_for';
  return [
    ...(options['force-ssl-redirect'] === 'true' ? [toHttps] : []),
    ...guards(route, declared),
    ...cors(options, declared),
    ...given(setCookie, (value) => `add_header Set-Cookie ${value} always;`),
    ...given(options['proxy-body-size'], (size) => `client_max_body_size ${size};`),
    ...(['connect', 'read', 'send'] as const).flatMap((what) =>
      given(options[`proxy-${what}-timeout`], (seconds) => `proxy_${what}_timeout ${seconds}s;`),
    ),
    ...(rewrite === undefined ? [] : [`rewrite ${quoted(`(?i)${path}`)} ${quoted(rewrite)} break;`]),
    'proxy_http_version 1.1;',
    `proxy_set_header Host ${host};`,
    'proxy_set_header Upgrade $http_upgrade;',
    'proxy_set_header Connection $connection_upgrade;',
    'proxy_set_header X-Real-IP $remote_addr;',
    'proxy_set_header X-Forwarded-For $remote_addr;',
    'proxy_set_header X-Forwarded-Host $asked_for;',
    'proxy_set_header X-Forwarded-Proto $asked_by;',
    ...given(options['x-forwarded-prefix'], (prefix) => `proxy_set_header X-Forwarded-Prefix ${quoted(prefix)};`),
    ...given((route.named ?? route.canary?.named)?.resolver, (address) => `resolver ${address} valid=5s ipv6=off;`),
    `proxy_pass ${options['backend-protocol']?.toLowerCase() ?? 'http'}://${destination(route, key, declared)};`,
  ];
}

function guards({ ingress, options }: Route, declared: Declarations): string[] {
  const allowed = itemsOf(options['allowlist-source-range'] ?? options['whitelist-source-range']);
  const zone = (kind: string, rate = '') =>
    declared.name(kind, (name) => [`limit_${kind}_zone $binary_remote_addr zone=${name}:64k${rate};`], ingress);
  const rates = (['s', 'm'] as const).flatMap((unit) => {
    const rate = Number(options[`limit-rp${unit}`] ?? 0);
    const burst = Math.min(1e6, rate * Number(options['limit-burst-multiplier'] ?? 5));
    return rate > 0
      ? `limit_req zone=${zone('req', ` rate=${Math.min(1e6, rate)}r/${unit}`)} burst=${burst} nodelay;`
      : [];
  });
  const connections = Number(options['limit-connections'] ?? 0);
  return [
    ...itemsOf(options['denylist-source-range']).map((range) => `deny ${range};`),
    ...allowed.map((range) => `allow ${range};`),
    ...(allowed.length > 0 ? ['deny all;'] : []),
    ...rates,
    ...(connections > 0 ? [`limit_conn ${zone('conn')} ${connections};`] : []),
    ...(options['auth-type']
      ? [`auth_basic ${quoted(options['auth-realm'] ?? '')};`, `auth_basic_user_file ${passwordsPath(ingress)};`]
      : []),
  ];
}

const defaultCorsHeaders =
  'DNT,Keep-Alive,User-Agent,X-Requested-With,If-Modified-Since,Cache-Control,Content-Type,Range,Authorization';

function cors(options: IngressOptions, declared: Declarations): string[] {
  if (options['enable-cors'] !== 'true') return [];
  const origins = itemsOf(options['cors-allow-origin'] ?? '*');
  const patterns = origins.map(
    (origin) => [`^${literally(origin).replace('\\*', '[\\w-]+')}$`, '$http_origin'] as const,
  );
  const headers = {
    'Allow-Origin': origins.includes('*') ? '*' : declared.map('$http_origin', patterns, ''),
    'Allow-Credentials': options['cors-allow-credentials'] === 'false' ? '' : 'true',
    'Allow-Methods': options['cors-allow-methods'] ?? 'GET, PUT, POST, DELETE, PATCH, OPTIONS',
    'Allow-Headers': options['cors-allow-headers'] ?? defaultCorsHeaders,
    'Expose-Headers': options['cors-expose-headers'] ?? '',
    'Max-Age': options['cors-max-age'] ?? '1728000',
  };
  return [
    ...Object.entries(headers).flatMap(([name, value]) =>
      value
        ? [`proxy_hide_header Access-Control-${name};`, `add_header Access-Control-${name} ${quoted(value)} always;`]
        : [],
    ),
    'if ($request_method = OPTIONS) { return 204; }',
  ];
}

const cookieNamed = (name: string, value: string) => `(?:^|; *)${literally(name)}=${value}(?:;|$)`;

/** The load balancing key, unless round robin is used, and the header that sets the affinity cookie. */
function affinity({ path, kind, options }: Route, declared: Declarations): { key?: string; setCookie?: string } {
  const by = options['upstream-hash-by'];
  if (!options['affinity']) return by ? { key: by } : {};
  const name = options['session-cookie-name'] ?? 'INGRESSCOOKIE';
  const age = options['session-cookie-max-age'] ?? options['session-cookie-expires'];
  const scope = options['session-cookie-path'] ?? (kind !== 'Regex' && /^[\w/.~-]+$/.test(path) ? path : '/');
  const cookie = `${name}=$request_id; Path=${scope}${age ? `; Max-Age=${age}` : ''}; HttpOnly`;
  const has = cookieNamed(name, '(?<session>[^;]+)');
  return {
    key: declared.map('$http_cookie', [[has, '$session']], '$request_id'),
    setCookie: declared.map('$http_cookie', [[has, '']], cookie),
  };
}

/** An upstream, or a variable that names one. A canary is chosen by header, then by cookie, then by weight. */
function destination(route: Route, key: string | undefined, declared: Declarations): string {
  // A name in a variable is resolved on demand rather than at nginx startup.
  const upstream = ({ endpoints, named }: Backend) =>
    named
      ? declared.map('$host', [], named.address)
      : declared.name('endpoints', (name) =>
          block(`upstream ${name}`, [
            ...given(key, (by) => `hash ${quoted(by)} consistent;`),
            ...endpoints.map((endpoint) => `server ${endpoint};`),
          ]),
        );
  const primary = upstream(route);
  if (!route.canary || !canServe(route.canary)) return primary;
  const { options } = route.canary;
  const canary = upstream(route.canary);
  const share = Math.min(
    100,
    (100 * Number(options['canary-weight'] ?? 0)) / Number(options['canary-weight-total'] ?? 100),
  );
  const splitClients = (name: string) =>
    block(`split_clients "lot $request_id" $${name}`, [`${share.toFixed(2)}% yes;`, '* no;']);
  let chosen =
    share >= 0.01 ? declared.map(`$${declared.name('lot', splitClients)}`, [['yes', canary]], primary) : primary;
  const cookie = options['canary-by-cookie'];
  if (cookie)
    chosen = declared.map(
      '$http_cookie',
      [
        [cookieNamed(cookie, 'always'), canary],
        [cookieNamed(cookie, 'never'), primary],
      ],
      chosen,
    );
  const header = options['canary-by-header']?.toLowerCase().replaceAll('-', '_');
  if (!header) return chosen;
  const value = options['canary-by-header-value'];
  const pattern = value ? `^${literally(value)}$` : options['canary-by-header-pattern'];
  return declared.map(
    `$http_${header}`,
    pattern
      ? [[pattern, canary]]
      : [
          ['^always$', canary],
          ['^never$', primary],
        ],
    chosen,
  );
}

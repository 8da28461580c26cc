// Renders `auth-url`: before it proxies a request, nginx sends its headers to an authentication service. A 2xx response
// admits the request, 401 and 403 are passed on, and anything else gives 500. Upstream: the authreq annotations.

import { type IngressOptions, itemsOf } from '../../kubernetes/api/support/ingress-annotations.ts';
import type { Route } from './routes.ts';
import { block, type Declarations, quoted } from './words.ts';

export interface ExternalAuth {
  /** For the route's own location. */
  directives: string[];
  /** The internal locations that those refer to, for the route's server. */
  locations: string[][];
}

/** Our equivalents of the variables that upstream's configuration defines. */
const variables: Readonly<Record<string, string>> = {
  $scheme: '$asked_by',
  $pass_access_scheme: '$asked_by',
  $best_http_host: '$asked_for',
  $req_id: '$request_id',
};

/** The characters of a request URI that would be misread in a query parameter. */
const escapes = { '%': '%25', '&': '%26', '+': '%2B', ';': '%3B' };
const maxEscapes = 24;

/**
 * Upstream's $escaped_request_uri comes from a module that our nginx lacks. Here, each map escapes one more character
 * of "DONE REST", which is unambiguous because a request URI has no spaces.
 */
function escapedRequestUri(declared: Declarations): string {
  const plain = `[^${Object.keys(escapes).join('')}]*`;
  const steps = Object.entries(escapes).map(
    ([character, escaped]) =>
      [`^(?<done>\\S*) (?<plain>${plain})[${character}](?<rest>.*)`, `$done\${plain}${escaped} $rest`] as const,
  );
  let state = ' $request_uri';
  for (let i = 0; i < maxEscapes; i++) state = declared.map(quoted(state), steps, state);
  return declared.map(state, [['^(?<done>\\S*) (?<rest>.*)', '$done$rest']], '');
}

function withVariables(text: string, declared: Declarations): string {
  const translate = (name: string) => (name === '$escaped_request_uri' ? escapedRequestUri(declared) : variables[name]);
  return quoted(text.replace(/\$\w+/g, (name) => translate(name) ?? name));
}

function subrequest({ options, resolver }: Route, url: string, declared: Declarations): string[] {
  const { origin = '', host = '' } = /^(?<origin>[^/]+\/\/(?<host>[^/?:]*)[^/?]*)/.exec(url)?.groups ?? {};
  // Without a path, nginx would send that of the internal location.
  const path = url.slice(origin.length).replace(/^(?!\/)/, '/');
  const method = options['auth-method'];
  const headers = {
    Host: host,
    'Content-Length': '',
    'X-Forwarded-Proto': '',
    'X-Forwarded-For': '$remote_addr',
    'X-Real-IP': '$remote_addr',
    'X-Request-ID': '$request_id',
    'X-Original-URL': '$scheme://$http_host$request_uri',
    'X-Original-Method': '$request_method',
    'X-Sent-From': 'nginx-ingress-controller',
    'X-Auth-Request-Redirect': options['auth-request-redirect'] ?? '$request_uri',
    ...(method && { 'X-Original-URI': '$request_uri', 'X-Scheme': '$scheme' }),
  };
  return [
    // The route's own location limits the body.
    'client_max_body_size 0;',
    'proxy_pass_request_body off;',
    'proxy_http_version 1.1;',
    'proxy_ssl_server_name on;',
    ...(method ? [`proxy_method ${method};`] : []),
    ...Object.entries(headers).map(([name, value]) => `proxy_set_header ${name} ${withVariables(value, declared)};`),
    ...(resolver ? [`resolver ${resolver} valid=5s ipv6=off;`] : []),
    // A name in a variable is resolved on demand rather than at nginx startup.
    `set $auth_url ${withVariables(origin + path, declared)};`,
    'proxy_pass $auth_url;',
  ];
}

/** The sign-in URL, with the original URL as a parameter unless it has that one already. */
function signInUrl(url: string, options: IngressOptions): string {
  const absolute = url.startsWith('/') ? `$scheme://$best_http_host${url}` : url;
  const parameter = options['auth-signin-redirect-param'] ?? 'rd';
  const [, query] = url.split('?');
  if (new URLSearchParams(query).get(parameter)) return absolute;
  return `${absolute}${query ? '&' : '?'}${parameter}=$scheme://$http_host$escaped_request_uri`;
}

/** The backend gets the service's value of each header, and never the client's. */
const responseHeaders = (options: IngressOptions) =>
  itemsOf(options['auth-response-headers']).flatMap((name, i) => [
    `auth_request_set $auth_header_${i} $upstream_http_${name.toLowerCase().replaceAll('-', '_')};`,
    `proxy_set_header ${name} $auth_header_${i};`,
  ]);

export function externalAuth(route: Route, declared: Declarations): ExternalAuth {
  const { options } = route;
  const url = options['auth-url'];
  if (!url || route.shut) return { directives: [], locations: [] };
  const name = declared.name('auth', () => [], route.ingress);
  const always = options['auth-always-set-cookie'] === 'true' ? ' always' : '';
  const directives = [
    `auth_request /_external-${name};`,
    'auth_request_set $auth_cookie $upstream_http_set_cookie;',
    `add_header Set-Cookie $auth_cookie${always};`,
    ...responseHeaders(options),
  ];
  const locations = [block(`location = /_external-${name}`, ['internal;', ...subrequest(route, url, declared)])];

  const signIn = options['auth-signin'];
  if (signIn) {
    const redirect = `return 302 ${withVariables(signInUrl(signIn, options), declared)};`;
    directives.push(`error_page 401 = @${name};`);
    locations.push(block(`location @${name}`, ['add_header Set-Cookie $auth_cookie;', redirect]));
  }
  return { directives, locations };
}

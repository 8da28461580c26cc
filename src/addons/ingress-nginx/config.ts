// Renders sites as nginx configuration. User input (hosts, paths, rewrites) is quoted, so it stays literal.

import { afterTlsPort } from '../../kubernetes/api/endpoints/visitor.ts';
import { externalAuth } from './external-auth.ts';
import type { WebhookFiles } from './flags.ts';
import { locationBody, toHttps } from './location.ts';
import type { Route, Site } from './routes.ts';
import { block, Declarations, literally, quoted } from './words.ts';

export const certificatePath = (secret: string): string => `/tmp/certificates/${secret.replace('/', '_')}.pem`;
export const defaultCertificatePath = '/tmp/certificates/default-fake-certificate.pem';

/** Diagnoses parse this. `$route` is "namespace/Ingress/Service". */
const logFormat =
  '$remote_addr "$request" $status $host $upstream_addr [$route] $msec $request_time $asked_by://$asked_for ' +
  '"$uri" "$upstream_header_time" "$sent_http_location" "$http_x_request_id"';

const admitted =
  '{"apiVersion":"admission.k8s.io/v1","kind":"AdmissionReview","response":{"uid":"$http_x_uid","allowed":true}}';

const admit = 'rewrite ^ /admitted break; proxy_pass http://127.0.0.1:10254;';

/** Also accepts plain HTTP (status 497), which the page's API server sends while the webhook has no caBundle. */
const webhookTls = ({ certificate, key }: WebhookFiles) => [
  '  listen 8443 ssl;',
  `  ssl_certificate ${quoted(certificate)};`,
  `  ssl_certificate_key ${quoted(key)};`,
  '  error_page 497 = @plain;',
  `  location @plain { ${admit} }`,
];

/**
 * The health check, and the webhook that upstream's manifests register. It admits every Ingress, since those that nginx
 * rejects are excluded later. The response echoes the review's uid; nginx reads a body only when proxying, so the
 * review is proxied to the health port.
 */
const ownServers = (webhook: WebhookFiles | undefined) => [
  String.raw`map $request_body $review { default ""; "~\"uid\": *\"(?<found>[0-9a-f-]+)\"" $found; }`,
  'server {',
  '  listen 10254;',
  '  access_log off;',
  '  default_type application/json;',
  '  location = /healthz { return 200; }',
  `  location = /admitted { return 200 '${admitted}'; }`,
  '  location / { return 404; }',
  '}',
  'server {',
  ...(webhook ? webhookTls(webhook) : ['  listen 8443;']),
  '  client_max_body_size 8m;',
  '  client_body_buffer_size 8m;',
  '  access_log off;',
  '  proxy_method GET;',
  '  proxy_pass_request_body off;',
  '  proxy_set_header Content-Length "";',
  '  proxy_set_header X-Uid $review;',
  `  location / { ${admit} }`,
  '}',
];

/** Responds with 404 to unknown hosts, unless an Ingress has a rule without a host. */
const emptyDefaultSite: Site = { host: '', routes: [], redirect: false };

/** The configuration without the PID file. `certificates`: Secrets whose files exist. */
export function nginxConfig(sites: readonly Site[], certificates: ReadonlySet<string>, webhook?: WebhookFiles): string {
  const declared = new Declarations();
  const hasDefaultSite = sites.some(({ host }) => host === '');
  const allSites = hasDefaultSite ? sites : [emptyDefaultSite, ...sites];
  const servers = allSites.map((site) => server(site, certificates, declared));
  const lines = [
    'map $host $route { default ""; }',
    `log_format short '${logFormat}';`,
    'access_log /dev/stdout short;',
    'server_names_hash_bucket_size 128;',
    'variables_hash_max_size 4096;',
    'client_max_body_size 1m;',
    `map $server_port $asked_by { default $scheme; ${afterTlsPort} https; }`,
    'map $http_host $asked_for { default $http_host; "" $host; }',
    'map $http_upgrade $connection_upgrade { default upgrade; "" ""; }',
    ...declared.lines,
    ...ownServers(webhook),
    ...servers.flat(),
  ];
  return ['worker_processes 1;', 'error_log stderr warn;', 'events {}', ...block('http', lines), ''].join('\n');
}

/** An Ingress wildcard matches one label, whereas nginx's matches any number. */
function serverName(host: string): string {
  if (!host.startsWith('*')) return quoted(host);
  const suffix = literally(host.slice(1));
  return quoted(`~^[^.]+${suffix}$`);
}

/**
 * A server without a certificate presents the default server's. Naming that one only once keeps reloads fast on an
 * emulated node, since nginx parses a file again for each server that names it.
 */
function tlsDirectives({ host, certificate, redirect }: Site, certificates: ReadonlySet<string>): string[] {
  const present = (file: string) => [`ssl_certificate ${file};`, `ssl_certificate_key ${file};`];
  const redirection = redirect ? [toHttps] : [];
  if (certificate !== undefined && certificates.has(certificate))
    return [...present(certificatePath(certificate)), ...redirection];
  // As upstream, only a named host is redirected to the default certificate.
  return host === '' ? present(defaultCertificatePath) : redirection;
}

function server(site: Site, certificates: ReadonlySet<string>, declared: Declarations): string[] {
  const { host, appRoot } = site;
  const defaultFlag = host === '' ? ' default_server' : '';
  const body = [`listen 80${defaultFlag};`, `listen ${afterTlsPort}${defaultFlag};`, `listen 443 ssl${defaultFlag};`];
  if (host !== '') body.push(`server_name ${serverName(host)};`);
  body.push(...tlsDirectives(site, certificates));
  if (appRoot) {
    const target = quoted(`$asked_by://$asked_for${appRoot}`);
    body.push(`if ($uri = /) { return 302 ${target}; }`);
  }

  // An exact path takes precedence over a matching prefix.
  const exact = site.routes.filter(({ kind }) => kind === 'Exact');
  const others = site.routes.filter(({ kind }) => kind !== 'Exact');
  const heads = new Set<string>();
  for (const route of [...exact, ...others]) body.push(...locations(route, declared, heads));
  // The routes of an Ingress share their internal locations.
  const routeOfIngress = new Map(site.routes.map((route) => [route.ingress, route]));
  for (const route of routeOfIngress.values()) body.push(...externalAuth(route, declared).locations.flat());
  if (!heads.has('/')) body.push('location / { return 404; }');
  return block('server', body);
}

/** The prefix /shop matches /shop and everything below /shop/, but not /shopping. */
function locationHeads({ path, kind }: Route): string[] {
  if (kind === 'Exact') return [`= ${quoted(path)}`];
  if (kind === 'Regex') {
    const anchored = quoted(`^${path}`);
    return [`~* ${anchored}`];
  }
  const prefix = path.replace(/\/+$/, '');
  if (prefix === '') return ['/'];
  return [`= ${quoted(prefix)}`, quoted(`${prefix}/`)];
}

/** @param taken existing location headers, because nginx rejects duplicates. New ones are added. */
function locations(route: Route, declared: Declarations, taken: Set<string>): string[] {
  const free = locationHeads(route).filter((head) => !taken.has(head));
  for (const head of free) taken.add(head);
  const routeName = quoted(`${route.ingress}/${route.service}`);
  const body = [`set $route ${routeName};`, ...locationBody(route, declared)];
  return free.flatMap((head) => block(`location ${head}`, body));
}

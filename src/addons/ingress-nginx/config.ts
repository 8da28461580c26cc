// Sites as nginx's configuration. What people wrote (hosts, paths, rewrites) stands in quotes, and stays what it is.

import { afterTlsPort } from '../../api/visitor.ts';
import type { Route, Site } from './routes.ts';

export const certificatePath = (secret: string): string => `/tmp/certificates/${secret.replace('/', '_')}.pem`;

const quoted = (text: string): string => `"${text.replace(/[\r\n\0]/g, '').replace(/[\\"]/g, '\\$&')}"`;

const admitted =
  '{"apiVersion":"admission.k8s.io/v1","kind":"AdmissionReview","response":{"uid":"$http_x_uid","allowed":true}}';

/**
 * Health, and the webhook that the controller's own manifests register: it lets every Ingress in, for what nginx refuses is left out later. A review is answered with the
 * uid that is found in it; only what is passed on has been read, so it is passed on to the port of health.
 */
const ownServers = [
  String.raw`map $request_body $review { default ""; "~\"uid\": *\"(?<found>[0-9a-f-]+)\"" $found; }`,
  'server {',
  '  listen 10254;',
  '  default_type application/json;',
  '  location = /healthz { return 200; }',
  `  location = /admitted { return 200 '${admitted}'; }`,
  '  location / { return 404; }',
  '}',
  'server {',
  '  listen 8443;',
  '  client_max_body_size 8m;',
  '  client_body_buffer_size 8m;',
  '  access_log off;',
  '  proxy_method GET;',
  '  proxy_pass_request_body off;',
  '  proxy_set_header Content-Length "";',
  '  proxy_set_header X-Uid $review;',
  '  location / { rewrite ^ /admitted break; proxy_pass http://127.0.0.1:10254; }',
  '}',
];

/** All but the PID file. `certificates`: Secrets whose files are there. */
export function nginxConfig(sites: readonly Site[], certificates: ReadonlySet<string>): string {
  const upstreams = new Map<string, string>();
  const upstream = (endpoints: readonly string[]) => {
    const key = endpoints.join(' ');
    const name = upstreams.get(key) ?? `endpoints-${upstreams.size + 1}`;
    upstreams.set(key, name);
    return name;
  };
  const servers = sites.map((site) => server(site, certificates, upstream));
  const unnamed = sites.some(({ host }) => host === '')
    ? []
    : [
        'server {',
        '  listen 80 default_server;',
        `  listen ${afterTlsPort} default_server;`,
        '  location / { return 404; }',
        '}',
      ];
  const secure =
    certificates.size > 0 && !sites.some(({ host, certificate }) => host === '' && certificate)
      ? ['server {', '  listen 443 ssl default_server;', '  ssl_reject_handshake on;', '}']
      : [];
  const lines = [
    'log_format short \'$remote_addr "$request" $status $host $upstream_addr\';',
    'access_log /dev/stdout short;',
    'server_names_hash_bucket_size 128;',
    'client_max_body_size 1m;',
    `map $server_port $asked_by { default $scheme; ${afterTlsPort} https; }`,
    'map $http_host $asked_for { default $http_host; "" $host; }',
    'map $http_upgrade $connection_upgrade { default upgrade; "" ""; }',
    ...[...upstreams].flatMap(([endpoints, name]) => [
      `upstream ${name} {`,
      ...endpoints.split(' ').map((endpoint) => `  server ${endpoint};`),
      '}',
    ]),
    ...ownServers,
    ...unnamed,
    ...secure,
    ...servers.flat(),
  ];
  return [
    'worker_processes 1;',
    'error_log stderr warn;',
    'events {}',
    'http {',
    ...lines.map((line) => `  ${line}`),
    '}',
    '',
  ].join('\n');
}

function server(
  site: Site,
  certificates: ReadonlySet<string>,
  upstream: (endpoints: readonly string[]) => string,
): string[] {
  const { host, certificate } = site;
  const first = host === '' ? ' default_server' : '';
  const secure = certificate !== undefined && certificates.has(certificate);
  const tls = secure
    ? [
        `listen 443 ssl${first};`,
        `ssl_certificate ${certificatePath(certificate)};`,
        `ssl_certificate_key ${certificatePath(certificate)};`,
      ]
    : [];
  const redirect = secure && site.redirect ? ['if ($asked_by = http) { return 308 https://$host$request_uri; }'] : [];
  const heads = new Set<string>();
  // An exact path comes before a prefix that means it too.
  const routes = [
    ...site.routes.filter(({ kind }) => kind === 'Exact'),
    ...site.routes.filter(({ kind }) => kind !== 'Exact'),
  ].flatMap((route) => locations(route, upstream, heads));
  const body = [
    `listen 80${first};`,
    `listen ${afterTlsPort}${first};`,
    ...(host === '' ? [] : [`server_name ${quoted(host)};`]),
    ...tls,
    ...redirect,
    ...routes,
    ...(heads.has('/') ? [] : ['location / { return 404; }']),
  ];
  return ['server {', ...body.map((line) => `  ${line}`), '}'];
}

/**
 * /shop means /shop and everything below /shop/, and not /shopping.
 * @param taken heads of locations that are there: nginx refuses a configuration that has one twice. New ones are added.
 */
function locations(route: Route, upstream: (endpoints: readonly string[]) => string, taken: Set<string>): string[] {
  const { path, kind, rewrite, endpoints } = route;
  const whole = path.replace(/\/+$/, '');
  const heads =
    kind === 'Regex'
      ? [`~* ${quoted(`^${path}`)}`]
      : kind === 'Exact'
        ? [`= ${quoted(path)}`]
        : whole === ''
          ? ['/']
          : [`= ${quoted(whole)}`, quoted(`${whole}/`)];
  const free = heads.filter((head) => !taken.has(head));
  for (const head of free) taken.add(head);
  const body =
    endpoints.length === 0
      ? ['return 503;']
      : [
          ...(rewrite === undefined ? [] : [`rewrite ${quoted(`(?i)${path}`)} ${quoted(rewrite)} break;`]),
          'proxy_http_version 1.1;',
          'proxy_set_header Host $asked_for;',
          'proxy_set_header Upgrade $http_upgrade;',
          'proxy_set_header Connection $connection_upgrade;',
          'proxy_set_header X-Real-IP $remote_addr;',
          'proxy_set_header X-Forwarded-For $remote_addr;',
          'proxy_set_header X-Forwarded-Host $asked_for;',
          'proxy_set_header X-Forwarded-Proto $asked_by;',
          `proxy_pass http://${upstream(endpoints)};`,
        ];
  return free.flatMap((head) => [`location ${head} {`, ...body.map((line) => `  ${line}`), '}']);
}

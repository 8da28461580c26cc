// Non-resource paths: version, health, discovery, OpenAPI and JWKS (apiserver/pkg/server/routes).

import { expositionType } from '../../../base/lib/exposition.ts';
import { apiFailuresPath } from '../../api/endpoints/failures.ts';
import { newMethodNotAllowed, newPathNotFound } from '../../api/status.ts';
import { defaults } from '../config.ts';
import { aggregated, apiGroupDocument, apiGroupList, apiResourceList, apiVersions } from '../discovery/discovery.ts';
import { fingerprint } from '../discovery/openapi.ts';
import type { RequestContext } from '../request/context.ts';
import { negotiate } from '../request/negotiate.ts';
import { compressed, jsonResponse, rawJsonResponse, textResponse } from '../request/respond.ts';
import type { Core } from './core.ts';
import { health, healthPaths } from './health.ts';

const discoveryForms = ['APIGroupDiscoveryList'];

function versionInfo({ config }: Core) {
  const gitVersion = config.version ?? defaults.version;
  const { major, minor } = /^v(?<major>\d+)\.(?<minor>\d+)/.exec(gitVersion)?.groups ?? {};
  return {
    major,
    minor,
    emulationMajor: major,
    emulationMinor: minor,
    minCompatibilityMajor: major,
    minCompatibilityMinor: String(Number(minor) - 1),
    gitVersion,
    // Git's null ID: clients expect a hash, and this is not built from a commit of Kubernetes.
    gitCommit: '0'.repeat(40),
    gitTreeState: 'clean',
    buildDate: '1970-01-01T00:00:00Z',
    goVersion: '',
    compiler: '',
    platform: 'linux/amd64',
  };
}

export async function servePath(core: Core, context: RequestContext): Promise<Response> {
  const { request, url } = context;
  if (request.method !== 'GET' && request.method !== 'HEAD') throw newMethodNotAllowed();
  const path = url.pathname.length > 1 ? url.pathname.replace(/\/+$/, '') : url.pathname;
  const response = await route(core, context, path);
  if (!response) throw newPathNotFound();
  return response;
}

async function route(core: Core, context: RequestContext, path: string): Promise<Response | undefined> {
  const { catalog } = core;
  const check = health(core, context);
  if (check) return check;
  if (path === '/metrics') return textResponse(core.metrics.render(core), 200, undefined, expositionType);
  if (path === apiFailuresPath) return rawJsonResponse(core.failures.report(core.authorizer));
  if (path === '/version') return rawJsonResponse(versionInfo(core));
  if (path === '/api' || path === '/apis') {
    const accept = negotiate(context.request, context.url, discoveryForms);
    if (accept.as === 'APIGroupDiscoveryList') {
      const document = JSON.stringify(aggregated(core, path === '/api'));
      const type = 'application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList';
      return cached(context, document, type);
    }
    return jsonResponse(path === '/api' ? apiVersions(core.config.host) : apiGroupList(core), 200, accept);
  }
  const parts = path.split('/').slice(1);
  if (parts[0] === 'api' && parts.length === 2)
    return found(context, await apiResourceList(catalog, '', parts[1] as string));
  if (parts[0] === 'apis' && parts.length === 2) return found(context, apiGroupDocument(core, parts[1] as string));
  if (parts[0] === 'apis' && parts.length === 3)
    return found(context, await apiResourceList(catalog, parts[1] as string, parts[2] as string));
  if (path === '/openapi/v2') return swagger(core, context);
  if (path === '/openapi/v3') return cached(context, await core.openApi.index(), 'application/json');
  if (path.startsWith('/openapi/v3/')) {
    const document = await core.openApi.document(path.slice('/openapi/v3/'.length));
    return document && documentResponse(context, document);
  }
  if (path === '/openid/v1/jwks')
    return textResponse(JSON.stringify(core.tokens.jwks()), 200, undefined, 'application/jwk-set+json');
  if (path === '/.well-known/openid-configuration') return jsonResponse(core.tokens.discovery());
  if (path === '/') return rawJsonResponse({ paths: indexPaths(core) });
  return undefined;
}

const swaggerTypes = [
  'application/com.github.proto-openapi.spec.v2.v1.0+protobuf',
  'application/com.github.proto-openapi.spec.v2@v1.0+protobuf',
  'application/json',
];

/** Serves OpenAPI v2 as JSON, or as protobuf if explicitly requested, like kube-openapi's handler. */
async function swagger(core: Core, context: RequestContext): Promise<Response> {
  const accepted = (context.request.headers.get('accept') || '*/*').split(',').map((part) => {
    const [type = '', ...parameters] = part.split(';').map((piece) => piece.trim());
    const quality = parameters.find((each) => each.startsWith('q='))?.slice('q='.length);
    return { type: type.toLowerCase(), q: Number(quality ?? 1) };
  });
  const wanted = accepted
    .filter(({ q }) => q > 0)
    .sort((a, b) => b.q - a.q)
    .map(({ type }) => (type === '*/*' || type === 'application/*' ? 'application/json' : type))
    .find((type) => swaggerTypes.includes(type));
  if (!wanted) return new Response(null, { status: 406 });
  const document = await core.openApi.swagger(core.config.version ?? defaults.version);
  const binary = wanted !== 'application/json';
  const etag = `"${document.hash}"`;
  const headers = { etag, vary: 'Accept-Encoding, Accept', 'cache-control': 'no-cache, private' };
  if (context.request.headers.get('if-none-match') === etag) return new Response(null, { status: 304, headers });
  const body = binary ? document.protobuf() : new TextEncoder().encode(document.text);
  const response = new Response(body, {
    headers: {
      ...headers,
      // Go cannot parse the media type that contains "@", so respond with the dotted form, as upstream does.
      'content-type': binary ? (swaggerTypes[0] as string) : wanted,
      'content-length': String(body.byteLength),
    },
  });
  return compressed(response, context.request);
}

function found(context: RequestContext, document: object | undefined): Response | undefined {
  return document && jsonResponse(document, 200, negotiate(context.request, context.url));
}

/** Responds with an ETag, or with 304 if it matches If-None-Match. */
function cached(context: RequestContext, text: string, type: string): Response {
  const etag = `"${fingerprint(text)}"`;
  const headers = { etag, vary: 'Accept', 'cache-control': 'public' };
  if (context.request.headers.get('if-none-match') === etag) return new Response(null, { status: 304, headers });
  const response = textResponse(text, 200, undefined, type);
  for (const [name, value] of Object.entries(headers)) response.headers.set(name, value);
  return response;
}

/** Serves an OpenAPI document. One requested by its hash is immutable. */
function documentResponse(context: RequestContext, { text, hash }: { text: string; hash: string }): Response {
  const requested = context.url.searchParams.get('hash');
  const etag = `"${hash}"`;
  if (requested !== null && requested !== hash) {
    const url = new URL(context.url);
    url.searchParams.set('hash', hash);
    return new Response(null, { status: 301, headers: { location: url.pathname + url.search } });
  }
  if (context.request.headers.get('if-none-match') === etag)
    return new Response(null, { status: 304, headers: { etag } });
  const response = textResponse(text, 200, undefined, 'application/json');
  response.headers.set('etag', etag);
  response.headers.set('vary', 'Accept-Encoding, Accept');
  if (requested === hash) response.headers.set('cache-control', 'public, immutable');
  return compressed(response, context.request);
}

function indexPaths({ catalog }: Core): string[] {
  const paths = new Set([
    '/.well-known/openid-configuration',
    '/api',
    '/api/v1',
    '/apis',
    '/apis/',
    ...healthPaths,
    '/metrics',
    '/openapi/v2',
    '/openapi/v3',
    '/openapi/v3/',
    '/openid/v1/jwks',
    '/version',
  ]);
  for (const { resource } of catalog.all()) {
    if (resource.group === '') continue;
    paths.add(`/apis/${resource.group}`).add(`/apis/${resource.group}/${resource.version}`);
  }
  return [...paths].sort();
}

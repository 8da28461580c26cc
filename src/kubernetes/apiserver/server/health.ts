// /healthz, /livez and /readyz, with individual checks, exclude and verbose (apiserver/pkg/server/healthz).
//
// Checks have upstream's names and order. Post-start hooks are listed only for work that this server also does.

import type { RequestContext } from '../request/context.ts';
import { listFailure } from '../storage/undecryptable.ts';
import type { Core } from './core.ts';

/** Resolves to the failure reason, or undefined if healthy. */
type Check = (core: Core) => Promise<string | undefined>;

/** --etcd-healthcheck-timeout, --etcd-readycheck-timeout. */
const etcdTimeoutMs = 2000;

const ok: Check = async () => undefined;

const etcdResponds: Check = ({ store, env }) =>
  new Promise((resolve) => {
    const fail = (why: string) => resolve(`error getting data from etcd: ${why}`);
    const cancel = env.clock.after(etcdTimeoutMs, () => fail('context deadline exceeded'));
    store
      .currentRevision()
      .then(
        () => resolve(undefined),
        (error) => fail(error instanceof Error ? error.message : String(error)),
      )
      .finally(cancel);
  });

const cacheIsFilled: Check = async ({ store }) => {
  const cause = store.cache.isSynced ? listFailure(store.cache) : 'watch cache';
  return cause && `1 informers not started yet: [${cause}]`;
};

// These always pass, because the server does not serve until startup is complete.
const startHooks = [
  'start-apiserver-admission-initializer',
  'generic-apiserver-start-informers',
  'priority-and-fairness-config-consumer',
  'priority-and-fairness-filter',
  'start-apiextensions-informers',
  'start-apiextensions-controllers',
  'crd-informer-synced',
  'start-system-namespaces-controller',
  'rbac/bootstrap-roles',
  'scheduling/bootstrap-system-priority-classes',
  'priority-and-fairness-config-producer',
  'bootstrap-controller',
].map((name): [string, Check] => [`poststarthook/${name}`, ok]);

const basic: [string, Check][] = [
  ['ping', ok],
  ['log', ok],
  ['etcd', etcdResponds],
];

const alive = new Map([...basic, ...startHooks]);
const groups: Readonly<Record<string, ReadonlyMap<string, Check>>> = {
  healthz: alive,
  livez: alive,
  readyz: new Map([
    ...basic,
    ['etcd-readiness', etcdResponds],
    ['informer-sync', cacheIsFilled],
    ...startHooks,
    ['shutdown', async ({ stopping }) => (stopping ? 'process is shutting down' : undefined)],
  ]),
};

/** The paths of the aggregate endpoints and of each check. */
export const healthPaths: readonly string[] = Object.entries(groups).flatMap(([root, checks]) => [
  `/${root}`,
  ...[...checks.keys()].map((name) => `/${root}/${name}`),
]);

const plainResponse = (body: string, status: number, { nosniff = true } = {}) =>
  new Response(body, {
    status,
    headers: {
      'content-type': 'text/plain; charset=utf-8',
      'cache-control': 'no-cache, private',
      'content-length': String(new TextEncoder().encode(body).byteLength),
      ...(nosniff && { 'x-content-type-options': 'nosniff' }),
    },
  });
/** An error response in the format of Go's http.Error. */
const failure = (body: string, status: number) => plainResponse(`${body}\n`, status);

/** Returns undefined if the URL is not a health endpoint. */
export function health(core: Core, { url }: RequestContext): Promise<Response> | undefined {
  const [, root = '', ...rest] = url.pathname.split('/');
  const checks = Object.hasOwn(groups, root) ? groups[root] : undefined;
  if (!checks) return undefined;
  return rest.length === 0 ? all(core, root, checks, url.searchParams) : one(core, checks.get(rest.join('/')));
}

async function one(core: Core, check: Check | undefined): Promise<Response> {
  if (!check) return failure('404 page not found', 404);
  const error = await check(core);
  return error === undefined
    ? plainResponse('ok', 200, { nosniff: false })
    : failure(`internal server error: ${error}`, 500);
}

async function all(
  core: Core,
  root: string,
  checks: ReadonlyMap<string, Check>,
  query: URLSearchParams,
): Promise<Response> {
  const excluded = new Set(query.getAll('exclude'));
  const unknown = [...excluded].filter((name) => !checks.has(name)).sort();
  const results = await Promise.all(
    [...checks].map(async ([name, check]) => ({ name, error: excluded.has(name) ? undefined : await check(core) })),
  );
  const lines = results.map(({ name, error }) => {
    if (excluded.has(name)) return `[+]${name} excluded: ok`;
    // This endpoint is public. The reason is available from the check's own path, which requires authorization.
    return error === undefined ? `[+]${name} ok` : `[-]${name} failed: reason withheld`;
  });
  if (unknown.length > 0) {
    const names = unknown.map((name) => JSON.stringify(name)).join(',');
    lines.push(`warn: some health checks cannot be excluded: no matches for ${names}`);
  }
  const text = `${lines.join('\n')}\n`;
  if (results.some(({ error }) => error !== undefined)) return failure(`${text}${root} check failed`, 500);
  return plainResponse(query.has('verbose') ? `${text}${root} check passed\n` : 'ok', 200);
}

// /metrics: request counts and latencies, and object counts (apiserver/pkg/endpoints/metrics).
//
// Invariants: label values never come from arbitrary client input, and the number of series is bounded, because
// Prometheus runs in an emulator.

import { formatFamily, Histogram, type Labels } from '../../../base/lib/exposition.ts';
import { getOrInsert } from '../../../base/lib/maps.ts';
import { defaults } from '../config.ts';
import type { RequestContext } from '../request/context.ts';
import type { Core } from './core.ts';

const verbs: Record<string, string> = {
  create: 'POST',
  delete: 'DELETE',
  deletecollection: 'DELETE',
  get: 'GET',
  list: 'LIST',
  patch: 'PATCH',
  update: 'PUT',
  watch: 'WATCH',
};
const connecting = new Set(['attach', 'exec', 'log', 'portforward', 'proxy']);
const healthPaths = new Set(['/healthz', '/livez', '/readyz']);
const readOnly = new Set(['GET', 'HEAD']);

const buckets = [0.005, 0.025, 0.05, 0.1, 0.2, 0.4, 0.6, 0.8, 1, 1.25, 1.5, 2, 3, 4, 5, 6, 8, 10, 15, 20, 30, 45, 60];

/** Further label sets of apiserver_request_total are counted without their resource, so that sums stay correct. */
const maxRequestSeries = 500;

interface Series<T> {
  labels: Labels;
  value: T;
}

export class Metrics {
  readonly #requests = new Map<string, Series<number>>();
  /** By verb and scope only. With upstream's labels, it would have thousands of series. */
  readonly #durations = new Map<string, Series<Histogram>>();
  #reading = 0;
  #writing = 0;

  begin({ request }: RequestContext): void {
    if (readOnly.has(request.method)) this.#reading++;
    else this.#writing++;
  }

  /** Called when the response starts, even if it is a stream that stays open. */
  end(core: Core, context: RequestContext, code: number, milliseconds: number): void {
    if (readOnly.has(context.request.method)) this.#reading--;
    else this.#writing--;
    const labels = labelsOf(core, context, code);
    if (!labels) return;
    this.#counter(labels).value++;
    const { component, scope, verb } = labels;
    // Upstream observes the lifetime of a stream, which is not known here.
    if (component === '' || verb === 'WATCH' || verb === 'CONNECT') return;
    const series = getOrInsert(this.#durations, `${scope} ${verb}`, () => ({
      labels: { component, scope, verb },
      value: new Histogram(buckets),
    }));
    series.value.observe(milliseconds / 1000);
  }

  #counter(labels: Labels): Series<number> {
    const key = Object.values(labels).join();
    if (labels.resource && this.#requests.size >= maxRequestSeries && !this.#requests.has(key))
      return this.#counter({ ...labels, group: '', resource: '', subresource: '', version: '' });
    return getOrInsert(this.#requests, key, () => ({ labels, value: 0 }));
  }

  render({ catalog, config, store }: Core): string {
    const version = config.version ?? defaults.version;
    const { major, minor } = /^v(?<major>\d+)\.(?<minor>\d+)/.exec(version)?.groups ?? {};
    const stored = new Map<string, Series<number>>();
    for (const served of catalog.all()) {
      const { group, resource, storagePrefix, verbs } = served.resource;
      if (!verbs.includes('watch') || stored.has(storagePrefix)) continue;
      const count = store.cache.collection(storagePrefix).entries.size;
      stored.set(storagePrefix, { labels: { group, resource }, value: count });
    }
    return [
      formatFamily({ name: 'apiserver_current_inflight_requests', type: 'gauge', help: 'Requests in progress.' }, [
        [{ request_kind: 'mutating' }, this.#writing],
        [{ request_kind: 'readOnly' }, this.#reading],
      ]),
      formatFamily(
        { name: 'apiserver_request_duration_seconds', type: 'histogram', help: 'Response latency.' },
        sorted(this.#durations),
      ),
      formatFamily({ name: 'apiserver_request_total', type: 'counter', help: 'Requests.' }, sorted(this.#requests)),
      formatFamily({ name: 'apiserver_resource_objects', type: 'gauge', help: 'Stored objects.' }, sorted(stored)),
      formatFamily(
        { name: 'apiserver_storage_objects', type: 'gauge', help: 'Stored objects, by qualified resource name.' },
        sorted(stored).map(([{ group, resource }, count]) => [
          { resource: group ? `${resource}.${group}` : resource },
          count,
        ]),
      ),
      formatFamily({ name: 'kubernetes_build_info', type: 'gauge', help: 'The version, as labels. Always 1.' }, [
        [{ git_version: version, major, minor }, 1],
      ]),
    ].join('');
  }
}

/** The series in key order, in the form that `formatFamily` takes. */
function sorted<T>(series: Map<string, Series<T>>): [Labels, T][] {
  const entries = [...series].sort(([a], [b]) => (a < b ? -1 : 1));
  return entries.map(([, { labels, value }]) => [labels, value]);
}

/** As upstream, only authorized requests for a served resource or a health check are counted. */
function labelsOf({ catalog }: Core, { authorized, info, request, url }: RequestContext, code: number) {
  if (!authorized) return undefined;
  const known = info.isResource ? catalog.find(info.group, info.version, info.resource)?.resource : undefined;
  // For a non-resource request, the subresource label holds the path.
  const sub = known ? info.subresource : info.path;
  const isServed = known
    ? sub === '' || connecting.has(sub) || known.subresources.some(({ name }) => name === sub)
    : healthPaths.has(sub);
  if (!isServed) return undefined;
  let verb = connecting.has(sub) ? 'CONNECT' : (verbs[info.verb] ?? 'other');
  if (verb === 'PATCH' && request.headers.get('content-type')?.startsWith('application/apply-patch')) verb = 'APPLY';
  let scope = 'cluster';
  if (info.name !== '' || verb === 'POST') scope = 'resource';
  else if (info.namespace) scope = 'namespace';
  return {
    code: String(code),
    component: known ? 'apiserver' : '',
    dry_run: url.search !== '' && url.searchParams.get('dryRun') === 'All' ? 'All' : '',
    group: known?.group ?? '',
    resource: known?.resource ?? '',
    scope: known ? scope : '',
    subresource: sub,
    verb,
    version: known?.version ?? '',
  };
}

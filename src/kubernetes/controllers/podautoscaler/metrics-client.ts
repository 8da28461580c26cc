// Client for the resource, custom and external metrics APIs. Upstream: pkg/controller/podautoscaler/metrics.
// Invariants: values are in milli-units; errors name the failing API, with upstream's messages.

import type { TraceContext } from '../../../base/env/trace.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import { parseDuration } from '../../../base/lib/go-duration.ts';
import type { LabelSelector, V2CrossVersionObjectReference } from '../../api/generated/types.ts';
import { quantityMilliValue } from '../../api/quantity.ts';
import { formatLabelSelector } from '../../api/selection/labels.ts';
import { parseTime } from '../../api/time.ts';
import { discoverResources, groupResource, isNotFound, type RestClient, resourceForKind } from '../../client/index.ts';

export interface PodMetric {
  value: number;
  /** Cluster ms. */
  at: number;
  windowMs: number;
}

interface PodMetrics {
  metadata: { name: string; namespace?: string };
  timestamp: string;
  window: string;
  containers: { name: string; usage: Record<string, string> }[];
}

interface MetricValue {
  describedObject?: { name: string };
  timestamp: string;
  windowSeconds?: number;
  value: string;
}

const defaultWindowMs = 60_000;
const notServedMessage = 'the server could not find the requested resource';

export class MetricsClient {
  readonly #client: RestClient;

  constructor(client: RestClient) {
    this.#client = client;
  }

  /** CPU or memory usage of the selected pods, or of one container in each, by pod name. */
  async resource(
    resource: string,
    namespace: string,
    labelSelector: string,
    container: string | undefined,
    trace: TraceContext,
  ): Promise<Map<string, PodMetric>> {
    const path = `/apis/metrics.k8s.io/v1beta1/namespaces/${namespace}/pods`;
    const list = await this.#get<{ items: PodMetrics[] }>(
      'resource',
      'pods.metrics.k8s.io',
      path,
      { labelSelector },
      trace,
    );
    if (list.items.length === 0) throw new Error('no metrics returned from resource metrics API');
    const metrics = new Map<string, PodMetric>();
    for (const pod of list.items) {
      const { name } = pod.metadata;
      const measured = container ? pod.containers.filter((each) => each.name === container) : pod.containers;
      if (container && measured.length === 0) continue;
      const amounts = measured.map(({ usage }) => usage[resource]);
      if (amounts.some((amount) => amount === undefined)) continue;
      const value = amounts.reduce((sum, amount) => sum + quantityMilliValue(amount!), 0);
      metrics.set(name, { value, at: parseTime(pod.timestamp) ?? 0, windowMs: secondsIn(pod.window) * 1000 });
    }
    return metrics;
  }

  /** A custom metric of the selected pods, by pod name. */
  async pods(
    metric: string,
    namespace: string,
    labelSelector: string,
    metricSelector: LabelSelector | undefined,
    trace: TraceContext,
  ): Promise<Map<string, PodMetric>> {
    const base = await this.#customApi(trace);
    const query = { labelSelector, metricLabelSelector: formatSelector(metricSelector) };
    const path = `${base}/namespaces/${namespace}/pods/*/${metric}`;
    const list = await this.#get<{ items: MetricValue[] }>('custom', metric, path, query, trace);
    if (list.items.length === 0) throw new Error('no metrics returned from custom metrics API');
    return new Map(
      list.items.map(({ describedObject, timestamp, value, windowSeconds }) => [
        describedObject?.name ?? '',
        {
          value: quantityMilliValue(value),
          at: parseTime(timestamp) ?? 0,
          windowMs: windowSeconds === undefined ? defaultWindowMs : windowSeconds * 1000,
        },
      ]),
    );
  }

  /** A custom metric of one object. */
  async object(
    metric: string,
    namespace: string,
    { apiVersion = '', kind, name }: V2CrossVersionObjectReference,
    metricSelector: LabelSelector | undefined,
    trace: TraceContext,
  ): Promise<number> {
    const base = await this.#customApi(trace);
    const { resources } = await discoverResources(this.#client, { trace });
    const resource = resourceForKind(resources, apiVersion, kind);
    if (!resource) throw new Error(`unable to fetch metrics from custom metrics API: no matches for kind "${kind}"`);
    const where = kind === 'Namespace' ? `${namespace}/metrics` : `${namespace}/${groupResource(resource)}/${name}`;
    const query = { metricLabelSelector: formatSelector(metricSelector) };
    const path = `${base}/namespaces/${where}/${metric}`;
    const list = await this.#get<{ items: MetricValue[] }>('custom', metric, path, query, trace);
    const [first] = list.items;
    if (!first) throw new Error('no metrics returned from custom metrics API');
    return quantityMilliValue(first.value);
  }

  /** All series of an external metric, added up. */
  async external(
    metric: string,
    namespace: string,
    selector: LabelSelector | undefined,
    trace: TraceContext,
  ): Promise<number> {
    const path = `/apis/external.metrics.k8s.io/v1beta1/namespaces/${namespace}/${metric}`;
    const query = { labelSelector: formatSelector(selector) };
    const list = await this.#get<{ items: MetricValue[] }>(
      'external',
      `${metric}.external.metrics.k8s.io`,
      path,
      query,
      trace,
    );
    if (list.items.length === 0) throw new Error('no metrics returned from external metrics API');
    return list.items.reduce((sum, { value }) => sum + quantityMilliValue(value), 0);
  }

  /** The base path of the custom metrics API's preferred version. */
  async #customApi(trace: TraceContext): Promise<string> {
    const group = 'custom.metrics.k8s.io';
    try {
      const { preferredVersion } = await this.#client.request<{ preferredVersion: { groupVersion: string } }>(
        'GET',
        `/apis/${group}`,
        { trace },
      );
      return `/apis/${preferredVersion.groupVersion}`;
    } catch (error) {
      const why = isNotFound(error) ? `no custom metrics API (${group}) registered` : messageOf(error);
      throw new Error(`unable to fetch metrics from custom metrics API: ${why}`);
    }
  }

  async #get<T>(
    api: string,
    resource: string,
    path: string,
    query: Record<string, string | undefined>,
    trace: TraceContext,
  ): Promise<T> {
    try {
      return await this.#client.request<T>('GET', path, { query, trace });
    } catch (error) {
      // For an API that is not served, upstream's client appends the verb and resource.
      const suffix = messageOf(error) === notServedMessage ? ` (get ${resource})` : '';
      throw new Error(`unable to fetch metrics from ${api} metrics API: ${messageOf(error)}${suffix}`);
    }
  }
}

const formatSelector = (selector: LabelSelector | undefined) => (selector ? formatLabelSelector(selector) : undefined);

const secondsIn = (duration: string) => (parseDuration(duration) ?? 0) / 1000;

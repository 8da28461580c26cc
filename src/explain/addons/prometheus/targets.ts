// Reports the targets that Prometheus lists as down, with the annotation that is likely to be wrong.

import { attempt } from '../../../base/lib/errors.ts';
import type { Pod } from '../../../kubernetes/api/generated/types.ts';
import { isReady } from '../../../kubernetes/api/helpers/readiness.ts';
import type { Cause } from '../../causes/cause.ts';
import { type ClusterReader, type KubeObject, podsOf } from '../../cluster-reader.ts';
import { code } from '../../explanation.ts';
import { record } from '../../observation.ts';
import { prometheusCauses, type Setting } from './prometheus-causes.ts';

interface Target {
  discoveredLabels: Record<string, string>;
  scrapePool: string;
  scrapeUrl: string;
  health: string;
  lastError: string;
}

const prometheusPort = 9090;
const maxReported = 3;
const maxErrorLength = 200;
/** Go's HTTP client starts its errors with the request. */
const requestPrefix = /^Get ".*?": /;
const annotatedKinds: Record<string, string> = { 'kubernetes-pods': 'pod', 'kubernetes-service-endpoints': 'Service' };

/** By error: the annotation to check. */
const suspects: [RegExp, Setting][] = [
  [/HTTP response to HTTPS|HTTPS server|tls: /, 'scheme'],
  [/connection refused/, 'port'],
  [/HTTP status 40[45]|expected |invalid metric|strconv\./, 'path'],
];

const meta = ({ discoveredLabels }: Target, name: string) => discoveredLabels[`__meta_kubernetes_${name}`];

function explainTarget(server: Pod, target: Target): Cause {
  const { scrapePool: job, scrapeUrl: url, lastError } = target;
  const error = lastError.replace(requestPrefix, '').replaceAll('`', "'").slice(0, maxErrorLength);
  const [namespace, name] = [meta(target, 'namespace'), meta(target, 'pod_name')];
  const kind = annotatedKinds[job];
  const setting = suspects.find(([pattern]) => pattern.test(lastError))?.[1];
  const current = meta(target, `${kind?.toLowerCase()}_annotation_prometheus_io_${setting}`);
  return prometheusCauses.prometheusTargetDown({
    instance: url,
    pod: name && `${namespace}/${name}`,
    job,
    url,
    error,
    suspect: kind && setting ? { kind, setting, current } : undefined,
    evidence: [record(server, `/api/v1/targets lists ${url} of the job ${job} as down: ${code(error)}`)],
  });
}

/** @param object a workload, pod or Service; undefined for all targets */
export async function downTargets(reader: ClusterReader, server?: Pod, object?: KubeObject): Promise<Cause[]> {
  if (!server || !isReady(server)) return [];
  const pods = object && object.kind !== 'Service' ? await podsOf(reader, object) : await reader.list<Pod>('Pod');
  // A pod that is starting or terminating is expected to be down.
  const serving = pods.filter((pod) => isReady(pod) && !pod.metadata.deletionTimestamp);
  if (serving.length === 0) return [];

  const { namespace, name } = server.metadata;
  const path = `/api/v1/namespaces/${namespace}/pods/${name}:${prometheusPort}/proxy/api/v1/targets?state=active`;
  const text = (await reader.readProxied(path, server)) ?? '';
  const targets = attempt(() => JSON.parse(text).data.activeTargets as Target[]) ?? [];
  const isRelevant = (target: Target) => {
    const uid = meta(target, 'pod_uid');
    if (!uid) return object === undefined;
    if (!serving.some(({ metadata }) => metadata.uid === uid)) return false;
    if (object?.kind !== 'Service') return true;
    return (
      meta(target, 'namespace') === object.metadata.namespace && meta(target, 'service_name') === object.metadata.name
    );
  };
  const down = targets.filter((target) => target.health === 'down' && isRelevant(target));
  // The replicas of one object fail in the same way, so one of them is enough.
  const limit = object ? 1 : maxReported;
  return down.slice(0, limit).map((target) => explainTarget(server, target));
}

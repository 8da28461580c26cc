// Recomputes the configuration of every proxy when an input changes, and pushes those that differ.

import { messageOf } from '../../../base/lib/errors.ts';
import { getOrInsert } from '../../../base/lib/maps.ts';
import type { Pod } from '../../../kubernetes/api/generated/types.ts';
import { isPodTerminal } from '../../../kubernetes/api/helpers/phase.ts';
import { isReady } from '../../../kubernetes/api/helpers/readiness.ts';
import { semanticEqual } from '../../../kubernetes/client/equality.ts';
import {
  causeOf,
  type KubernetesObject,
  keyOf,
  pods,
  type ReconcileContext,
  type ReconcileResult,
  type Resource,
} from '../../../kubernetes/client/index.ts';
import type { AddonContext } from '../../shared/run-controllers.ts';
import { type ObjectLists, oldestFirst, proxyTypeOf, type Workload, workloadOf } from '../api/index.ts';
import { unenforceableChecks } from '../api/security/extensions.ts';
import { trafficConfigFor } from '../model/proxy-config.ts';
import { buildRegistry } from '../model/registry.ts';
import { type Snapshot, watchedResources } from '../model/snapshot.ts';
import { telemetryConfigFor } from '../telemetry/config.ts';
import { validate } from '../validation/index.ts';
import type { DiscoveryServer } from './discovery-server.ts';
import { watchGatewayApi } from './gateway-api/crd-watcher.ts';
import type { MeshWatcher } from './mesh-watcher.ts';
import { pushPlan, type Update } from './push-plan.ts';

interface Options {
  mesh: MeshWatcher;
  discovery: DiscoveryServer;
  securityConfigFor(snapshot: Snapshot, workload: Workload): unknown;
}

/** Any object can affect any proxy, so the queue has one key. */
const key = 'mesh';

const needsConfig = (pod: Pod) => proxyTypeOf(pod) !== undefined && !isPodTerminal(pod);

/** Logs each problem once per version of its object, and records it as an Event. */
function problemReporter({ log, recorder }: AddonContext): Snapshot['report'] {
  const reported = new WeakMap<KubernetesObject, Set<string>>();
  return (object, problem) => {
    const known = reported.get(object) ?? new Set();
    if (known.has(problem)) return;
    reported.set(object, known.add(problem));
    log('error', `${object.kind} ${keyOf(object)}: ${problem}`);
    recorder.event(object, 'Warning', 'InvalidConfiguration', problem);
  };
}

/**
 * Rejects traffic rules that were stored without the validating webhook and would have failed it. Security policies
 * and rules that fail closed always pass, because dropping one could allow traffic.
 */
function validityFilter(report: Snapshot['report']): (object: KubernetesObject) => boolean {
  const results = new WeakMap<KubernetesObject, string[]>();
  function errorsOf(object: KubernetesObject): string[] {
    try {
      return unenforceableChecks(object).length > 0 ? [] : validate(object).errors;
    } catch (error) {
      return [`it does not match the schema of its kind: ${messageOf(error)}`];
    }
  }
  return (object) => {
    if (!object.apiVersion?.startsWith('networking.istio.io/')) return true;
    const errors = getOrInsert(results, object, () => errorsOf(object));
    if (errors.length > 0) report(object, `ignored: ${errors[0]}`);
    return errors.length === 0;
  };
}

/** Returns a function that requests a push for a reason other than a changed object. */
export function startPushController(
  context: AddonContext,
  { mesh, discovery, securityConfigFor }: Options,
): (reason: string) => void {
  const { informers } = context;
  const report = problemReporter(context);
  const isValid = validityFilter(report);
  const inputs = Object.entries<Resource>(watchedResources).map(([name, resource]) => ({
    name,
    informer: informers.of(resource),
  }));

  function takeSnapshot(): Snapshot {
    const lists: Record<string, unknown> = {};
    for (const { name, informer } of inputs) lists[name] = oldestFirst(informer.lister.list().filter(isValid));
    return {
      ...(lists as ObjectLists<typeof watchedResources>),
      mesh: mesh.current(),
      gatewayApi: gatewayApi(),
      report,
    };
  }

  async function reconcile(_: string, { plan, causes }: ReconcileContext): Promise<ReconcileResult> {
    const snapshot = takeSnapshot();
    const registry = buildRegistry(snapshot);
    const proxies = snapshot.pods.filter(needsConfig);
    discovery.retain(proxies);
    const updates = proxies.flatMap((pod): Update[] => {
      try {
        const config = {
          ...trafficConfigFor(snapshot, registry, pod),
          security: securityConfigFor(snapshot, workloadOf(pod)),
          telemetry: telemetryConfigFor(snapshot, pod),
        };
        const previous = discovery.configOf(pod);
        return JSON.stringify(config) === JSON.stringify(previous) ? [] : [{ pod, config, previous }];
      } catch (error) {
        report(pod, `cannot compute the configuration of its proxy: ${messageOf(error)}`);
        return [];
      }
    });
    if (updates.length > 0) await plan(pushPlan(updates, proxies.length, causes));
    for (const { pod, config } of updates) discovery.push(pod, config);
    return { lookedAt: snapshot.pods.length };
  }

  /** What the translation reads of a pod. Its readiness arrives through EndpointSlices, except for ServiceEntries. */
  function relevantState(pod: Pod | undefined): unknown {
    if (!pod || !(needsConfig(pod) || pod.status?.podIP)) return undefined;
    const { uid, namespace, labels, annotations, deletionTimestamp } = pod.metadata;
    const entries = informers.of(watchedResources.serviceEntries).lister.list(namespace);
    return [
      uid,
      labels,
      annotations,
      needsConfig(pod),
      entries.length > 0 && [isReady(pod), pod.status?.podIP, deletionTimestamp],
    ];
  }

  const controller = context.controller('discovery-controller', reconcile).watch(mesh.informer, () => [key]);
  for (const { name, informer } of inputs) if (name !== 'pods') controller.watch(informer, () => [key]);
  const gatewayApi = watchGatewayApi(context, mesh.current, (changed) => controller.queue.add(key, causeOf(changed)));
  const onPod = (pod: Pod, other?: Pod) => {
    if (!semanticEqual(relevantState(pod), relevantState(other))) controller.queue.add(key, causeOf(pod));
  };
  informers
    .of(pods)
    .addHandler({ onAdd: (pod) => onPod(pod), onUpdate: (old, pod) => onPod(pod, old), onDelete: (pod) => onPod(pod) });
  return (reason) => controller.queue.add(key, { reason });
}

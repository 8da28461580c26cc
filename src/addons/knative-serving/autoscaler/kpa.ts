// Reconciles PodAutoscalers of the KPA class: carries out each RevisionScaler's plan, and maintains its Metric.
// Upstream: pkg/reconciler/autoscaling/kpa and pkg/reconciler/metric.

import { timeoutSignal } from '../../../base/env/clock.ts';
import { onAbort } from '../../../base/lib/async/on-abort.ts';
import { nanosecondsPerMs } from '../../../base/lib/go-duration.ts';
import { readJson } from '../../../base/lib/http/body.ts';
import { HttpClient } from '../../../base/lib/http/client.ts';
import { maxInt32 } from '../../../base/lib/integer-limits.ts';
import { keyOf, type ReconcileContext } from '../../../kubernetes/client/index.ts';
import { ensureOwned, ensureStatus } from '../../shared/owned.ts';
import type { AddonContext } from '../../shared/run-controllers.ts';
import { failed, nextConditions, satisfied } from '../api/conditions.ts';
import { metrics, podAutoscalers } from '../api/resources.ts';
import { isStat, type PodStats, queueMetricsPort, type Stat, statsPath } from '../queue/protocol.ts';
import { privateServiceName } from '../serverlessservice/endpoints.ts';
import { type BaseReconciler, childMetadata } from './base-reconciler.ts';
import { kpaClass } from './config.ts';
import { RevisionScaler } from './revision-scaler.ts';
import type { ScaleTarget } from './scale-plan.ts';

const scrapeTimeoutMs = 10_000;
const minActivators = 2;

/** Returns the live scalers by "namespace/revision". */
export function addKpaController(
  { env, host, client, informers, log }: AddonContext,
  base: BaseReconciler,
): ReadonlyMap<string, RevisionScaler> {
  const scalers = new Map<string, RevisionScaler>();
  const metricInformer = informers.of(metrics);
  const http = new HttpClient(host);

  async function scrape(ip: string): Promise<Stat> {
    const { signal, cancel } = timeoutSignal(host.clock, scrapeTimeoutMs, host.signal);
    try {
      const { direct } = await readJson<PodStats>(
        await http.request({ ip, port: queueMetricsPort }, { target: statsPath, signal }),
      );
      if (!isStat(direct)) throw new Error(`invalid statistics from ${ip}`);
      return direct;
    } finally {
      cancel();
    }
  }

  function startScaler(key: string, target: ScaleTarget): RevisionScaler {
    const scaler = new RevisionScaler(
      {
        clusterClock: env.clock,
        trafficClock: host.clock,
        scrape,
        enqueue: () => queue.add(key, { reason: 'timer' }),
        log: (line) => log('info', `${key}: ${line}`),
      },
      target,
    );
    scalers.set(key, scaler);
    return scaler;
  }

  function stopScaler(key: string): void {
    scalers.get(key)?.stop();
    scalers.delete(key);
  }

  async function ensureMetric(context: ReconcileContext, { pa, settings }: ScaleTarget, error: string | undefined) {
    const metric = await ensureOwned(client, context, pa, metricInformer, {
      metadata: childMetadata(pa),
      spec: {
        stableWindow: settings.stableWindowMs * nanosecondsPerMs,
        panicWindow: settings.panicWindowMs * nanosecondsPerMs,
        scrapeTarget: settings.targetBurstCapacity < 0 ? '' : privateServiceName(pa.metadata.name),
      },
    });
    await ensureStatus(client, context, metrics, metric, {
      observedGeneration: metric.metadata.generation,
      conditions: nextConditions(metric, env.clock.now(), {
        Ready: error ? failed('DidNotReceiveStat', error) : satisfied,
      }),
    });
  }

  async function reconcile(key: string, target: ScaleTarget | undefined, context: ReconcileContext): Promise<void> {
    if (!target || context.signal.aborted) return stopScaler(key);
    const { settings, replicas, readyPods } = target;
    const scaler = scalers.get(key) ?? startScaler(key, target);
    const plan = scaler.update(target);
    if (plan.replicas !== replicas) {
      const { decision } = scaler;
      await base.scale(context, target, plan.replicas, plan.explanation, {
        ...(decision && {
          stableAverage: decision.stable,
          panicAverage: decision.panic,
          panicMode: decision.panicking,
        }),
        targetPerPod: settings.target,
        readyPods: readyPods.length,
      });
    }
    const capacity = readyPods.length * settings.capacity + Math.max(0, settings.targetBurstCapacity);
    const neededActivators = Math.ceil(capacity / settings.activatorCapacity);
    const numActivators = Math.min(maxInt32, Math.max(minActivators, neededActivators));
    await base.ensureServerlessService(context, target, { mode: plan.mode, numActivators });
    await base.updateStatus(context, target, plan);
    await ensureMetric(context, target, scaler.collector.error);
  }

  const { queue } = base.controller('kpa-autoscaler-controller', kpaClass, reconcile).watch(metricInformer);
  // A PodAutoscaler that is recreated under the same name must not inherit the old one's windows.
  informers.of(podAutoscalers).addHandler({ onDelete: (pa) => stopScaler(keyOf(pa)) });
  onAbort(host.signal, () => {
    for (const key of scalers.keys()) stopScaler(key);
  });
  return scalers;
}

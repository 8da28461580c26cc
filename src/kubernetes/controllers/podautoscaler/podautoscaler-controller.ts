// The HorizontalPodAutoscaler (HPA) controller: scales workloads through the scale subresource to keep metrics on
// target. Upstream: pkg/controller/podautoscaler.
// Invariants: each HPA is reconciled once per --horizontal-pod-autoscaler-sync-period, regardless of events; it never
// scales down while a metric is unavailable; its status reports the metrics observed and any reason for not scaling.

import { rfc3339 } from '../../../base/env/clock.ts';
import { monotonic } from '../../../base/lib/async/date-steps.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import { getOrInsert } from '../../../base/lib/maps.ts';
import { qualifiedKind } from '../../../base/lib/qualified-kind.ts';
import type {
  Scale,
  V2HorizontalPodAutoscaler,
  V2HorizontalPodAutoscalerCondition,
  V2HorizontalPodAutoscalerStatus,
  V2MetricStatus,
} from '../../api/generated/types.ts';
import { parseSelector, selectorMatches } from '../../api/selection/labels.ts';
import { findCondition } from '../../client/conditions.ts';
import { semanticEqual, withoutZeros } from '../../client/equality.ts';
import {
  deployments,
  discoverResources,
  horizontalPodAutoscalers,
  keyOf,
  pods,
  type ReconcileContext,
  type ReconcileResult,
  type Resource,
  referenceTo,
  replicaSets,
  resourceForKind,
  statefulSets,
  WorkQueue,
} from '../../client/index.ts';
import type { InitController } from '../shared/context.ts';
import { type MetricError, type MetricProposal, proposalOf, type Target } from './metric-sources.ts';
import { MetricsClient } from './metrics-client.ts';
import { ScalingHistory, type Verdict } from './scaling-rules.ts';

const name = 'horizontal-pod-autoscaler-controller';

/** Aborts a reconcile whose failure is already recorded in the status. */
class ReconcileAborted extends Error {}

export const initPodAutoscalerController: InitController = (controllerContext) => {
  const { env, client, informers, config } = controllerContext;
  const queue = new WorkQueue({ clock: env.clock });
  const recorder = controllerContext.recorder('horizontal-pod-autoscaler');
  const autoscalers = informers.of(horizontalPodAutoscalers);
  const podInformer = informers.of(pods);
  const metrics = new MetricsClient(client);
  const histories = new Map<string, ScalingHistory>();
  /** Every target's selector, to detect HPAs that select the same pods. */
  const selectors = new Map<string, string>();

  const enqueueAfterSyncPeriod = (hpa: V2HorizontalPodAutoscaler) => queue.addAfter(keyOf(hpa), config.hpaSyncPeriodMs);
  autoscalers.addHandler({
    onAddOrUpdate: enqueueAfterSyncPeriod,
    onDelete(hpa) {
      histories.delete(keyOf(hpa));
      selectors.delete(keyOf(hpa));
    },
  });
  /** When a pod last changed, in monotonic time. Its metrics may take a period to show it. */
  let podChangedAt = Number.NEGATIVE_INFINITY;
  podInformer.addHandler({
    onAnyEvent({ metadata }) {
      podChangedAt = monotonic(env.clock);
      for (const hpa of autoscalers.lister.list(metadata.namespace)) enqueueAfterSyncPeriod(hpa);
    },
  });

  async function reconcile(key: string, context: ReconcileContext): Promise<ReconcileResult> {
    const cached = autoscalers.lister.getByKey(key);
    if (!cached) return {};
    const reconciliation = new Reconciliation(cached, context);
    try {
      await reconciliation.run();
    } catch (error) {
      if (!(error instanceof ReconcileAborted)) controllerContext.onError(name)(key, error);
    }
    const period = config.hpaSyncPeriodMs;
    const isSteady = !reconciliation.isDelayed && monotonic(env.clock) - podChangedAt > period;
    return isSteady ? { resyncAfterMs: period } : { requeueAfterMs: period };
  }

  /** One reconcile of an HPA. */
  class Reconciliation {
    /** Whether it would scale later, even if the metrics stay the same. */
    isDelayed = false;
    readonly #hpa: V2HorizontalPodAutoscaler;
    readonly #context: ReconcileContext;
    readonly #key: string;
    readonly #now = env.clock.now();
    readonly #monotonic = monotonic(env.clock);
    #conditions: V2HorizontalPodAutoscalerCondition[];

    constructor(hpa: V2HorizontalPodAutoscaler, context: ReconcileContext) {
      this.#hpa = hpa;
      this.#context = context;
      this.#key = keyOf(hpa);
      this.#conditions = [...(hpa.status?.conditions ?? [])];
    }

    async run(): Promise<void> {
      const { spec } = this.#hpa;
      const { resource, scale } = await this.#getScale();
      const current = scale.spec?.replicas ?? 0;
      this.#setCondition('AbleToScale', true, {
        reason: 'SucceededGetScale',
        message: "the HPA controller was able to get the target's current scale",
      });
      const history = getOrInsert(histories, this.#key, () => new ScalingHistory());
      history.begin(current, this.#monotonic);
      const min = spec.minReplicas ?? 1;
      if (current === 0 && min !== 0) {
        const message = 'scaling is disabled since the replica count of the target is zero';
        this.#setCondition('ScalingActive', false, { reason: 'ScalingDisabled', message });
        return this.#writeStatus(current, 0);
      }
      // A replica count outside the bounds is corrected without consulting the metrics.
      let desired = Math.min(Math.max(current, min), spec.maxReplicas);
      let why =
        current > spec.maxReplicas
          ? 'Current number of replicas above Spec.MaxReplicas'
          : 'Current number of replicas below Spec.MinReplicas';
      let status: V2MetricStatus[] = [];
      if (desired === current) {
        const { proposals, statuses } = await this.#propose(scale, current);
        status = statuses;
        const highest = proposals.reduce((a, b) => (b.replicas > a.replicas ? b : a));
        why = highest.replicas > current ? `${highest.name} above target` : 'All metrics below target';
        const range = { current, min, max: spec.maxReplicas };
        const limited = history.limit(spec, highest.replicas, range, this.#monotonic);
        this.#setCondition('AbleToScale', true, limited.able);
        this.#setCondition('ScalingLimited', limited.isLimited, limited.limit);
        desired = limited.replicas;
        this.isDelayed = desired !== Math.min(Math.max(highest.replicas, min), spec.maxReplicas);
      }
      if (desired === current) return this.#writeStatus(current, current, status);
      this.isDelayed = true;
      await this.#rescale(resource, scale, desired, why, status);
      history.scaled(current, desired, this.#monotonic);
      return this.#writeStatus(current, desired, status, { rescaled: true });
    }

    async #getScale(): Promise<{ resource: Resource; scale: Scale }> {
      const { apiVersion = '', kind, name: target } = this.#hpa.spec.scaleTargetRef;
      const { trace } = this.#context;
      try {
        // Skip discovery for the common kinds.
        const resource =
          resourceForKind<Resource>([deployments, statefulSets, replicaSets], apiVersion, kind) ??
          resourceForKind((await discoverResources(client, { trace })).resources, apiVersion, kind);
        const group = apiVersion.split('/').at(-2) ?? '';
        if (!resource) throw new Error(`no matches for kind "${kind}" in group "${group}"`);
        const path = client.path(resource, this.#hpa.metadata.namespace, target, 'scale');
        return { resource, scale: await client.request<Scale>('GET', path, { trace }) };
      } catch (error) {
        this.#warn('FailedGetScale', messageOf(error));
        const message = `the HPA controller was unable to get the target's current scale: ${messageOf(error)}`;
        this.#setCondition('AbleToScale', false, { reason: 'FailedGetScale', message });
        return this.#giveUp();
      }
    }

    /** Proposals from the available metrics. Aborts if all fail, or if one fails and the rest would scale down. */
    async #propose(
      scale: Scale,
      current: number,
    ): Promise<{ proposals: MetricProposal[]; statuses: V2MetricStatus[] }> {
      const target = await this.#target(scale, current);
      const specs = this.#hpa.spec.metrics ?? [];
      const results = await Promise.allSettled(specs.map((spec) => proposalOf(metrics, target, spec)));
      const proposals = results.flatMap((result) => (result.status === 'fulfilled' ? [result.value] : []));
      const errors = results.flatMap((result) => (result.status === 'rejected' ? [result.reason as MetricError] : []));
      // Clients match statuses to spec.metrics by index.
      const statuses = results.map((result) => (result.status === 'fulfilled' ? result.value.status : { type: '' }));
      for (const { reason, message } of errors) this.#warn(reason, message);
      const [first] = errors;
      const highest = Math.max(...proposals.map(({ replicas }) => replicas));
      if (first && (proposals.length === 0 || highest < current)) {
        const message = `the HPA was unable to compute the replica count: ${first.message}`;
        this.#setCondition('ScalingActive', false, { reason: first.reason, message });
        const all = `invalid metrics (${errors.length} invalid out of ${specs.length})`;
        const text = `${all}, first error is: failed to get ${first.about}: ${first.message}`;
        return this.#giveUp(current, statuses, 'FailedComputeMetricsReplicas', text);
      }
      const best = proposals.find(({ replicas }) => replicas === highest)!;
      const message = `the HPA was able to successfully calculate a replica count from ${best.name}`;
      this.#setCondition('ScalingActive', true, { reason: 'ValidMetricFound', message });
      return { proposals, statuses };
    }

    async #target(scale: Scale, current: number): Promise<Target> {
      const { namespace = '' } = this.#hpa.metadata;
      const selector = scale.status?.selector ?? '';
      if (selector === '') {
        this.#warn('SelectorRequired', 'selector is required');
        const message = "the HPA target's scale is missing a selector";
        this.#setCondition('ScalingActive', false, { reason: 'InvalidSelector', message });
        return this.#giveUp(current, [], 'FailedComputeMetricsReplicas', 'selector is required');
      }
      selectors.set(this.#key, selector);
      const parsed = parseSelector(selector);
      const selected = podInformer.lister
        .list(namespace)
        .filter(({ metadata }) => selectorMatches(parsed, metadata.labels));
      const selectsSamePods = (other: string) =>
        selected.some(({ metadata }) => selectorMatches(parseSelector(other), metadata.labels));
      // The list includes this HPA.
      const conflicting = [...selectors].filter(
        ([key, text]) => key.startsWith(`${namespace}/`) && (key === this.#key || selectsSamePods(text)),
      );
      if (conflicting.length > 1) {
        const named = conflicting.map(([key]) => key).sort();
        const message = `pods by selector ${selector} are controlled by multiple HPAs: [${named.join(' ')}]`;
        this.#warn('AmbiguousSelector', message);
        this.#setCondition('ScalingActive', false, { reason: 'AmbiguousSelector', message });
        return this.#giveUp(current, [], 'FailedComputeMetricsReplicas', message);
      }
      return {
        hpa: this.#hpa,
        specReplicas: current,
        statusReplicas: scale.status?.replicas ?? 0,
        selector,
        pods: selected,
        now: this.#now,
        trace: this.#context.trace,
      };
    }

    async #rescale(
      resource: Resource,
      scale: Scale,
      desired: number,
      why: string,
      metricStatus: V2MetricStatus[],
    ): Promise<void> {
      const current = scale.spec?.replicas ?? 0;
      const { namespace, name: target } = scale.metadata;
      const { trace } = this.#context;
      await this.#context.plan({
        subject: referenceTo(this.#hpa),
        saw: { replicas: current, why },
        intent: { type: 'scale', kind: resource.kind, name: target, replicas: desired },
        writes: [
          {
            verb: 'update',
            kind: qualifiedKind(this.#hpa.spec.scaleTargetRef),
            name: target,
            field: 'spec.replicas',
            from: current,
            to: desired,
          },
        ],
      });
      try {
        const body = { ...scale, spec: { ...scale.spec, replicas: desired } };
        await client.request('PUT', client.path(resource, namespace, target, 'scale'), { body, trace });
      } catch (error) {
        this.#warn('FailedRescale', `New size: ${desired}; reason: ${why}; error: ${messageOf(error)}`);
        const message = `the HPA controller was unable to update the target scale: ${messageOf(error)}`;
        this.#setCondition('AbleToScale', false, { reason: 'FailedUpdateScale', message });
        return this.#giveUp(current, metricStatus);
      }
      const message = `the HPA controller was able to update the target scale to ${desired}`;
      this.#setCondition('AbleToScale', true, { reason: 'SucceededRescale', message });
      const text = `New size: ${desired}; reason: ${why}`;
      recorder.event(this.#hpa, 'Normal', 'SuccessfulRescale', text, { trace });
    }

    #warn(reason: string, message: string): void {
      recorder.event(this.#hpa, 'Warning', reason, message, { trace: this.#context.trace });
    }

    #setCondition(type: string, holds: boolean, { reason, message }: Verdict): void {
      const old = findCondition(this.#conditions, type);
      const status = holds ? 'True' : 'False';
      const lastTransitionTime = old?.status === status ? old.lastTransitionTime : rfc3339(this.#now);
      const next = { type, status, lastTransitionTime, reason, message };
      this.#conditions = old
        ? this.#conditions.map((each) => (each === old ? next : each))
        : [...this.#conditions, next];
    }

    /** Writes the partial status and aborts the reconcile. */
    async #giveUp(
      current?: number,
      metricStatus?: V2MetricStatus[],
      reason?: string,
      message?: string,
    ): Promise<never> {
      const { currentReplicas = 0, desiredReplicas = 0, currentMetrics } = this.#hpa.status ?? {};
      await this.#writeStatus(current ?? currentReplicas, desiredReplicas, metricStatus ?? currentMetrics ?? []);
      if (reason && message) this.#warn(reason, message);
      throw new ReconcileAborted(message);
    }

    async #writeStatus(
      currentReplicas: number,
      desiredReplicas: number,
      currentMetrics: V2MetricStatus[] = [],
      { rescaled = false } = {},
    ): Promise<void> {
      const before = this.#hpa.status;
      const lastScaleTime = rescaled ? rfc3339(this.#now) : before?.lastScaleTime;
      const status: V2HorizontalPodAutoscalerStatus = {
        ...(before?.observedGeneration === undefined ? {} : { observedGeneration: before.observedGeneration }),
        ...(lastScaleTime === undefined ? {} : { lastScaleTime }),
        currentReplicas,
        desiredReplicas,
        currentMetrics,
        conditions: this.#conditions,
      };
      if (semanticEqual(withoutZeros(before ?? {}), withoutZeros(status))) return;
      const { trace } = this.#context;
      await client.updateStatus(horizontalPodAutoscalers, { ...this.#hpa, status }, { trace });
    }
  }

  const { workers } = config;
  return controllerContext.controller(name, { queue, reconcile, workers });
};

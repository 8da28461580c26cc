// The scheduling and binding cycles: pop a pod, select a node, assume, bind. Upstream: pkg/scheduler/schedule_one.go.
//
// Invariants: a pod is assumed in the same event loop turn as its node is chosen, so capacity is never promised twice.
// Bindings run concurrently and never block scheduling. A failed pod is requeued with the plugins that rejected it.

import { rfc3339, sleep } from '../../../base/env/clock.ts';
import type { Env } from '../../../base/env/env.ts';
import type { Intent } from '../../../base/env/intent.ts';
import type { TraceContext } from '../../../base/env/trace.ts';
import type { FailureRecord } from '../../../base/env/trace-payloads/scheduling.ts';
import { monotonic } from '../../../base/lib/async/date-steps.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import type { Pod } from '../../api/generated/types.ts';
import { causeOf, referenceTo } from '../../client/index.ts';
import type { SchedulerCache } from '../cache/cache.ts';
import { fitErrorMessage } from '../framework/fit-error.ts';
import type { Framework } from '../framework/framework.ts';
import type { Nominator } from '../framework/nominator.ts';
import { CycleState, type Diagnosis, type PostFilterResult, type QueuedPod, type Status } from '../framework/types.ts';
import { preemptionRecord } from '../plugins/defaultpreemption/record.ts';
import type { SchedulingQueue } from '../queue/scheduling-queue.ts';
import type { Algorithm } from './algorithm.ts';
import type { Extenders } from './extenders.ts';
import type { Placement } from './image-placement.ts';
import { cycleRecord } from './record.ts';

/** The scheduling loop's access to the API. */
export interface SchedulerActions {
  /** The latest pod in the informer cache, or undefined if it was deleted. */
  current(pod: Pod): Pod | undefined;
  event(pod: Pod, type: 'Normal' | 'Warning', reason: string, action: string, note: string, trace: TraceContext): void;
  patchStatus(pod: Pod, status: object, trace: TraceContext): Promise<void>;
  onError(pod: Pod, error: unknown): void;
}

interface ProfileParts {
  framework: Framework;
  algorithm: Algorithm;
}

export interface SchedulerParts {
  env: Env;
  cache: SchedulerCache;
  queue: SchedulingQueue;
  /** Every queued pod has a profile. */
  profileOf(pod: Pod): ProfileParts;
  actions: SchedulerActions;
  /** The spans of attempts in progress, by pod UID, for tracing binding and preemption writes. */
  spans: Map<string, TraceContext>;
  nominator: Nominator;
  extenders: Extenders | undefined;
  images: Placement | undefined;
}

/** Time slice bounds in ms. The loop yields to watches and Lease renewal, then runs for as long as they took. */
const minTimeSlice = 10;
const maxTimeSlice = 200;

export async function runScheduler(parts: SchedulerParts, signal: AbortSignal): Promise<void> {
  const { clock } = parts.env;
  let sliceEnd = monotonic(clock) + minTimeSlice;
  while (!signal.aborted) {
    const yieldedAt = monotonic(clock);
    if (yieldedAt > sliceEnd) {
      await sleep(clock, 0, signal).catch(() => {});
      sliceEnd = monotonic(clock) + Math.min(Math.max(monotonic(clock) - yieldedAt, minTimeSlice), maxTimeSlice);
    }
    const poppedAt = monotonic(clock);
    let queued: QueuedPod;
    try {
      queued = await parts.queue.pop(signal);
    } catch {
      return;
    }
    // Waiting for a pod has yielded already. Yielding again would block a paused cluster after its first pod.
    const now = monotonic(clock);
    if (now - poppedAt > minTimeSlice) sliceEnd = now + minTimeSlice;
    try {
      await scheduleOne(parts, queued);
    } catch (error) {
      await handleCycleError(parts, queued, error).catch((failure) => parts.actions.onError(queued.pod, failure));
    }
  }
}

/** Requeues with backoff after an exception, such as from a Filter whose PreFilter is disabled. */
async function handleCycleError(
  { env, cache, queue, actions }: SchedulerParts,
  queued: QueuedPod,
  error: unknown,
): Promise<void> {
  const { pod } = queued;
  const message = messageOf(error);
  const context = env.trace.span();
  recordFailure(env, pod, context, { stage: 'cycle', message });
  cache.forget(pod.metadata.uid ?? '');
  queue.reject(queued, new Set());
  actions.event(pod, 'Warning', 'FailedScheduling', 'Scheduling', message, context);
  const condition = { ...unscheduled(pod), reason: 'SchedulerError', message };
  const known = pod.status?.conditions?.find(({ type }) => type === 'PodScheduled');
  if (known?.message === message) return;
  const lastTransitionTime = rfc3339(env.clock.now());
  await actions.patchStatus(pod, { conditions: [{ ...condition, lastTransitionTime, lastProbeTime: null }] }, context);
}

async function scheduleOne(parts: SchedulerParts, queued: QueuedPod): Promise<void> {
  const { env, cache, queue, actions } = parts;
  const uid = queued.pod.metadata.uid ?? '';
  const context = env.trace.span();
  const dequeued = env.trace.gate({
    gate: 'dequeue',
    context,
    subject: referenceTo(queued.pod),
    causes: [causeOf(queued.pod)],
    saw: { attempts: queued.attempts, ...queue.sizes },
    intents: [{ type: 'findNode' }],
  });
  if (dequeued) await dequeued;
  const loading = parts.profileOf(queued.pod).framework.load(queued.pod);
  if (loading) await loading;
  const lookingUp = parts.images?.load(queued.pod);
  if (lookingUp) await lookingUp;
  const pod = actions.current(queued.pod);
  if (!pod || pod.metadata.deletionTimestamp || pod.spec.nodeName || cache.isAssumed(uid)) {
    queue.done(uid);
    return;
  }
  const state = new CycleState();
  const { framework, algorithm } = parts.profileOf(pod);
  const decision = parts.extenders ? await parts.extenders.decide(algorithm, state, pod) : algorithm.decide(state, pod);
  if ('nodeName' in decision) {
    cache.assume(pod, decision.nodeName);
    parts.nominator.delete(uid);
  }
  const held = env.trace.gate({
    gate: 'schedule',
    context,
    subject: referenceTo(pod),
    ...(env.trace.wants('schedule') && cycleRecord({ framework, cache }, state, pod, decision)),
    causes: [causeOf(pod)],
  });
  if (held) await held;
  if ('nodeName' in decision) {
    const reserveFailure = framework.reserve(state, pod, decision.nodeName);
    if (reserveFailure) await bindingFailed(parts, queued, pod, decision.nodeName, state, reserveFailure, context);
    else void bind(parts, queued, pod, decision.nodeName, state, context);
    return;
  }
  parts.spans.set(uid, context); // Attribute evictions to this attempt.
  await handleUnschedulable(parts, queued, pod, state, decision.diagnosis, context).catch((error) => {
    queue.reject(queued, new Set()); // Otherwise the pod could stay in flight forever.
    actions.onError(pod, error);
  });
  parts.spans.delete(uid);
}

async function bind(
  parts: SchedulerParts,
  queued: QueuedPod,
  pod: Pod,
  nodeName: string,
  state: CycleState,
  context: TraceContext,
): Promise<void> {
  const { env, cache, queue, actions, spans } = parts;
  const { framework } = parts.profileOf(pod);
  const uid = pod.metadata.uid ?? '';
  spans.set(uid, context);
  try {
    const held = env.trace.gate({
      gate: 'bind',
      context,
      subject: referenceTo(pod),
      intents: [{ type: 'bind', node: nodeName }],
      detail: { node: nodeName },
    });
    const refused = await framework.preBind(state, pod, nodeName);
    if (held) await held;
    const byPlugins = () => framework.bind(state, pod, nodeName);
    const status = refused ?? (await (parts.extenders?.bind(pod, nodeName, byPlugins) ?? byPlugins()));
    if (status) {
      await bindingFailed(parts, queued, pod, nodeName, state, status, context);
      return;
    }
    cache.finishBinding(uid);
    queue.done(uid);
    actions.event(
      pod,
      'Normal',
      'Scheduled',
      'Binding',
      `Successfully assigned ${pod.metadata.namespace}/${pod.metadata.name} to ${nodeName}`,
      context,
    );
  } catch (error) {
    await bindingFailed(parts, queued, pod, nodeName, state, { code: 'Error', reasons: [String(error)] }, context);
  } finally {
    spans.delete(uid);
  }
}

async function bindingFailed(
  parts: SchedulerParts,
  queued: QueuedPod,
  pod: Pod,
  nodeName: string,
  state: CycleState,
  status: Status,
  context: TraceContext,
): Promise<void> {
  recordFailure(parts.env, pod, context, { stage: 'binding', message: status.reasons.join(', ') });
  parts.profileOf(pod).framework.unreserve(state, pod, nodeName);
  parts.cache.forget(pod.metadata.uid ?? '');
  const rejectedBy = new Set(status.code === 'Error' || !status.plugin ? [] : [status.plugin]);
  parts.queue.reject(queued, rejectedBy);
  parts.queue.happened('pod delete', ({ metadata }) => metadata.uid !== pod.metadata.uid);
  if (status.code === 'Error') parts.actions.onError(pod, new Error(status.reasons.join(', ')));
  else parts.actions.event(pod, 'Warning', 'FailedScheduling', 'Scheduling', status.reasons.join(', '), context);
}

async function handleUnschedulable(
  parts: SchedulerParts,
  queued: QueuedPod,
  pod: Pod,
  state: CycleState,
  diagnosis: Diagnosis,
  context: TraceContext,
): Promise<void> {
  const { cache, queue, actions, env } = parts;
  const nodeCount = cache.nodes().length;
  const { message: postFilterMessage, nominatedNodeName } = await preempt(parts, pod, state, diagnosis);
  const message =
    nodeCount === 0 ? 'no nodes available to schedule pods' : fitErrorMessage(nodeCount, diagnosis, postFilterMessage);
  if (env.trace.wants('schedule failed')) {
    const preemption = preemptionRecord(state, pod);
    recordFailure(env, pod, context, {
      stage: 'postFilter',
      message: postFilterMessage,
      ...(preemption && { preemption }),
    });
  }
  // The pod may have been deleted during PostFilter.
  if (nominatedNodeName && actions.current(pod)) parts.nominator.set(pod, nominatedNodeName);
  else if (nominatedNodeName === '') parts.nominator.delete(pod.metadata.uid ?? '');
  // '*' is no plugin's name, so any cluster event requeues the pod. An empty set would retry it after a backoff.
  queue.reject(queued, diagnosis.rejectedBy.size > 0 ? diagnosis.rejectedBy : new Set(['*']));
  actions.event(pod, 'Warning', 'FailedScheduling', 'Scheduling', message, context);
  const condition = { ...unscheduled(pod), reason: 'Unschedulable', message };
  const known = pod.status?.conditions?.find(({ type }) => type === 'PodScheduled');
  const nominatedBefore = pod.status?.nominatedNodeName ?? '';
  const isUpToDate =
    known?.status === 'False' &&
    known.message === message &&
    known.reason === 'Unschedulable' &&
    (nominatedNodeName ?? nominatedBefore) === nominatedBefore;
  if (isUpToDate) return;
  const lastTransitionTime = known?.status === 'False' ? known.lastTransitionTime : rfc3339(env.clock.now());
  const status = {
    conditions: [{ ...condition, lastTransitionTime, lastProbeTime: null }],
    ...(nominatedNodeName !== undefined && { nominatedNodeName: nominatedNodeName || null }),
  };
  await actions.patchStatus(pod, status, context);
}

/** Runs PostFilter. Upstream's DynamicResources fails with "not found" if an earlier PreFilter rejected the pod. */
async function preempt(
  { cache, profileOf }: SchedulerParts,
  pod: Pod,
  state: CycleState,
  { preFilterMessage, rejectedBy, rejected }: Diagnosis,
): Promise<PostFilterResult> {
  if (preFilterMessage !== '' && !rejectedBy.has('DynamicResources')) return { message: 'not found' };
  if (cache.nodes().length === 0) return { message: '' };
  return profileOf(pod).framework.postFilter(state, pod, rejected);
}

const unscheduled = ({ metadata }: Pod) => ({
  type: 'PodScheduled',
  status: 'False',
  ...(metadata.generation !== undefined && { observedGeneration: metadata.generation }),
});

function recordFailure(env: Env, pod: Pod, context: TraceContext, detail: FailureRecord): void {
  const nominated = detail.preemption?.candidates[0]?.node;
  const intent: Intent = nominated ? { type: 'preempt', node: nominated } : { type: 'retryScheduling' };
  env.trace.record({ gate: 'schedule failed', context, subject: referenceTo(pod), intents: [intent], detail });
}

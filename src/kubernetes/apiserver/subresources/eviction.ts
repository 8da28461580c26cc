// POST pods/<name>/eviction: a delete that respects PodDisruptionBudgets (pkg/registry/core/pod/storage/eviction.go).
//
// Invariants: the budget is decremented before the pod is deleted. A pod that bypasses its budget is deleted only if it
// has not changed since it was read.

import { rfc3339 } from '../../../base/env/clock.ts';
import type { Condition, Pod, PodDisruptionBudget } from '../../api/generated/types.ts';
import { isReady } from '../../api/helpers/readiness.ts';
import { labelSelectorAsSelector, selectorMatches } from '../../api/selection/labels.ts';
import { ApiError, newBadRequest, newForbidden, newTooManyRequests, successStatus } from '../../api/status.ts';
import { type DeleteOptions, readDeleteOptions } from '../registry/preconditions.ts';
import type { Served } from '../registry/served.ts';
import { ownStatusWrite, type RequestContext } from '../request/context.ts';
import { jsonResponse } from '../request/respond.ts';
import { readReview } from '../request/review.ts';
import type { Core, SpecialHandler } from '../server/core.ts';
import { admissionOf, isDryRun } from './admission.ts';

type Dependencies = Pick<Core, 'env' | 'catalog'>;

const budgets = '/registry/poddisruptionbudgets/';
const maxDisruptedPods = 2000;
const processingRetrySeconds = 10;
const tooManyBudgets =
  'This pod has more than one PodDisruptionBudget, which the eviction subresource does not support.';
const violated = "Cannot evict pod as it would violate the pod's disruption budget.";

export const podEviction: SpecialHandler = (core, context, served) =>
  context.info.verb === 'create' ? evict(core, context, served) : undefined;

async function evict(
  core: Pick<Core, 'env' | 'store' | 'catalog' | 'admission'>,
  context: RequestContext,
  served: Served,
): Promise<Response> {
  const { namespace, name } = context.info;
  const sent = await readReview(context, 'policy', 'v1', 'Eviction', 'v1beta1');
  if (sent.metadata.name !== name) throw newBadRequest('name in URL does not match name in Eviction object');
  sent.metadata = { ...sent.metadata, name, namespace };
  const gate = admissionOf(core, context, served, 'CREATE');
  const review = await gate.mutate(sent);
  const options = readDeleteOptions(review['deleteOptions'] ?? undefined, new URLSearchParams());
  if (isDryRun(context)) options.dryRun = ['All'];
  await gate.validate(review);
  const pods = core.catalog.registry('', 'pods');
  const pod = (await pods.get(namespace, name)).object as unknown as Pod;
  const { phase } = pod.status ?? {};
  const ignoresBudgets =
    phase === 'Succeeded' || phase === 'Failed' || phase === 'Pending' || pod.metadata.deletionTimestamp;
  const matching = ignoresBudgets ? [] : await budgetsOf(core, pod);
  if (matching.length > 1)
    throw new ApiError({
      ...successStatus({}),
      status: 'Failure',
      message: tooManyBudgets,
      code: 500,
      details: undefined,
    });
  const [budget] = matching;
  const bypassesBudget = budget !== undefined && !isReady(pod) && allowsUnhealthyEviction(budget);
  if (budget && !bypassesBudget) await countDisruption(core, context, budget, name, Boolean(options.dryRun));
  const addsPrecondition = bypassesBudget && options.preconditions?.resourceVersion === undefined;
  if (addsPrecondition)
    options.preconditions = { ...options.preconditions, resourceVersion: pod.metadata.resourceVersion as string };
  try {
    await markAndDelete(core, context, pod, options);
  } catch (error) {
    if (budget && addsPrecondition && error instanceof ApiError && error.code === 409)
      throw stillProcessed(budget.metadata.name);
    throw error;
  }
  return jsonResponse({ ...successStatus({}), code: 201, details: undefined }, 201);
}

async function budgetsOf(core: Pick<Core, 'store'>, { metadata }: Pod): Promise<PodDisruptionBudget[]> {
  const all = await core.store.fresh(budgets);
  return (all?.list(`${budgets}${metadata.namespace}/`) ?? [])
    .map((entry) => entry.object as unknown as PodDisruptionBudget)
    .filter(({ spec }) => spec?.selector && selectorMatches(labelSelectorAsSelector(spec.selector), metadata.labels));
}

/** Unready pods use no budget. They can be evicted if enough pods are healthy, or under AlwaysAllow. */
function allowsUnhealthyEviction({ spec, status }: PodDisruptionBudget): boolean {
  const { currentHealthy = 0, desiredHealthy = 0 } = status ?? {};
  return spec?.unhealthyPodEvictionPolicy === 'AlwaysAllow' || (currentHealthy >= desiredHealthy && desiredHealthy > 0);
}

/** Adds the DisruptionTarget condition, then deletes the pod. */
async function markAndDelete(
  core: Dependencies,
  context: RequestContext,
  pod: Pod,
  options: DeleteOptions,
): Promise<void> {
  const { namespace = '', name } = pod.metadata;
  const pods = core.catalog.registry('', 'pods');
  const { preconditions } = options;
  const marked = options.dryRun
    ? undefined
    : await pods.update(
        namespace,
        name,
        ownStatusWrite(context),
        async (current) => {
          const object = current.copy();
          const { uid, resourceVersion } = preconditions ?? {};
          if (uid) object.metadata.uid = uid;
          if (resourceVersion) object.metadata.resourceVersion = resourceVersion;
          const it = object as unknown as Pod;
          const others = (it.status?.conditions ?? []).filter(({ type }) => type !== 'DisruptionTarget');
          const condition = {
            type: 'DisruptionTarget',
            status: 'True',
            lastProbeTime: null as never,
            lastTransitionTime: rfc3339(core.env.clock.now()),
            reason: 'EvictionByEvictionAPI',
            message: 'Eviction API: evicting',
          };
          it.status = { ...it.status, conditions: [...others, condition] };
          return object;
        },
        { dryRun: false, subresource: 'status' },
      );
  // Adding the condition changed the pod's resourceVersion, so a precondition on it must use the new one.
  const version = marked?.entry.object.metadata.resourceVersion;
  await pods.delete(namespace, name, context, {
    ...options,
    ...(preconditions && {
      preconditions: {
        ...preconditions,
        ...(preconditions.resourceVersion && version && { resourceVersion: version }),
      },
    }),
  });
}

function refusal(retryAfterSeconds: number, message: string): ApiError {
  const error = newTooManyRequests(violated, retryAfterSeconds);
  error.status.details = { ...error.status.details, causes: [{ reason: 'DisruptionBudget', message }] };
  return error;
}
const stillProcessed = (name: string) =>
  refusal(processingRetrySeconds, `The disruption budget ${name} is still being processed by the server.`);

/** Decrements the budget's disruptionsAllowed. Throws if no disruption is allowed. */
async function countDisruption(
  core: Dependencies,
  context: RequestContext,
  { metadata }: PodDisruptionBudget,
  pod: string,
  dryRun: boolean,
): Promise<void> {
  const registry = core.catalog.registry('policy', 'poddisruptionbudgets');
  const resource = { group: 'policy', resource: 'poddisruptionbudget' };
  await registry.update(
    metadata.namespace ?? '',
    metadata.name,
    ownStatusWrite(context),
    async (current) => {
      const object = current.copy();
      const it = object as unknown as PodDisruptionBudget;
      const { name, generation = 0 } = it.metadata;
      const { status } = it;
      if (!status || (status.observedGeneration ?? 0) < generation) throw stillProcessed(name);
      const allowed = status.disruptionsAllowed ?? 0;
      if (allowed < 0) throw newForbidden(resource, name, 'pdb disruptions allowed is negative');
      if (Object.keys(status.disruptedPods ?? {}).length > maxDisruptedPods)
        throw newForbidden(
          resource,
          name,
          'DisruptedPods map too big - too many evictions not confirmed by PDB controller',
        );
      if (allowed === 0)
        throw refusal(
          0,
          `The disruption budget ${name} needs ${status.desiredHealthy ?? 0} healthy pods and has ${status.currentHealthy ?? 0} currently`,
        );
      const now = rfc3339(core.env.clock.now());
      status.disruptionsAllowed = allowed - 1;
      if (allowed === 1) status.conditions = withNoneAllowed(status, now);
      status.disruptedPods = { ...status.disruptedPods, [pod]: now };
      return object;
    },
    { dryRun, subresource: 'status' },
  );
}

/** Sets DisruptionAllowed to False once the budget is used up (upstream's UpdateDisruptionAllowedCondition). */
function withNoneAllowed(status: NonNullable<PodDisruptionBudget['status']>, now: string): Condition[] {
  const { conditions = [], observedGeneration } = status;
  const type = 'DisruptionAllowed';
  const before = conditions.find((condition) => condition.type === type);
  const condition: Condition = {
    type,
    status: 'False',
    ...(observedGeneration !== undefined && { observedGeneration }),
    lastTransitionTime: before?.status === 'False' ? before.lastTransitionTime : now,
    reason: 'InsufficientPods',
    message: '',
  };
  return before ? conditions.map((each) => (each === before ? condition : each)) : [...conditions, condition];
}

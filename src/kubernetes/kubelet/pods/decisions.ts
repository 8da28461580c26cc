// Records the kubelet's decisions in the trace. While the cluster is being stepped, each one waits at its gate.

import type { Env } from '../../../base/env/env.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import type { Pod } from '../../api/generated/types.ts';
import { referenceTo } from '../../client/cache/keys.ts';
import type { StartError } from '../containers/start-error.ts';
import type { CallContext } from '../runtime-service.ts';
import { intentsFor, type PodActions } from './compute-actions.ts';
import { gracePeriodOf } from './pod.ts';
import type { SyncRequest } from './pod-workers.ts';
import type { RuntimePod } from './runtime-pod.ts';

/** Resolves when the sync may proceed. A sync with no actions is traced only if a change triggered it. */
export async function decideToSync(
  env: Env,
  context: CallContext,
  { causes }: SyncRequest,
  pod: Pod,
  runtimePod: RuntimePod | undefined,
  actions: PodActions,
): Promise<void> {
  const intents = intentsFor(actions, runtimePod !== undefined);
  if (intents.length === 0 && causes.every((cause) => 'reason' in cause)) return;
  const held = env.trace.gate({
    gate: 'sync pod',
    context: context.trace,
    subject: context.subject,
    causes,
    saw: {
      wanted: [...(pod.spec?.initContainers ?? []), ...(pod.spec?.containers ?? [])].map((container) => container.name),
      found: Object.fromEntries(
        (runtimePod?.containers ?? []).toReversed().map((container) => [container.metadata.name, container.state]),
      ),
      sandbox: runtimePod?.sandboxes[0]?.state ?? 'none',
    },
    intents,
  });
  if (held) await held;
}

/** Resolves when the pod may be stopped. */
export async function decideToStop(
  env: Env,
  context: CallContext,
  { causes, pod, kill }: SyncRequest,
  runtimePod: RuntimePod | undefined,
): Promise<void> {
  const running = (runtimePod?.containers ?? [])
    .filter((container) => container.state === 'running')
    .map((container) => container.metadata.name);
  const held = env.trace.gate({
    gate: 'sync pod',
    context: context.trace,
    subject: context.subject,
    causes,
    saw: { running, deleted: pod?.metadata.deletionTimestamp ?? null },
    intents: [running.length > 0 ? { type: 'stopAll', containers: running } : { type: 'stopPod' }],
    detail: {
      graceSeconds: kill?.graceSeconds ?? (pod ? gracePeriodOf(pod) : null),
      ...(kill?.message && { message: kill.message }),
    },
  });
  if (held) await held;
}

export function noteFailure(env: Env, { causes, pod, uid }: SyncRequest, error: unknown): void {
  env.trace.record({
    gate: 'sync pod',
    subject: pod ? referenceTo(pod) : { kind: 'Pod', name: '', uid },
    causes,
    intents: [{ type: 'retrySync' }],
    detail: { error: messageOf(error) },
  });
}

/** Traces a failed container start. Pull errors are traced by the pull itself, and a backoff is not an attempt. */
export function noteNoStart(env: Env, context: CallContext, container: string, { reason, message }: StartError): void {
  if (/BackOff$|^ErrImagePull$/.test(reason)) return;
  env.trace.record({
    gate: 'runtime',
    context: env.trace.span(context.trace),
    subject: context.subject,
    causes: [{ spanId: context.trace.spanId }],
    intents: [{ type: 'startFailed', container }],
    detail: { container, error: message },
  });
}

// Sends pod status changes to the API server, one write at a time per pod, and deletes the Pod object once termination
// is complete. Upstream: pkg/kubelet/status status_manager.go.
// Invariants: Succeeded and Failed are final, and are not reported while containers may still run; the final delete has
// a UID precondition, so a new pod with the same name is safe; conditions owned by others (readiness gates, the
// scheduler) are preserved; nothing is written while the runtime is down.

import type { Cancel } from '../../../base/env/clock.ts';
import type { Env } from '../../../base/env/env.ts';
import type { TraceContext } from '../../../base/env/trace.ts';
import { getOrInsert } from '../../../base/lib/maps.ts';
import { emulatedCondition } from '../../api/emulation.ts';
import type { Pod, PodStatus } from '../../api/generated/types.ts';
import { pods } from '../../client/resources.ts';
import { isConflict, isNotFound } from '../../client/rest/errors.ts';
import type { RestClient } from '../../client/rest/rest-client.ts';
import { isStaticPod } from '../pods/pod.ts';
import { resizeConditions } from '../pods/resize.ts';
import { jsonEqual } from './json-equal.ts';

export interface StatusManagerOptions {
  env: Env;
  client: RestClient;
  /** Whether containers of the pod may still be running. */
  couldHaveRunningContainers(uid: string): boolean;
  /** Whether all of the pod's resources on the node have been cleaned up. */
  canBeDeleted(uid: string): boolean;
  signal: AbortSignal;
}

interface Entry {
  pod: Pod;
  status: PodStatus;
  /** The last known status on the API server. */
  reported: PodStatus | undefined;
  /** The resourceVersion produced by the last write. */
  revision?: string | undefined;
  /** The span that made the status. */
  trace: TraceContext | undefined;
  dirty: boolean;
  writing: boolean;
  retry: Cancel | undefined;
  failures: number;
  /** The pod was deleted from the API, but the informer has not observed that yet. */
  gone: boolean;
}

const minRetryMs = 250;
const maxRetryMs = 10_000;

export class StatusManager {
  private readonly options: StatusManagerOptions;
  private readonly entries = new Map<string, Entry>();
  /** Mirror pods, by the UID of their static pod. */
  private readonly mirrors = new Map<string, Pod>();
  private isRuntimeDown = false;

  constructor(options: StatusManagerOptions) {
    this.options = options;
  }

  /** The newest status made for the pod, which may not have reached the API yet. */
  get(uid: string): PodStatus | undefined {
    return this.entries.get(uid)?.status;
  }

  set(pod: Pod, wanted: PodStatus, trace?: TraceContext): void {
    const uid = pod.metadata.uid ?? '';
    const entry = getOrInsert(this.entries, uid, () => ({
      pod,
      status: pod.status ?? {},
      reported: (this.mirrors.get(uid) ?? pod).status,
      trace,
      dirty: false,
      writing: false,
      retry: undefined,
      failures: 0,
      gone: false,
    }));
    if (entry.gone) return;
    entry.pod = pod;
    const status = this.guardPhase(uid, entry.status, wanted);
    const unchanged = jsonEqual(status, entry.status);
    if (unchanged && !this.finalDeleteDue(entry)) return;
    entry.status = status;
    entry.trace = trace;
    entry.dirty = true;
    void this.write(uid, entry);
  }

  /** Handles a pod update from the API server. Rewrites the status if it differs from the kubelet's. */
  observe(pod: Pod): void {
    const uid = pod.metadata.uid ?? '';
    const entry = this.entries.get(uid);
    if (!entry || entry.gone) return;
    entry.pod = pod;
    if (entry.writing) return;
    entry.reported = pod.status;
    if (Object.keys(changes(entry.reported, entry.status)).length > 0 || this.finalDeleteDue(entry)) {
      entry.dirty = true;
      void this.write(uid, entry);
    }
  }

  /** The status of a static pod is written to its mirror pod, while it has one. */
  setMirror(uid: string, mirror: Pod | undefined): void {
    if (mirror === this.mirrors.get(uid)) return;
    if (mirror) this.mirrors.set(uid, mirror);
    else this.mirrors.delete(uid);
    const entry = this.entries.get(uid);
    if (entry) entry.reported = mirror?.status;
    this.poke(uid);
  }

  /** Whether this version of the pod resulted from the manager's own last write. */
  wrote({ metadata }: Pod): boolean {
    return this.entries.get(metadata.uid ?? '')?.revision === metadata.resourceVersion;
  }

  /** Retries a write that was waiting on an external condition, such as pod cleanup. */
  poke(uid: string): void {
    const entry = this.entries.get(uid);
    if (!entry || entry.gone) return;
    entry.dirty = true;
    void this.write(uid, entry);
  }

  /** Pauses writes while the runtime is down: stale status would put pods marked not ready back into Services. */
  setBlind(isRuntimeDown: boolean): void {
    this.isRuntimeDown = isRuntimeDown;
    for (const [uid, entry] of this.entries) if (!entry.gone) void this.write(uid, entry);
  }

  forget(uid: string): void {
    this.entries.get(uid)?.retry?.();
    this.entries.delete(uid);
  }

  private guardPhase(uid: string, old: PodStatus, wanted: PodStatus): PodStatus {
    const ended = (phase: string | undefined) => phase === 'Failed' || phase === 'Succeeded';
    if (ended(old.phase)) return { ...wanted, phase: old.phase, reason: old.reason, message: old.message };
    if (ended(wanted.phase) && this.options.couldHaveRunningContainers(uid)) {
      const { reason: _, message: __, ...rest } = wanted;
      return {
        ...rest,
        phase: old.phase ?? 'Pending',
        ...(old.reason ? { reason: old.reason } : {}),
        ...(old.message ? { message: old.message } : {}),
      };
    }
    return wanted;
  }

  private finalDeleteDue(entry: Entry): boolean {
    return (
      entry.pod.metadata.deletionTimestamp !== undefined && this.options.canBeDeleted(entry.pod.metadata.uid ?? '')
    );
  }

  private async write(uid: string, entry: Entry): Promise<void> {
    if (entry.writing || entry.retry) return;
    entry.writing = true;
    const { client, env, signal } = this.options;
    try {
      while (entry.dirty && !this.isRuntimeDown && !signal.aborted && this.entries.get(uid) === entry) {
        entry.dirty = false;
        const target = isStaticPod(entry.pod) ? this.mirrors.get(uid)?.metadata.uid : uid;
        if (target === undefined) return;
        const { name, namespace } = entry.pod.metadata;
        const key = { namespace, name };
        const options = { trace: entry.trace, signal };
        const patch = changes(entry.reported, entry.status);
        try {
          if (Object.keys(patch).length > 0) {
            const written = await client.patch(
              pods,
              key,
              'application/strategic-merge-patch+json',
              { metadata: { uid: target }, status: patch },
              { ...options, subresource: 'status' },
            );
            entry.reported = written.status;
            entry.revision = written.metadata.resourceVersion;
          }
          // Report the final status before deleting, because finalizer owners depend on it.
          if (!entry.dirty && this.finalDeleteDue(entry)) {
            await client.delete(pods, key, { gracePeriodSeconds: 0, preconditions: { uid } }, options);
            entry.gone = true;
            return;
          }
          entry.failures = 0;
        } catch (error) {
          if (signal.aborted) return;
          // The pod was deleted or replaced by one with the same name, so there is nothing to report.
          if (target === uid && (isNotFound(error) || isConflict(error))) {
            if (isNotFound(error)) this.forget(uid);
            return;
          }
          entry.dirty = true;
          const wait = Math.min(maxRetryMs, minRetryMs * 2 ** entry.failures++);
          entry.retry = env.clock.after(wait, () => {
            entry.retry = undefined;
            void this.write(uid, entry);
          });
          return;
        }
      }
    } finally {
      entry.writing = false;
    }
  }
}

const ownedFields = [
  'observedGeneration',
  'phase',
  'reason',
  'message',
  'startTime',
  'qosClass',
  'resources',
  'hostIP',
  'hostIPs',
  'podIP',
  'podIPs',
  'initContainerStatuses',
  'containerStatuses',
  'ephemeralContainerStatuses',
] as const;

/** The strategic merge patch from the reported status to the desired one. */
export function changes(reported: PodStatus | undefined, wanted: PodStatus): Record<string, unknown> {
  const patch: Record<string, unknown> = {};
  for (const field of ownedFields) {
    const before = reported?.[field];
    const after = wanted[field];
    if (jsonEqual(before, after)) continue;
    if (after === undefined) patch[field] = null;
    // These lists merge by IP, so the old address remains unless the list is explicitly replaced.
    else if ((field === 'podIPs' || field === 'hostIPs') && Array.isArray(before) && before.length > 0)
      patch[field] = [{ $patch: 'replace' }, ...(after as { ip: string }[])];
    else patch[field] = after;
  }
  const conditions = wanted.conditions ?? [];
  const reportedCondition = (type: string) => reported?.conditions?.find((other) => other.type === type);
  const obsoleteTypes = [...resizeConditions, emulatedCondition].filter(
    (type) => reportedCondition(type) && !conditions.some((condition) => condition.type === type),
  );
  const differs =
    obsoleteTypes.length > 0 ||
    conditions.some((condition) => !jsonEqual(condition, reportedCondition(condition.type)));
  // Conditions merge by type, so obsolete fields, such as an old reason, must be removed explicitly.
  if (differs)
    patch['conditions'] = [
      ...conditions.map((condition) => ({ ...nulls(reportedCondition(condition.type), condition), ...condition })),
      ...obsoleteTypes.map((type) => ({ $patch: 'delete', type })),
    ];
  return patch;
}

/** A null for every field of `before` that `after` does not have. */
function nulls(before: object | undefined, after: object): Record<string, null> {
  const gone = Object.keys(before ?? {}).filter((field) => !(field in after));
  return Object.fromEntries(gone.map((field) => [field, null]));
}

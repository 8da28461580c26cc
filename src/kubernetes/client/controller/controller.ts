// Runs a reconcile function: waits for the caches to sync, passes keys to workers and retries failures. Upstream: Run,
// worker, processNextWorkItem and handleErr in each controller; controller-runtime's Controller.
//
// Invariants: reconcile receives only a key (level-based); a key is never reconciled concurrently; an error requeues it
// with backoff; each reconcile has its own span, linked to the revisions that triggered it, and passes the gates
// `dequeue` and `reconcile`; a key that never stops writing is rate-limited (write-limiter.ts).

import type { Env, Json } from '../../../base/env/env.ts';
import type { ControllerIntent } from '../../../base/env/intent.ts';
import type { Cause, ObjectReference, TraceContext } from '../../../base/env/trace.ts';
import type { Access } from '../../../base/env/trace-payloads/access.ts';
import type { ReconcileDetail } from '../../../base/env/trace-payloads/payloads.ts';
import { isConflict } from '../rest/errors.ts';
import type { Requeue, WorkQueue } from '../workqueue/work-queue.ts';
import { type Workload, WriteLimiter } from './write-limiter.ts';

/** What a reconcile records in the trace before it acts. */
interface Plan extends Access {
  subject: ObjectReference;
  /** Small and readable: { replicas: 2, wanted: 3 }. */
  saw?: Json;
  intent: ControllerIntent | ControllerIntent[];
  detail?: ReconcileDetail['more'];
}

export interface ReconcileContext {
  /** The reconcile's span: pass it with every write ({ trace: context.trace }). */
  readonly trace: TraceContext;
  readonly causes: readonly Cause[];
  /** Aborts when the controller is stopped. */
  readonly signal: AbortSignal;
  /**
   * Records the observed state and the next action, and waits while the gate `reconcile` is paused. Call it before the
   * first write.
   */
  plan(plan: Plan): Promise<void>;
  /** Names the workload behind the key, whose number of pods sets how many writes may be made without delay. */
  allowBurst(workload: Workload): void;
}

/** A successful reconcile may request a delayed requeue. */
export interface ReconcileResult extends Requeue {
  /**
   * How many objects it examined. In a headless cluster, a large count delays the key's next reconcile to batch events.
   */
  lookedAt?: number;
}

/** Reconciling fewer objects than this costs less than processing the triggering event. */
const manyObjects = 50;
const maxCooldownMs = 1000;
const cooldownMsPerObject = 0.5;
const cooldownAfter = (objects = 0) =>
  objects < manyObjects ? 0 : Math.min(objects * cooldownMsPerObject, maxCooldownMs);

// biome-ignore lint/suspicious/noConfusingVoidType: a reconcile that has nothing to say just returns
export type Reconcile = (key: string, context: ReconcileContext) => Promise<ReconcileResult | void>;

export interface ControllerOptions {
  env: Env;
  /** Upstream's name for the controller: "deployment-controller". */
  name: string;
  queue: WorkQueue;
  reconcile: Reconcile;
  /** Keys reconciled at the same time. Default 1. */
  workers?: number;
  /** After this many consecutive retries, a key is dropped until its next event. Default: no limit. */
  maxRetries?: number;
  /** The sustained rate of a workload that has used up its burst. Default 10. */
  workloadWritesPerSecond?: number | undefined;
  /** Called when a reconcile fails. Conflicts are routine, and are retried without a call. */
  onError?: (key: string, error: unknown) => void;
}

export interface Controller {
  readonly name: string;
  readonly queue: WorkQueue;
  /** Runs until the signal aborts and the current reconciles finish. Start it once the informers have synced. */
  run(signal: AbortSignal): Promise<void>;
}

export function newController(options: ControllerOptions): Controller {
  const { env, name, queue, reconcile, workers = 1, maxRetries = Number.POSITIVE_INFINITY, onError } = options;
  const limiter = new WriteLimiter(env.clock, options.workloadWritesPerSecond);

  async function work(signal: AbortSignal): Promise<void> {
    for (;;) {
      const item = await queue.get();
      if (!item || signal.aborted) return;
      const delayMs = limiter.delay(item.key);
      if (delayMs > 0) {
        queue.putBack(item, delayMs);
        continue;
      }
      let examinedObjects: number | undefined;
      try {
        examinedObjects = await attempt(item.key, item.causes, signal);
      } finally {
        // A traced cluster may be stepped with its clock paused, so a delay would never end.
        queue.done(item.key, env.trace.wants('dequeue') ? 0 : cooldownAfter(examinedObjects));
      }
    }
  }

  /** Resolves with the number of objects examined, if known. */
  async function attempt(key: string, causes: Cause[], signal: AbortSignal): Promise<number | undefined> {
    const trace = env.trace.span();
    const queued = queue.length;
    const failures = queue.numRequeues(key);
    const taken = { controller: name, key, ...(queued > 0 && { queued }), ...(failures > 0 && { failures }) };
    const held = env.trace.gate({ gate: 'dequeue', context: trace, causes, detail: taken });
    if (held) await held;
    const counted = { ...trace, writes: 0 };
    let workload: Workload | undefined;
    let examined: number | undefined;
    const context: ReconcileContext = {
      trace: counted,
      allowBurst(named) {
        workload = named;
      },
      causes,
      signal,
      async plan({ subject, saw, intent, detail, reads, writes }) {
        const pending = env.trace.gate({
          gate: 'reconcile',
          context: trace,
          causes,
          subject,
          saw,
          intents: [intent].flat(),
          detail: {
            ...taken,
            ...(reads && { reads }),
            ...(writes && { writes }),
            ...(detail !== undefined && { more: detail }),
          },
        });
        if (pending) await pending;
      },
    };
    try {
      const result = await reconcile(key, context);
      queue.forget(key);
      queue.requeue(key, result ?? {});
      examined = result?.lookedAt;
      return examined;
    } catch (error) {
      if (signal.aborted) return undefined;
      if (!isConflict(error)) onError?.(key, error);
      if (queue.numRequeues(key) < maxRetries) queue.addRateLimited(key, { spanId: trace.spanId });
      else queue.forget(key);
      return undefined;
    } finally {
      limiter.charge(key, counted.writes, workload, examined);
    }
  }

  return {
    name,
    queue,
    async run(signal) {
      const stop = () => queue.shutDown();
      if (signal.aborted) stop();
      signal.addEventListener('abort', stop, { once: true });
      await Promise.all(Array.from({ length: workers }, () => work(signal)));
    },
  };
}

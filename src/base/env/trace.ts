// The causal trace. Each component records what it observed, what it is about to do, and which spans or revisions
// caused that. The UI, "why?", step mode, lesson checks and hints all read it.
//
// A span is one unit of work, such as a request or a reconcile, whose records share an ID. A gate is a named point in a
// component's work, such as "dequeue" or "bind", at which it makes a record and a paused cluster can make it wait.
//
// Contexts are W3C trace contexts, passed explicitly because browsers have no async-local storage. A write sends its
// span in the `traceparent` header, the API server records it with the revision, and later work cites that revision.

import type { Intent } from './intent.ts';
import type { Payloads } from './trace-payloads/payloads.ts';

export interface TraceContext {
  /** 32 hexadecimal digits. */
  readonly traceId: string;
  /** 16 hexadecimal digits. */
  readonly spanId: string;
}

export interface ObjectReference {
  apiVersion?: string;
  kind: string;
  namespace?: string;
  name: string;
  uid?: string;
  resourceVersion?: string;
}

/** An observed revision, an earlier span, or a reason outside etcd ("timer", "user", "resync"). */
export type Cause = { resourceVersion: string; object?: ObjectReference } | { spanId: string } | { reason: string };

/**
 * Points at which the conductor can hold a component, in the order in which an apply meets them:
 *  request       the API server received a request                 (kube-apiserver)
 *  write         the API server is about to commit a revision      (kube-apiserver)
 *  committed     a revision exists                                 (kube-apiserver; subject.resourceVersion)
 *  raft send     a raft message leaves a member                    (etcd)
 *  raft          a raft member changed role, term, leader, commit  (etcd)
 *  watch event   an informer received an event                     (clients)
 *  dequeue       a work queue handed out a key                     (controllers, scheduler)
 *  reconcile     a controller reconciled a key: saw, intents       (controllers)
 *  schedule      the scheduler filtered and scored nodes for a pod (kube-scheduler)
 *  schedule failed  an attempt ended without a binding; never held (kube-scheduler; detail.preemption)
 *  bind          the scheduler is about to bind a pod              (kube-scheduler)
 *  sync pod      the kubelet compares a pod with its containers    (kubelet)
 *  runtime       the kubelet calls the container runtime           (kubelet)
 *  container     a container's process started or ended            (kubelet; detail.pid, detail.exitCode)
 *  probe         a probe changed its verdict                       (kubelet)
 *  sync proxy    kube-proxy is about to program rules              (kube-proxy)
 *  leader        a Lease holder changed                            (leader election)
 *  process       a process started, died or was killed             (cluster)
 */
export type Gate = keyof Payloads;

interface CommonFields {
  /** The span this belongs to. Default: a new span. */
  context?: TraceContext;
  /** The span that began this one. */
  parentSpanId?: string;
  /** The pod whose program recorded it, as "namespace/name". The recording process is then that pod's node. */
  pod?: string;
  /** The object it is about. */
  subject?: ObjectReference;
  causes?: Cause[];
  /** What it is about to do or did, in order. Empty if it found nothing to do. */
  intents?: readonly Intent[];
}

/** A record's gate determines the types of `saw` and `detail`. */
export type TraceRecord = { [G in Gate]: CommonFields & { gate: G } & Payloads[G] }[Gate];

export interface Trace {
  /** A new span: in the parent's trace, or the root of a trace of its own. */
  span(parent?: TraceContext): TraceContext;
  /** Records an event without blocking. */
  record(record: TraceRecord): void;
  /**
   * Records an event. If the conductor holds this gate, returns a promise that resolves on release. Otherwise returns
   * undefined, so that an open gate is synchronous: `const held = trace.gate({...}); if (held) await held;`
   */
  gate(record: TraceRecord): Promise<void> | undefined;
  /** Whether this gate is being recorded. Check it before building an expensive record. */
  wants(gate: Gate): boolean;
}

/** `traceparent` header of a context (W3C Trace Context, version 00, sampled). */
export function formatTraceparent(context: TraceContext): string {
  return `00-${context.traceId}-${context.spanId}-01`;
}

/** version-traceId-spanId-flags */
const traceparentFormat = /^[0-9a-f]{2}-(?<traceId>[0-9a-f]{32})-(?<spanId>[0-9a-f]{16})-[0-9a-f]{2}$/;

/** The context in a `traceparent` header, or undefined if it is absent or malformed. */
export function parseTraceparent(header: string | null | undefined): TraceContext | undefined {
  const { traceId, spanId } = traceparentFormat.exec(header ?? '')?.groups ?? {};
  return traceId && spanId ? { traceId, spanId } : undefined;
}

/** A trace that discards its records. Spans are numbered, so runs are reproducible. */
export function silentTrace(): Trace {
  let next = 1;
  const hex = (length: number) => (next++).toString(16).padStart(length, '0');
  return {
    span: (parent) => ({ traceId: parent?.traceId ?? hex(32), spanId: hex(16) }),
    record: () => {},
    gate: () => undefined,
    wants: () => false,
  };
}

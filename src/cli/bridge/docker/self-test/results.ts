// What the self-test finds. words.ts turns it into text.
//
// Invariant: in a cluster that has been used, a check fails only on an error of the engine or its kernel. Anything
// else may be the user's own doing, and leaves the check unverified.

export const checks = ['pod', 'volume', 'service', 'dns', 'port'] as const;
export type Check = (typeof checks)[number];

/** Each kind has one remedy. A `message` is that of the API server, the kubelet or the engine. */
export type Cause =
  /** Another check that this one needs has not passed. */
  | { kind: 'blocked'; by: Check }
  | { kind: 'request-failed'; message: string }
  | { kind: 'request-timeout' }
  | { kind: 'pod-mutated' }
  | { kind: 'no-ready-node' }
  | { kind: 'controllers-idle' }
  | { kind: 'kubelet-idle'; nodeName: string }
  | { kind: 'pod-timeout'; nodeName: string; seconds: number; message?: string | undefined }
  | { kind: 'pod-rejected'; nodeName: string; message: string }
  | { kind: 'container-error'; nodeName: string; message: string }
  | { kind: 'no-storage-class' }
  | { kind: 'claim-unbound' }
  | { kind: 'mount-error'; message: string }
  | { kind: 'volume-error'; message: string }
  | { kind: 'no-probe-result' }
  | { kind: 'rules-rejected'; nodeName: string; message: string }
  /** With `nodeName`, the target is that node's node port. Otherwise it is the ClusterIP. */
  | { kind: 'service-unreachable'; target: string; nodeName?: string | undefined; message: string }
  | { kind: 'dns-disabled' }
  | { kind: 'no-bundled-images' }
  | { kind: 'dns-not-running'; message?: string | undefined }
  | { kind: 'lookup-failed'; message: string }
  | { kind: 'port-not-published'; message?: string | undefined }
  | { kind: 'port-unreachable'; port: number };

export interface CheckResult {
  check: Check;
  outcome: 'passed' | 'warning' | 'failed' | 'unverified';
  /** Set unless it has passed. */
  cause?: Cause;
}

const hostErrors: readonly Cause['kind'][] = ['container-error', 'volume-error', 'rules-rejected'];
const notAttempted: readonly Cause['kind'][] = ['blocked', 'no-storage-class', 'dns-disabled'];

export function resultOf(check: Check, cause: Cause | undefined, isNew: boolean): CheckResult {
  if (!cause) return { check, outcome: 'passed' };
  if (notAttempted.includes(cause.kind)) return { check, outcome: 'unverified', cause };
  if (cause.kind === 'port-unreachable' || cause.kind === 'no-bundled-images')
    return { check, outcome: 'warning', cause };
  // The engine's refusal to publish a port comes with a message.
  const isOfHost = hostErrors.includes(cause.kind) || (cause.kind === 'port-not-published' && !!cause.message);
  if (!isNew && !isOfHost) return { check, outcome: 'unverified', cause };
  // A cluster is usable without published ports.
  return { check, outcome: check === 'port' ? 'warning' : 'failed', cause };
}

export const hasFailed = (results: readonly CheckResult[]): boolean =>
  results.some(({ outcome }) => outcome === 'failed');

// The evidence of a diagnosis: records that a learner can look at on a real cluster too. They hold no interpretation.

import type { CoreV1Event } from '../kubernetes/api/generated/types.ts';
import type { SocketAddress } from '../kubernetes/cri/inspection.ts';
import { type KubeObject, keyOf, timeOfEvent } from './cluster-reader.ts';
import type { ObjectKey } from './explanation.ts';

/** The `kind` in the key of a container outside Kubernetes. */
export const dockerContainerKind = 'Container';
export const composeServiceKind = 'ComposeService';

export interface LogLine {
  text: string;
  /** Cluster ms. */
  time?: number | undefined;
}

export interface FieldObservation {
  type: 'field';
  object: ObjectKey;
  /** As in a manifest, with list items by name: "spec.containers[web].env[DB_URL]". */
  path: string;
  /** Undefined if the field is not set. Never the value of a Secret. */
  value?: string | undefined;
  /** Where the value comes from: "the key `url` of the ConfigMap `settings`". */
  origin?: string | undefined;
  /** Its object has been removed, so no command shows it. */
  isRemoved?: boolean | undefined;
}

export interface EventObservation {
  type: 'event';
  object: ObjectKey;
  reason: string;
  message: string;
  time?: number | undefined;
  count?: number | undefined;
}

export interface LogObservation {
  type: 'log';
  /** A pod, or a container outside Kubernetes. */
  object: ObjectKey;
  container?: string | undefined;
  /** The lines are those of the container's previous instance. */
  previous?: boolean | undefined;
  /** The lines are all those written during a request. There may be none. */
  duringRequest?: boolean | undefined;
  lines: readonly LogLine[];
  /** How many further lines there were. */
  omitted?: number | undefined;
  isRemoved?: boolean | undefined;
}

export interface SocketsObservation {
  type: 'sockets';
  object: ObjectKey;
  /** All of its listening sockets. */
  sockets: readonly SocketAddress[];
}

export interface ChangeObservation {
  type: 'change';
  object: ObjectKey;
  path: string;
  /** Both are undefined if only the fact of a change is known. */
  before?: string | undefined;
  after?: string | undefined;
  time?: number | undefined;
  /** For a workload's pod template: the revisions that have the two values. */
  revisions?: readonly [before: number, after: number] | undefined;
  isRemoved?: boolean | undefined;
}

/** Anything else that was read: a file, a process, a proxy's record, a server's response, an empty list. */
export interface RecordObservation {
  type: 'record';
  object?: ObjectKey | undefined;
  text: string;
  /** The command that shows it on a real cluster, if there is one. */
  command?: string | undefined;
}

export type Observation =
  FieldObservation | EventObservation | LogObservation | SocketsObservation | ChangeObservation | RecordObservation;

const keyFor = (object: KubeObject | ObjectKey): ObjectKey => ('metadata' in object ? keyOf(object) : object);

/** A value that is not a string is shown as JSON. */
export function field(object: KubeObject | ObjectKey, path: string, value: unknown): FieldObservation {
  const text = typeof value === 'string' ? value : JSON.stringify(value);
  return { type: 'field', object: keyFor(object), path, value: text };
}

export function eventObservation(event: CoreV1Event): EventObservation {
  const { involvedObject, reason = '', message = '', count, series } = event;
  const { kind = '', namespace, name = '' } = involvedObject;
  const time = timeOfEvent(event) || undefined;
  return { type: 'event', object: { kind, namespace, name }, reason, message, time, count: series?.count ?? count };
}

export function logged(
  object: KubeObject | ObjectKey,
  container: string | undefined,
  lines: readonly (string | LogLine)[],
  previous?: boolean,
): LogObservation {
  const logLines = lines.map((line) => (typeof line === 'string' ? { text: line } : line));
  return { type: 'log', object: keyFor(object), container, previous, lines: logLines };
}

export function listening(object: KubeObject | ObjectKey, sockets: readonly SocketAddress[]): SocketsObservation {
  return { type: 'sockets', object: keyFor(object), sockets };
}

export function record(object: KubeObject | ObjectKey | undefined, text: string, command?: string): RecordObservation {
  return { type: 'record', object: object && keyFor(object), text, command };
}

/** The location and evidence of a cause that is in the field `first`. */
export function locatedAt(first: FieldObservation, ...more: Observation[]) {
  return { object: first.object, field: first.path, evidence: [first, ...more] };
}

// A recorded run as the sequence diagram and the object graph need it: rows to step through, and the state at each.

import { qualifiedKind } from '../../base/lib/qualified-kind.ts';
import type { TraceEvent } from '../../base/trace/event.ts';
import { describeIntents } from '../../base/trace/intent-text.ts';
import { TraceLog } from '../../base/trace/log.ts';
import type { Replay } from '../../experiments/assignments/protocol.ts';
import { isReplica } from '../../experiments/assignments/replica-names.ts';
import { isRead, isServerEvent } from '../../explain/sequence/request.ts';
import type { Row } from '../../explain/sequence/rows.ts';
import { type Detail, wholeTrace } from '../../explain/sequence/selection.ts';
import { buildSequence, type Sequence } from '../../explain/sequence/sequence.ts';
import { TraceIndex } from '../../explain/sequence/trace-index.ts';
import { type ObjectKey, objectKey } from '../../tools/manifests/object.ts';
import type { KubeObject } from '../state/kube.ts';
import { type Activity, activityOf } from '../views/objects/activity.ts';
import { idOf, type Objects } from '../views/objects/types.ts';
import { writtenFields } from '../views/objects/written-fields.ts';
import { actorName, withActorNames } from './recording-actors.ts';

/** Without the controller's name, each replica has its own lifeline, on which its faults appear too. */
function byReplica(event: TraceEvent): TraceEvent {
  if (event.gate !== 'dequeue' && event.gate !== 'reconcile') return event;
  return event.detail && isReplica(event.component) ? { ...event, detail: { ...event.detail, controller: '' } } : event;
}

const isNote = ({ gate, detail }: TraceEvent, kind: 'fault' | 'read' | 'change') =>
  gate === 'process' && detail?.[kind] === true;

/** The user acted on an object that does not exist. Its red row would distract from the program's mistake. */
const isUserMiss = ({ gate, detail }: TraceEvent) =>
  gate === 'request' && detail.responseStatus === 404 && detail.user === 'kubernetes-admin';

/** "db-10" does not mention "db-1". */
function mentions(line: string, text: string): boolean {
  const continuesWord = (rest: string) => /^\w\w/.test(text.slice(-1) + rest);
  const afterOccurrences = line.split(text).slice(1);
  return afterOccurrences.some((rest) => !continuesWord(rest));
}

/** A row would truncate the checker's message, which the dialog's heading shows whole. */
const asFailureReport = (event: TraceEvent & { gate: 'process' }): TraceEvent => ({
  ...event,
  intents: [{ type: 'text', text: 'reports the failure' }],
  detail: { error: describeIntents(event) ?? '' },
});

/** Kinds that only set the scenario up, or record what happened. */
const hiddenKinds = ['CustomResourceDefinition', 'APIService', 'Event'];

export class Recording {
  readonly sequence: Sequence;
  /** The positions of the rows that are faults. */
  readonly faults: number[];
  /** The positions at which the user's changes begin. Only an explored run has them. */
  readonly changes: number[];
  /** The position of the violation, or -1. */
  readonly violation: number;
  /** The position of the request or external call that caused the violation, or -1. */
  readonly offendingCall: number;
  /** The violating object, as it was last stored. */
  readonly culprit: { object: KubeObject; deleted: boolean; field: string | undefined } | undefined;
  readonly #replay: Replay;
  readonly #index: TraceIndex;
  readonly #log = new TraceLog();
  /** By position: the last event that has happened. */
  readonly #seqs: number[];

  constructor(replay: Replay, detail: Detail) {
    const { violationSeq, culprit, calls, changes, replicas } = replay;
    const events = replay.events.map((event) =>
      event.gate === 'process' && event.seq === violationSeq ? asFailureReport(event) : byReplica(event),
    );
    const shown = events.filter((event) => detail === 'all' || !(isNote(event, 'read') || isUserMiss(event)));
    this.#replay = replay;
    this.#index = new TraceIndex(shown, { leases: true });
    this.#log.append(events);

    // Even a write that the live diagram leaves out, such as a conflict, can be the program's mistake.
    const writes = [...this.#index.requests.values()].filter(
      (request) => !isRead(request) && request.user.endsWith(':your-program'),
    );
    const required = [...shown.filter(({ gate }) => gate === 'process'), ...writes.map(({ first }) => first)];
    this.sequence = {
      ...withActorNames(buildSequence(this.#index, wholeTrace, { detail, foldBefore: 0, required }), replicas),
      title: 'the recorded run',
    };

    const { rows } = this.sequence;
    this.faults = [...rows.keys()].filter((position) => isNote(rows[position]!.event, 'fault'));
    this.changes = [...rows.keys()].filter((position) => isNote(rows[position]!.event, 'change'));
    for (const [index, position] of this.changes.entries()) {
      const { event, messages } = rows[position]!;
      messages[0]!.text = `Change ${index + 1}: ${describeIntents(event)}`;
    }
    this.violation = rows.findIndex(({ event }) => event.seq === violationSeq);
    const call = calls[rows[this.violation]?.event.spanId ?? ''];
    this.offendingCall = rows.findIndex(
      ({ event }) =>
        call && calls[event.spanId]?.id === call.id && !isNote(event, 'fault') && event.seq !== violationSeq,
    );
    const last = changes.findLast(({ object }) => object.metadata.uid === culprit?.object?.metadata.uid);
    this.culprit = last && { object: last.object as KubeObject, deleted: last.deleted, field: culprit?.field };

    let latest = 0;
    this.#seqs = rows.map((row) => {
      latest = Math.max(latest, this.#outcomeOf(row).seq);
      return latest;
    });
  }

  /** A write's row stands for its commit too. */
  #outcomeOf({ event }: Row): TraceEvent {
    const transactions = isServerEvent(event) ? this.#index.requests.get(event.spanId)?.transactions : undefined;
    return transactions?.find(({ write }) => write === event)?.commit ?? event;
  }

  seqAt(position: number): number {
    return this.#seqs[position] ?? 0;
  }

  /** The first position by which an event has happened. */
  positionOf(seq: number): number {
    const position = this.#seqs.findIndex((each) => each >= seq);
    return position < 0 ? this.#seqs.length - 1 : position;
  }

  /** The program's call stack behind a row, innermost line first. */
  linesAt(position: number): number[] {
    return this.#replay.calls[this.sequence.rows[position]?.event.spanId ?? '']?.lines ?? [];
  }

  /** What etcd held. The violation also shows its culprit if that has been deleted. */
  objectsAt(position: number): Objects {
    const stored = new Map<string, KubeObject>();
    for (const { seq, object, deleted } of this.#replay.changes) {
      if (seq > this.seqAt(position)) break;
      if (hiddenKinds.includes(object.kind ?? '')) continue;
      const id = idOf(objectKey(object as KubeObject));
      if (deleted) stored.delete(id);
      else stored.set(id, object as KubeObject);
    }
    const culprit = this.culprit?.object;
    if (culprit && position === this.violation) stored.set(idOf(objectKey(culprit)), culprit);
    return Map.groupBy([...stored.values()], qualifiedKind);
  }

  /** With `generateName`, an object of another run is represented by one that got another suffix in this run. */
  objectAt(position: number, key: ObjectKey, generateName?: string): KubeObject | undefined {
    const objects = this.objectsAt(position).get(key.kind) ?? [];
    const isSame = (object: KubeObject) => idOf(objectKey(object)) === idOf(key);
    const isOfThisRun = this.#replay.changes.some(({ object }) => isSame(object as KubeObject));
    if (isOfThisRun || !generateName) return objects.find(isSame);
    return objects.findLast(({ metadata }) => metadata.generateName === generateName);
  }

  /** The state outside the cluster. At the violation, `marked` is the culprit's line, even if that has been deleted. */
  externalAt(position: number): { title: string; lines: string[]; marked?: string | undefined } | undefined {
    const states = this.#replay.external.filter(({ seq }) => seq <= this.seqAt(position));
    const state = states.at(-1);
    const text = this.#replay.culprit?.external;
    if (!state || !text || position !== this.violation) return state;
    const marked = states.flatMap(({ lines }) => lines).findLast((line) => mentions(line, text));
    if (!marked || state.lines.includes(marked)) return { ...state, marked };
    const deleted = `${marked} (deleted)`;
    return { ...state, lines: [...state.lines, deleted], marked: deleted };
  }

  activityAt(position: number): Activity | undefined {
    const row = position === this.violation ? undefined : this.sequence.rows[position];
    const outcome = row && this.#outcomeOf(row);
    // A write that was not committed would be drawn as planned.
    if (!outcome || outcome.gate === 'write') return undefined;
    const includes = (event: object) => (event as TraceEvent).seq <= this.seqAt(position);
    const activity = activityOf({ events: [outcome], source: 'selected', includes }, this.#log);
    const writes = (activity?.writes ?? []).map((write) => {
      if (write.verb !== 'update' || !write.revision) return write;
      const versions = this.#replay.changes
        .map(({ object }) => object as KubeObject)
        .filter((object) => idOf(objectKey(object)) === idOf({ ...write, name: write.name ?? '' }));
      const at = versions.findIndex(({ metadata }) => Number(metadata.resourceVersion) === write.revision);
      return at > 0 ? { ...write, ...writtenFields(write.kind, versions[at - 1], versions[at]) } : write;
    });
    return activity && { ...activity, actor: actorName(activity.actor, this.#replay.replicas), writes };
  }
}

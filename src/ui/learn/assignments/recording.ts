// A recorded run as the sequence diagram and the object graph need it: rows to step through, and the state at each.

import { qualifiedKind } from '../../../api/qualified-kind.ts';
import type { Replay } from '../../../assignments/protocol.ts';
import { asRecord } from '../../../explain/narrate/names.ts';
import { isRead, isServerEvent } from '../../../explain/sequence/request.ts';
import type { Row } from '../../../explain/sequence/rows.ts';
import { type Detail, wholeTrace } from '../../../explain/sequence/selection.ts';
import { buildSequence, type Sequence } from '../../../explain/sequence/sequence.ts';
import { TraceIndex } from '../../../explain/sequence/trace-index.ts';
import { groupBy } from '../../../lib/group-by.ts';
import { objectKey } from '../../../manifests/object.ts';
import type { TraceEvent } from '../../../trace/event.ts';
import { TraceLog } from '../../../trace/log.ts';
import type { KubeObject } from '../../state/kube.ts';
import { type Activity, activityOf } from '../../views/objects/activity.ts';
import { idOf, type Objects } from '../../views/objects/types.ts';
import { writtenFields } from '../../views/objects/written-fields.ts';

/** Without the controller's name, each replica has its own lifeline, on which its faults appear too. */
function byReplica(event: TraceEvent): TraceEvent {
  const { controller, ...detail } = asRecord(event.detail);
  return controller && event.component.startsWith('replica') ? { ...event, detail } : event;
}

const isNote = ({ gate, detail }: TraceEvent, kind: 'fault' | 'read') => gate === 'process' && kind in asRecord(detail);

/** Kinds that only set the scenario up. */
const setupKinds = ['CustomResourceDefinition', 'APIService'];

export class Recording {
  readonly sequence: Sequence;
  /** The positions of the rows that are faults. */
  readonly faults: number[];
  /** The position of the violation, or -1. */
  readonly violation: number;
  readonly #replay: Replay;
  readonly #index: TraceIndex;
  readonly #log = new TraceLog();
  /** By position: the last event that has happened. */
  readonly #seqs: number[];

  constructor(replay: Replay, detail: Detail) {
    const { violationSeq } = replay;
    const events = replay.events.map(byReplica);
    const shown = events.filter((event) => detail === 'all' || !isNote(event, 'read'));
    this.#replay = replay;
    this.#index = new TraceIndex(shown, { leases: true });
    this.#log.append(events);
    // Even a write that the live diagram leaves out, such as a conflict, can be the program's mistake.
    const writes = [...this.#index.requests.values()].filter(
      (request) => !isRead(request) && request.user.endsWith(':your-program'),
    );
    const required = [...shown.filter(({ gate }) => gate === 'process'), ...writes.map(({ first }) => first)];
    this.sequence = {
      ...buildSequence(this.#index, wholeTrace, { detail, foldBefore: 0, required }),
      title: 'the recorded run',
    };
    const { rows } = this.sequence;
    this.faults = rows.flatMap(({ event }, position) => (isNote(event, 'fault') ? position : []));
    this.violation = rows.findIndex(({ event }) => event.seq === violationSeq);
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

  /** What etcd held. */
  objectsAt(position: number): Objects {
    const stored = new Map<string, KubeObject>();
    for (const { seq, object, deleted } of this.#replay.changes) {
      if (seq > this.seqAt(position)) break;
      if (setupKinds.includes(object.kind ?? '')) continue;
      const id = idOf(objectKey(object as KubeObject));
      if (deleted) stored.delete(id);
      else stored.set(id, object as KubeObject);
    }
    return groupBy([...stored.values()], qualifiedKind);
  }

  /** The state outside the cluster. */
  externalAt(position: number): Replay['external'][number] | undefined {
    return this.#replay.external.findLast(({ seq }) => seq <= this.seqAt(position));
  }

  activityAt(position: number): Activity | undefined {
    const { rows } = this.sequence;
    const isCommit = (row: Row, at: number) => at < position && this.#outcomeOf(row).gate === 'committed';
    // The violation shows the last write before it.
    const row = position === this.violation ? rows.findLast(isCommit) : rows[position];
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
    return activity && { ...activity, writes };
  }
}

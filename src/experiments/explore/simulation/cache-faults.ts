// The faults of the program's caches: a watch that stalls, one that skips states, and a restart onto an older view.

import { attempt } from '../../../base/lib/errors.ts';
import { type WatchFault, withWatchFaults } from '../../../kubernetes/apiserver/faults/watch-faults.ts';
import { pushResponse, pushSourceOf } from '../../../kubernetes/apiserver/request/push.ts';
import type { KubernetesObject } from '../../../kubernetes/client/index.ts';
import type { Sender } from '../../assignments/simulation/world.ts';
import type { ObjectEvent } from '../faults.ts';
import type { Outages } from './outages.ts';
import type { Points } from './points.ts';

/** A committed write. The view before it is a state that an API server which lags behind could still serve. */
interface Revision {
  revision: number;
  kind: string;
  event: ObjectEvent;
  during: number;
  point: string;
}

/** The stalls of one incarnation. They also apply to the watches with which it reconnects. */
interface Caches {
  byKind: Map<string, WatchFault>;
  /** By kind, the revision before which no watch can resume, because one has expired. */
  compacted?: Map<string, number>;
  olderView?: { revision: number; stall: WatchFault } | undefined;
}

const decoder = new TextDecoder();
const eventTypes: Record<string, ObjectEvent['type']> = { ADDED: 'creation', MODIFIED: 'update', DELETED: 'deletion' };
/** Every encoding has an event's type near its start. */
const typeBytes = 32;

const isBookmark = (chunk: Uint8Array) => decoder.decode(chunk.subarray(0, typeBytes)).includes('BOOKMARK');

export class CacheFaults {
  readonly #points: Points;
  readonly #outages: Outages;
  readonly #identityOf: (object: KubernetesObject) => string;
  readonly #history: Revision[] = [];
  /** The kinds for which the program has said that any resourceVersion will do. */
  readonly #mayBeOld = new Set<string>();
  readonly #caches = new Map<string, Caches>();

  constructor(points: Points, outages: Outages, identityOf: (object: KubernetesObject) => string) {
    this.#points = points;
    this.#outages = outages;
    this.#identityOf = identityOf;
  }

  committed(revision: number, object: KubernetesObject, type: ObjectEvent['type']): void {
    const event = { type, object: this.#identityOf(object) };
    const during = this.#points.change;
    const point = this.#points.name(`${during} ${type} ${event.object}`);
    this.#history.push({ revision, kind: object.kind ?? '', event, during, point });
  }

  /** A new incarnation has no stalls. */
  reset(replica: string): void {
    this.#caches.delete(replica);
  }

  /** Whether the replica's next incarnation starts from an older view. `occasion` names the restart. */
  startsOlder(replica: string, occasion: string): boolean {
    const view = this.#history
      .filter(({ kind }) => this.#mayBeOld.has(kind))
      .findLast(({ point, event, during }) =>
        this.#points.occurs('older', `${occasion} ${point}`, { name: replica }, () => ({
          kind: 'older',
          event,
          during,
        })),
      );
    if (!view) return false;
    const until = this.#outages.hold(this.#points.change);
    const caches: Caches = {
      byKind: new Map(),
      olderView: { revision: view.revision - 1, stall: { fault: 'stalledWatch', until } },
    };
    void until.then(() => {
      caches.olderView = undefined;
      this.#points.note(replica, 'now gets the events since that view, one after the other');
    });
    this.#caches.set(replica, caches);
    return true;
  }

  /** The URL at which a list is served. Only one with `resourceVersion=0` may get an older view. */
  listUrl(sender: Sender, kind: string, url: URL): URL {
    if (url.searchParams.get('resourceVersion') !== '0') return url;
    this.#mayBeOld.add(kind);
    const { olderView } = this.#cachesOf(sender.name);
    if (!olderView) return url;
    const older = new URL(url);
    older.searchParams.set('resourceVersion', String(olderView.revision));
    older.searchParams.set('resourceVersionMatch', 'Exact');
    return older;
  }

  watch(sender: Sender, kind: string, url: URL, response: Response): Response {
    const source = pushSourceOf(response);
    if (!source) return response;
    const caches = this.#cachesOf(sender.name);
    // Python's client first tries to resume an expired watch.
    const from = Number(url.searchParams.get('resourceVersion'));
    const isExpired = from > 0 && from < (caches.compacted?.get(kind) ?? 0);
    const faulty = withWatchFaults(source, (chunk) => {
      if (!sender.alive) return undefined;
      if (isExpired) return { fault: 'expiredWatch' };
      const stall = caches.olderView?.stall ?? caches.byKind.get(kind);
      return stall ?? (isBookmark(chunk) ? undefined : this.#faultAt(sender, kind, chunk));
    });
    return pushResponse(faulty, response.headers.get('content-type') ?? '');
  }

  #cachesOf(replica: string): Caches {
    const caches = this.#caches.get(replica) ?? { byKind: new Map() };
    this.#caches.set(replica, caches);
    return caches;
  }

  #faultAt({ name }: Sender, watched: string, chunk: Uint8Array): WatchFault | undefined {
    const points = this.#points;
    const point = points.name(`${name} watch ${watched}`);
    const kind = (['stale', 'skip'] as const).find((each) =>
      points.occurs(each, point, { name }, () => ({ kind: each, watched, event: this.#firstEvent(chunk, watched) })),
    );
    if (!kind) return undefined;
    // A watch that has fallen too far behind expires, and the list that follows has only the latest state.
    const fault: WatchFault =
      kind === 'stale'
        ? { fault: 'stalledWatch', until: this.#outages.hold(points.change) }
        : { fault: 'expiredWatch', until: this.#outages.hold(points.change + 1) };
    const caches = this.#cachesOf(name);
    caches.byKind.set(watched, fault);
    void fault.until?.then(() => {
      points.note(
        name,
        kind === 'stale' ? `now gets the delayed ${watched} events` : `finds its ${watched} watch expired`,
      );
      caches.byKind.delete(watched);
      if (kind === 'skip')
        caches.compacted = new Map(caches.compacted).set(watched, this.#history.at(-1)?.revision ?? 0);
    });
    return fault;
  }

  /** Undefined unless the chunk is JSON. */
  #firstEvent(chunk: Uint8Array, kind: string): ObjectEvent | undefined {
    return attempt(() => {
      const { type, object } = JSON.parse(decoder.decode(chunk).split('\n', 1)[0]!);
      // A watch of metadata alone does not name the kind.
      return { type: eventTypes[type]!, object: this.#identityOf({ ...object, kind }) };
    });
  }
}

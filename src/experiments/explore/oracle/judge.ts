// Watches every write of one run, and compares the run with the one without faults.

import { deepEqual } from '../../../base/lib/deep-equal.ts';
import { leafFields } from '../../../base/lib/field-changes.ts';
import type { KubernetesObject } from '../../../kubernetes/client/index.ts';
import type { Call } from '../../assignments/protocol.ts';
import type { Write } from '../../assignments/simulation/world.ts';
import type { Fault } from '../faults.ts';
import type { Difference, ViolationDetails } from '../report.ts';
import { DeletionCheck, type Phase } from './deletions.ts';
import type { Exclusions } from './exclusions.ts';
import type { Invariants } from './invariants.ts';
import { maskTimes, Names, type RandomNames } from './names.ts';
import {
  compareStates,
  findRegenerated,
  type InitialObjects,
  type State,
  stateOf,
  type VaryingFields,
} from './state.ts';

/** What the run without faults did. */
export interface Reference {
  /** The first is the program's start, and each further one a change of the user. */
  phases: readonly Phase[];
  varying: VaryingFields;
  /** The identities that the program wrote. */
  written: ReadonlySet<string>;
  /** How many writes counted as activity. */
  changes: number;
}

export interface Rules {
  exclusions: Exclusions;
  invariants: Invariants;
  randomNames: RandomNames;
  initial: InitialObjects;
  /** Undefined for a run without faults that is to become the reference. */
  reference?: Reference | undefined;
}

export interface Finding {
  details: ViolationDetails;
  /** For the replay to highlight. */
  object?: KubernetesObject | undefined;
  field?: string | undefined;
  call?: Call | undefined;
}

export type ObservedWrite = Omit<Write<KubernetesObject>, 'revision'> & { call?: Call | undefined };

const maxDifferences = 10;
/** A reconcile that triggers itself by writing the time repeats faster, even when it is throttled. */
const minHeartbeatMs = 4000;
/** One heartbeat may write an object's metadata and its status, and retry. */
const maxHeartbeatWrites = 4;

const isLive = (object: KubernetesObject | undefined) => object !== undefined && !object.metadata.deletionTimestamp;

function changedFields(old: KubernetesObject, object: KubernetesObject): string[] {
  const [before, after] = [new Map(leafFields(old)), new Map(leafFields(object))];
  const paths = new Set([...after.keys(), ...before.keys()]);
  return [...paths].filter((path) => !deepEqual(before.get(path), after.get(path)));
}

const withoutTimes = (object: KubernetesObject): KubernetesObject => JSON.parse(maskTimes(JSON.stringify(object)));

export class Judge {
  readonly names: Names;
  readonly phases: Phase[] = [];
  /** The program's last write of each identity. */
  readonly written = new Map<string, ObservedWrite>();
  /** How many writes counted as activity. */
  changes = 0;
  /** The most of those that one object has had since the cluster last settled. */
  mostChanges = 0;
  readonly #changesByUid = new Map<string | undefined, number>();
  readonly #bursts = new Map<string | undefined, { time: number; count: number }>();
  readonly #rules: Rules;
  readonly #report: (finding: Finding) => void;
  readonly #deletionCheck: DeletionCheck | undefined;
  /** By UID. */
  readonly #objects = new Map<string, KubernetesObject>();
  #deletions = new Map<string, number>();
  #lastChange: ObservedWrite | undefined;
  #lastOwnChange: ObservedWrite | undefined;

  constructor(rules: Rules, report: (finding: Finding) => void) {
    this.names = new Names(rules.randomNames);
    this.#rules = rules;
    this.#report = report;
    this.#deletionCheck = rules.reference && new DeletionCheck(rules.reference.phases);
    for (const object of rules.initial.keys()) this.#track(object, false);
  }

  get isReference(): boolean {
    return this.#rules.reference === undefined;
  }

  /** `change` is the number of the user's latest change. Returns whether the write counts as activity. */
  observe(write: ObservedWrite & { time: number }, change: number, faults: readonly Fault[]): boolean {
    const { object, old, gone, replica, call } = write;
    const { exclusions, invariants } = this.#rules;
    this.#track(object, gone);
    const all = (kind: string) => [...this.#objects.values()].filter((each) => each.kind === kind);
    const kinds = faults.map(({ kind }) => kind);
    const expression = invariants.broken({ object: gone ? undefined : object, oldObject: old }, all, kinds);
    const identity = this.names.identityOf(object);
    if (expression) this.#report({ details: { type: 'invariant', expression, object: identity }, object, call });
    if (exclusions.isIgnored(object)) return false;

    if (replica) this.written.set(identity, write);
    if (isLive(old) && (gone || !isLive(object))) this.#countDeletion(identity, write, change);
    const burst = this.#countInBurst(object, write.time);
    if (!gone && old && this.#isRoutine(old, object, burst)) return false;
    this.changes++;
    const count = (this.#changesByUid.get(object.metadata.uid) ?? 0) + 1;
    this.#changesByUid.set(object.metadata.uid, count);
    this.mostChanges = Math.max(this.mostChanges, count);
    this.#lastChange = write;
    if (replica) this.#lastOwnChange = write;
    return true;
  }

  /** The cluster has come to rest after a change, with no fault left. */
  settle(change: number): void {
    const { reference } = this.#rules;
    const state = this.#state();
    const differences = reference ? this.#compare(state, change, reference) : [];
    this.phases[change] = { state, deletions: this.#deletions };
    this.#deletions = new Map();
    this.#lastOwnChange = undefined;
    this.#changesByUid.clear();
    this.mostChanges = 0;
    this.#deletionCheck?.settle(change);
    if (differences.length > 0) this.#reportDifferences(differences);
  }

  /** Whether `settle` would report a difference now. */
  differs(change: number): boolean {
    const { reference } = this.#rules;
    const expected = reference?.phases[change];
    if (!expected) return false;
    return compareStates(expected.state, this.#state(), reference.varying).length > 0;
  }

  /** The cluster has not come to rest. */
  reportEndlessWrites(): void {
    const { object, old, call } = (this.#lastOwnChange ?? this.#lastChange)!;
    const field = old && changedFields(old, object)[0];
    this.#report({
      details: { type: 'endlessWrites', object: this.names.identityOf(object), field },
      object,
      field,
      call,
    });
  }

  /** The cluster has come to rest, but the object that the user deleted is still there. */
  reportStuckDeletion(object: KubernetesObject): void {
    const { finalizers = [] } = object.metadata;
    this.#report({
      details: { type: 'stuckDeletion', object: this.names.identityOf(object), finalizers },
      object,
      field: 'metadata.finalizers',
    });
  }

  #track(object: KubernetesObject, gone: boolean): void {
    this.names.observe(object, gone);
    if (gone) this.#objects.delete(object.metadata.uid ?? '');
    else this.#objects.set(object.metadata.uid ?? '', object);
  }

  #state(): State {
    const { exclusions, initial } = this.#rules;
    return stateOf(this.#objects.values(), this.names, exclusions, initial);
  }

  #compare(state: State, change: number, { phases, varying }: Reference): Difference[] {
    const expected = phases[change]!.state;
    const differences = compareStates(expected, state, varying);
    const last = this.phases.length - 1;
    if (differences.length > 0 || last < 0) return differences;
    return findRegenerated([phases[last]!.state, expected], [this.phases[last]!.state, state], varying);
  }

  /** The number of this write among those of its object that have followed each other without a pause. */
  #countInBurst({ metadata: { uid } }: KubernetesObject, time: number): number {
    const last = this.#bursts.get(uid);
    const count = last && time - last.time < minHeartbeatMs ? last.count + 1 : 1;
    this.#bursts.set(uid, { time, count });
    return count;
  }

  /** Whether an update is a heartbeat, which only renews times, or changes only what the user has excluded. */
  #isRoutine(old: KubernetesObject, object: KubernetesObject, burst: number): boolean {
    const isExcluded = this.#rules.exclusions.givenFieldsOf(object);
    if (isExcluded && changedFields(old, object).every(isExcluded)) return true;
    return burst <= maxHeartbeatWrites && changedFields(withoutTimes(old), withoutTimes(object)).length === 0;
  }

  #withIdentity(identity: string): KubernetesObject[] {
    return [...this.#objects.values()].filter((each) => this.names.identityOf(each) === identity);
  }

  #countDeletion(identity: string, { object, replica, call }: ObservedWrite, change: number): void {
    this.#deletions.set(identity, (this.#deletions.get(identity) ?? 0) + 1);
    if (!replica || !this.#deletionCheck) return;
    const remaining = this.#withIdentity(identity).filter(isLive).length;
    if (this.#deletionCheck.isAllowed(identity, remaining, change)) return;
    this.#report({ details: { type: 'deletion', object: identity }, object, call });
  }

  /** What the program writes comes before its consequences, and a desired state before a status. */
  #rank(difference: Difference): number {
    const isOwn = this.written.has(difference.object) || this.#rules.reference?.written.has(difference.object);
    const section = difference.type !== 'count' ? difference.field.split('.')[0] : undefined;
    const depth = section === undefined ? 0 : section === 'status' ? 3 : section === 'metadata' ? 2 : 1;
    return (isOwn ? 0 : 4) + depth;
  }

  #reportDifferences(all: Difference[]): void {
    const differences = all.toSorted((a, b) => this.#rank(a) - this.#rank(b)).slice(0, maxDifferences);
    const first = differences[0]!;
    const lastWrite = this.written.get(first.object);
    this.#report({
      details: { type: 'differentState', differences },
      object: this.#withIdentity(first.object).at(-1) ?? lastWrite?.object,
      field: first.type !== 'count' ? first.field : undefined,
      call: lastWrite?.call,
    });
  }
}

// The IDs that a teacher gave to students for an LMS. They stay in this browser (docs/contributing/storage-formats.md).

import { isObject } from '../../../base/lib/is-object.ts';
import { learnerSettings } from '../../../cluster/storage/index.ts';
import { isTemporaryKey } from '../../../lessons/progress/lms/grade-sheet.ts';
import {
  canvasFields,
  defaultTarget,
  idKindOf,
  moodleFields,
  type Target,
} from '../../../lessons/progress/lms/target.ts';

type Pair = readonly [key: string, id: string];

interface Entry {
  /** See `idKindOf`. */
  kind: string;
  /** The key of a grade row. */
  key: string;
  /** Never empty. */
  id: string;
}

const isEntry = (value: unknown): value is Entry =>
  isObject(value) && [value['kind'], value['key'], value['id']].every((text) => typeof text === 'string' && text);

const isTemporary = ({ key }: Entry) => isTemporaryKey(key);
const isLasting = (entry: Entry) => !isTemporary(entry);

export class GradebookIds {
  /** Those with a temporary key are not stored. */
  #entries = $state.raw<readonly Entry[]>([]);
  target = $state.raw(defaultTarget);
  /** The IDs of the target's kind, by the key of a grade row. */
  readonly ids: ReadonlyMap<string, string> = $derived.by(() => {
    const ofKind = this.#entries.filter(({ kind }) => kind === idKindOf(this.target));
    return new Map(ofKind.map(({ key, id }) => [key, id]));
  });

  constructor() {
    this.#load();
  }

  /** Whether there are IDs of any kind. */
  get hasIds(): boolean {
    return this.#entries.length > 0;
  }

  /** Follows changes in other tabs, until the returned function is called. */
  follow(): () => void {
    this.#load();
    return learnerSettings.watch('gradebook-ids', (isOwn) => isOwn || this.#load());
  }

  /** Assigns IDs of the target's kind. An empty ID removes the student's entry. */
  assign(pairs: readonly Pair[]): void {
    const ids = new Map(this.ids);
    for (const [key, text] of pairs) {
      const id = text.trim();
      if (id) ids.set(key, id);
      else ids.delete(key);
    }
    const kind = idKindOf(this.target);
    const otherKinds = this.#entries.filter((entry) => entry.kind !== kind);
    this.#entries = [...otherKinds, ...[...ids].map(([key, id]) => ({ kind, key, id }))];
    this.#save();
  }

  setTarget(change: Partial<Target>): void {
    this.target = { ...this.target, ...change };
    this.#save();
  }

  forgetTemporary(): void {
    this.#entries = this.#entries.filter(isLasting);
  }

  /** Asks first. Returns whether the IDs were erased. */
  erase(): boolean {
    if (!confirm('Erase all student IDs that this browser has stored, including those of other kinds and classes?'))
      return false;
    learnerSettings.set('gradebook-ids', undefined);
    this.#entries = [];
    return true;
  }

  #save(): void {
    learnerSettings.set('gradebook-ids', { ids: this.#entries.filter(isLasting), ...this.target });
  }

  #load(): void {
    const { ids, lms, moodleField, canvasField }: Record<string, unknown> = learnerSettings.get('gradebook-ids') ?? {};
    const lasting = Array.isArray(ids) ? ids.filter(isEntry) : [];
    this.#entries = [...lasting, ...this.#entries.filter(isTemporary)];
    this.target = {
      lms: lms === 'canvas' ? lms : 'moodle',
      moodleField: moodleFields.find((field) => field === moodleField) ?? defaultTarget.moodleField,
      canvasField: canvasFields.find((field) => field === canvasField) ?? defaultTarget.canvasField,
    };
  }
}

/** Shared by all panels of the page. */
export const gradebookIds = new GradebookIds();

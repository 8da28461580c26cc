// The learner's imported lessons, which are loaded on first use. A URL from a link is only filled in, and is not
// fetched until the user submits it.

import { baseId, qualifiedId } from '../../../cluster/storage/learner/imported-id.ts';
import type { ImportedLesson } from '../../../cluster/storage/learner/imported-record.ts';
import { messageOf } from '../../../lib/errors.ts';
import type { LessonCatalog } from './catalog.ts';

type List = readonly ImportedLesson[];

export class LessonImports {
  /** Empty until `load` resolves. */
  all = $state.raw<List>([]);
  /** The value of the URL field. */
  address = $state('');
  problem = $state('');
  /** Changes that did not fit in storage, and last until a reload. */
  readonly #unsaved: ((lessons: List) => List)[] = [];
  readonly #catalog: LessonCatalog;
  readonly #onRemove: (id: string) => void;
  #loading: Promise<void> | undefined;
  #unwatch: (() => void) | undefined;

  constructor(catalog: LessonCatalog, onRemove: (id: string) => void = () => {}) {
    this.#catalog = catalog;
    this.#onRemove = onRemove;
  }

  async load(): Promise<List> {
    await (this.#loading ?? this.refresh());
    return this.all;
  }

  async list(): ReturnType<LessonCatalog['read']> {
    const sources = new Set((await this.load()).map(({ source }) => source));
    const all = [...sources].flatMap((source) => this.from(source));
    return all.length > 0 ? this.#catalog.read(all) : { lessons: [], errors: [] };
  }

  /** A source's lessons, in the order of their folders. */
  from(source: string): List {
    return this.all.filter((each) => each.source === source).sort((a, b) => (a.root < b.root ? -1 : 1));
  }

  /** Also accepts the ID that a lesson has in another browser. */
  find(id: string): ImportedLesson | undefined {
    const named = this.all.filter((each) => baseId(each.id) === baseId(id));
    return (
      named.find((each) => each.id === id) ??
      named.find(({ source }) => [baseId(id), qualifiedId(id, source)].includes(id))
    );
  }

  /** Reads the stored list again. */
  refresh(): Promise<void> {
    this.#loading = Promise.resolve(this.#loading)
      .then(() => this.#read())
      .catch((error) => {
        this.#loading = undefined;
        this.problem = `Your imported lessons could not be read: ${messageOf(error)}`;
      });
    return this.#loading;
  }

  async #read(): Promise<void> {
    const [store, { upgradeProgress }] = await Promise.all([
      import('../../../cluster/storage/learner/imported-lessons.ts'),
      import('../../../cluster/storage/learner/progress.ts'),
    ]);
    this.#unwatch ??= store.watchImportedLessons(() => void this.refresh());
    const stored = await store.listImportedLessons();
    upgradeProgress();
    const all = this.#unsaved.reduce((lessons, change) => change(lessons), stored);
    for (const { id } of this.all) if (!all.some((each) => each.id === id)) this.#onRemove(id);
    if (JSON.stringify(all) !== JSON.stringify(this.all)) this.all = all;
  }

  /** Stores a change, after any unsaved ones. Resolves with whether that succeeded; it is shown either way. */
  async change(change: (lessons: List) => List): Promise<boolean> {
    const { changeImportedLessons } = await import('../../../cluster/storage/learner/imported-lessons.ts');
    const changes = [...this.#unsaved.splice(0), change];
    try {
      await changeImportedLessons((stored) => changes.reduce((lessons, each) => each(lessons), stored));
    } catch {
      this.#unsaved.push(...changes);
    }
    await this.refresh();
    return this.#unsaved.length === 0;
  }

  /** Tries again to store the unsaved changes. Resolves with whether all lessons would outlast a reload. */
  async store(): Promise<boolean> {
    return this.#unsaved.length === 0 || this.change((lessons) => lessons);
  }

  disconnect(): void {
    this.#unwatch?.();
    this.#unwatch = undefined;
  }
}

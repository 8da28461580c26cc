// The learner's imported lessons. A URL from a link is only filled in, and is not
// fetched until the user submits it.

import { baseId, qualifiedId } from '../../../cluster/learner/imported-id.ts';
import type { ImportedLesson } from '../../../cluster/learner/imported-lesson.ts';
import { importedLessons } from '../../../cluster/storage/index.ts';
import type { LessonCatalog } from './catalog.ts';

type List = readonly ImportedLesson[];

export class LessonImports {
  all = $state.raw<List>(importedLessons.list());
  /** The value of the URL field. */
  address = $state('');
  problem = $state('');
  readonly #catalog: LessonCatalog;
  readonly #onRemove: (id: string) => void;

  constructor(catalog: LessonCatalog, onRemove: (id: string) => void = () => {}) {
    this.#catalog = catalog;
    this.#onRemove = onRemove;
  }

  async list(): ReturnType<LessonCatalog['read']> {
    const sources = new Set(this.all.map(({ source }) => source));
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

  #refresh(): void {
    const all = importedLessons.list();
    for (const { id } of this.all) if (!all.some((each) => each.id === id)) this.#onRemove(id);
    if (all.length !== this.all.length || all.some((each, at) => each !== this.all[at])) this.all = all;
  }

  /** Resolves with whether the change is stored. It is shown either way. */
  async change(change: (lessons: List) => List): Promise<boolean> {
    const isStored = await importedLessons.change(change);
    this.#refresh();
    return isStored;
  }

  /** Follows the changes of other tabs and of a restore, until the returned function is called. */
  connect(): () => void {
    return importedLessons.watch(() => this.#refresh());
  }
}

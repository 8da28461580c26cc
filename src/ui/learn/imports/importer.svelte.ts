// Imports and removes lessons at the learner's request.

import { messageOf } from '../../../base/lib/errors.ts';
import { withRetryAfter } from '../../../base/lib/http/github.ts';
import { baseId } from '../../../cluster/learner/imported-id.ts';
import {
  addLesson,
  type ImportedLesson,
  previousVersion,
  splitLessons,
  type Texts,
  titleOf,
  updateLesson,
} from '../../../cluster/learner/imported-lesson.ts';
import { lessonProgress } from '../../../cluster/storage/index.ts';
import { readImported } from '../../../lessons/format/imported.ts';
import { counted } from '../../common/counted.ts';
import type { LocalFile } from '../../common/local-files.ts';
import { fetchExternal } from '../../state/fetch-external.ts';
import { pause } from '../../state/page-time.ts';
import type { LessonImports } from '../session/lesson-imports.svelte.ts';
import type { OnGuess } from './sources.ts';

const sources = () => import('./sources.ts');

export const labelOf = (lesson: ImportedLesson): string => titleOf(lesson) || lesson.root || lesson.source;

export class Importer {
  busy = $state(false);
  /** What an import is waiting for, or what it did. */
  status = $state('');
  readonly #imports: LessonImports;

  constructor(imports: LessonImports) {
    this.#imports = imports;
  }

  async openFiles(found: readonly LocalFile[]): Promise<void> {
    const source = found[0]?.name.split('/')[0];
    if (source === undefined) return;
    await this.#run(async () => {
      const { fromFiles } = await sources();
      return this.#add((onGuess) => fromFiles(found, onGuess), source);
    });
  }

  openUrl(): Promise<void> {
    const address = this.#imports.address.trim();
    const source = address.replace(/^https?:\/\//, '');
    const get = withRetryAfter(fetchExternal, async (seconds) => {
      this.status = `GitHub is limiting downloads. Retrying in ${counted(seconds, 'second')}…`;
      await pause(seconds * 1000);
      this.status = '';
    });
    return this.#run(async () => {
      const { fromUrl } = await sources();
      return this.#add((onGuess) => fromUrl(address, get, onGuess), source, address);
    });
  }

  /** Removes lessons of one source, and their progress, after confirmation. */
  async remove(lessons: readonly ImportedLesson[]): Promise<void> {
    const [first] = lessons;
    if (!first) return;
    const question =
      lessons.length > 1
        ? `Remove all ${lessons.length} lessons from ${first.source}, and your progress in them?`
        : `Remove “${labelOf(first)}” from ${first.source}, and your progress in it?`;
    if (!confirm(question)) return;
    await this.#run(async () => {
      const isRemoved = ({ id, source }: ImportedLesson) =>
        source === first.source && lessons.some((each) => each.id === id);
      await this.#imports.change((all) => all.filter((each) => !isRemoved(each)));
      lessons.forEach(lessonProgress.remove);
    });
  }

  async #add(read: (onGuess: OnGuess) => Promise<Texts>, source: string, address = ''): Promise<void> {
    const guesses: string[] = [];
    const texts = await read((path, codePage) => guesses.push(`${path} is not Unicode and was read as ${codePage}.`));
    const found = splitLessons(texts, source, address);
    if (found.length === 0) throw new Error(`There is no lesson.md in ${source}, and no scenario's index.json.`);
    const before = this.#imports.all;
    const offered = address ? found : chooseSources(before, found);
    const refusals = offered.map((lesson) => refusalOf(before, lesson));
    const lessons = offered.filter((_, index) => !refusals[index]);
    const separate = address ? [] : chooseSeparate(before, lessons);

    const withLesson = (list: readonly ImportedLesson[], lesson: ImportedLesson) =>
      separate.includes(lesson) ? addLesson(list, lesson) : updateLesson(list, lesson);
    const isStored = await this.#imports.change((all) => lessons.reduce(withLesson, all));
    this.#imports.address = '';
    const added = this.#imports.all.slice(before.length);
    added.forEach(lessonProgress.adopt);
    if (!isStored) {
      throw new Error(
        'Browser storage is full or unavailable, so you will have to import these lessons again after a reload.',
      );
    }

    const updated = lessons.length - added.length;
    const sentences: string[] = [];
    if (added.length > 0) sentences.push(`Added ${counted(added.length, 'lesson')}.`);
    if (updated > 0) sentences.push(`Updated ${counted(updated, 'lesson')}; your progress is kept.`);
    if (guesses.length > 0) {
      const others =
        guesses.length > 1 ? ` The encoding of ${counted(guesses.length - 1, 'other file')} is also a guess.` : '';
      sentences.push(`${guesses[0]}${others} If characters look wrong, save as UTF-8 and import again.`);
    }
    this.status = sentences.join(' ');
    this.#imports.problem = refusals.filter(Boolean).join(' ');
  }

  async #run(work: () => Promise<void>): Promise<void> {
    this.busy = true;
    this.status = '';
    this.#imports.problem = '';
    try {
      await work();
    } catch (error) {
      this.#imports.problem = messageOf(error);
    } finally {
      this.busy = false;
    }
  }
}

/** Why a lesson, exam task or scenario cannot be opened, or undefined if it can. */
function errorOf(lesson: ImportedLesson): string | undefined {
  const { lessons, examTasks, errors } = readImported([lesson]);
  if (lessons.length > 0 || examTasks.length > 0) return undefined;
  return errors[0] ?? 'it is not a lesson or scenario';
}

/** A version that cannot be opened never replaces one that can. Returns the message for that case. */
function refusalOf(own: readonly ImportedLesson[], lesson: ImportedLesson): string | undefined {
  const previous = previousVersion(own, lesson);
  if (!previous || errorOf(previous)) return undefined;
  const error = errorOf(lesson);
  if (!error) return undefined;
  const withoutPeriod = error.replace(/\.$/, '');
  return `“${labelOf(previous)}” was not updated, and your working version is kept. The new version has an error: ${withoutPeriod}.`;
}

/**
 * An update often has another file name, such as "week1 (1).zip". With consent, its lessons take their earlier source.
 */
function chooseSources(own: readonly ImportedLesson[], lessons: readonly ImportedLesson[]): readonly ImportedLesson[] {
  const earlier = lessons.map((lesson) => {
    const title = titleOf(lesson);
    if (!title || previousVersion(own, lesson)) return undefined;
    return own.findLast((each) => !each.address && baseId(each.id) === lesson.id && titleOf(each) === title);
  });
  const [first, ...rest] = earlier.filter((each) => each !== undefined);
  if (!first) return lessons;
  const more = rest.length > 0 ? `, and ${counted(rest.length, 'other lesson')} of this import` : '';
  const question = `You already have “${labelOf(first)}” from ${first.source}${more}. Update ${more ? 'them' : 'it'} and keep your progress?\n\nChoose Cancel to keep both versions.`;
  return confirm(question)
    ? lessons.map((lesson, index) => ({ ...lesson, source: (earlier[index] ?? lesson).source }))
    : lessons;
}

/** Unrelated files can share a name, so the learner decides whether a lesson with another title is an update. */
function chooseSeparate(own: readonly ImportedLesson[], lessons: readonly ImportedLesson[]): ImportedLesson[] {
  const retitled: { lesson: ImportedLesson; previous: ImportedLesson }[] = [];
  for (const lesson of lessons) {
    const previous = previousVersion(own, lesson);
    if (previous && titleOf(previous) && titleOf(previous) !== titleOf(lesson)) retitled.push({ lesson, previous });
  }
  if (retitled.length === 0) return [];
  const pairs = retitled.map(({ lesson, previous }) => `“${labelOf(previous)}” with “${labelOf(lesson)}”`);
  const question = `You have imported ${lessons[0]?.source} before. Replace ${pairs.join(', and ')}?\n\nChoose Cancel to keep both.`;
  return confirm(question) ? [] : retitled.map(({ lesson }) => lesson);
}

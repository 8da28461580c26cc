// What a selection of lessons needs in order to work offline.

import { getOrInsert } from '../../base/lib/maps.ts';
import { type OfflineContent, type OfflineFile, withoutDuplicates } from '../../cluster/browser/offline-content.ts';
import { entryOf } from '../../nodes/image-store/image-blobs.ts';
import { loadCourse } from '../courses/load.ts';
import { isOwnId } from '../courses/own-id.ts';
import { missingImages } from '../format/image-names.ts';
import type { Imports } from '../format/imported.ts';
import { loadAnyLesson } from '../index.ts';
import { imageMapFor, needsOfCourse, needsOfLesson, textsOf } from './needs.ts';

export interface OfflinePlan {
  files: OfflineFile[];
  /** Images that cannot be saved, because the site does not have them. */
  unavailable: string[];
}

/** A first visit saves the default path by itself if it needs at most this many bytes. */
export const maxAutomaticBytes = 10e6;

export class OfflinePlanner {
  readonly #content: Pick<OfflineContent, 'filesFor' | 'index'>;
  readonly #imports: Imports;
  readonly #byLesson = new Map<string, Promise<OfflinePlan>>();

  constructor(content: Pick<OfflineContent, 'filesFor' | 'index'>, imports: Imports) {
    this.#content = content;
    this.#imports = imports;
  }

  async plan(lessonIds: readonly string[]): Promise<OfflinePlan> {
    const plans = [await getOrInsert(this.#byLesson, '', () => this.#planCourse())];
    // One at a time, because a cluster is running meanwhile.
    for (const id of lessonIds) plans.push(await getOrInsert(this.#byLesson, id, () => this.#planLesson(id)));
    return {
      files: withoutDuplicates(plans.flatMap(({ files }) => files)),
      unavailable: [...new Set(plans.flatMap(({ unavailable }) => unavailable))],
    };
  }

  async #planCourse(): Promise<OfflinePlan> {
    return { files: await this.#content.filesFor(await needsOfCourse(await loadCourse())), unavailable: [] };
  }

  async #planLesson(id: string): Promise<OfflinePlan> {
    const course = await loadCourse();
    const { lesson } = await loadAnyLesson(id, this.#imports);
    const needs = await needsOfLesson(lesson, course);
    const files = await this.#content.filesFor(needs);
    const index = await this.#content.index();
    if (!index) return { files, unavailable: [] };

    const isBuilt = (image: string) => entryOf(index.built, image);
    const pending = needs.images.filter((image) => entryOf(index.pending, image) && !isBuilt(image));
    // A bundled lesson names another image only to show a failing pull, or for the learner to build.
    const isBundled = !isOwnId(id) && !id.startsWith('~');
    const texts = new Map(isBundled ? [] : textsOf(lesson).map(({ name, text }) => [name, text]));
    const external = [...missingImages(texts, imageMapFor(lesson, course), isBuilt)].map(({ image }) => image);
    return { files, unavailable: [...pending, ...external] };
  }
}

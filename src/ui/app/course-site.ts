// Applies the site's course to the sandbox before its cluster starts: configuration, starter files and Helm repository.
// CourseBanners.svelte then has its objects created.

import { bytesOfBase64 } from '../../base/lib/encoding/base64.ts';
import { messageOf } from '../../base/lib/errors.ts';
import {
  configOf,
  currentSandbox,
  listSandboxes,
  missingSandbox,
  readStored,
  writeStored,
} from '../../cluster/storage/index.ts';
import type { ImageMap } from '../../kubernetes/cri/image-map.ts';
import { entryFileOf } from '../../lessons/courses/entry-file.ts';
import { givenImageMapKey, updateImageMap } from '../../lessons/courses/image-map.ts';
import { loadCourse } from '../../lessons/courses/load.ts';
import type { PublishedCourse } from '../../lessons/courses/published.ts';
import { lessonClusters } from '../../lessons/runner/own-cluster.ts';
import { loadFailures } from '../common/load-failures.ts';
import { ownPaper } from '../state/exam-mode.svelte.ts';
import type { Features } from '../state/features.ts';
import { samples } from '../state/files/samples.ts';
import { giveStarterFiles, starterFilesKey } from '../state/files/starter-files.ts';

const isStored = (key: string) => readStored(key, undefined) !== undefined;

const hasLessons = ({ sections }: PublishedCourse) => sections.some(({ lessons }) => lessons.length > 0);

function giveImageMap(course: PublishedCourse): void {
  const given = readStored<ImageMap | null>(givenImageMapKey, null) ?? undefined;
  if (!given && !course.imageMap) return;
  const config = configOf();
  const updated = updateImageMap({ imageMap: config.imageMap, given }, course.imageMap);
  writeStored('config', { ...config, imageMap: updated.imageMap });
  writeStored(givenImageMapKey, updated.given ?? null);
}

async function giveFiles(files: Features['files'], course: PublishedCourse, isNew: boolean): Promise<void> {
  const starter = Object.entries(course.files).map(([name, data]): [string, Uint8Array] => [name, bytesOfBase64(data)]);
  if (isNew && starter.length === 0)
    for (const { name, text } of samples) if (!files.exists(name)) files.put(name, text);
  await giveStarterFiles(files, starter).catch((error) => loadFailures.add(`the course's files: ${messageOf(error)}`));
  if (!isNew) return;
  const texts = files.list.filter(({ kind, name }) => kind === 'text' && !name.startsWith('.')).map(({ name }) => name);
  const first = (starter.length > 0 && entryFileOf(texts)) || '';
  // Without lessons, a handout leads to the other files, whose tabs would crowd it out.
  const opensAlone = !hasLessons(course) && first.endsWith('.md');
  files.tabs.restore(opensAlone ? [first] : texts, null, first);
}

/** The place in Learn that a first visit opens, if the course has anything there. */
function startPlaceOf(course: PublishedCourse): string | undefined {
  if (hasLessons(course)) return '#lessons';
  return course.exams.length > 0 && Object.keys(course.files).length === 0 ? '#exams' : undefined;
}

/**
 * `hash` is the URL fragment that the page was opened with. Rejects if a new sandbox cannot get the course, because its
 * cluster cannot be changed later.
 */
export async function applyCourse(
  { commands, editorState, files, layout }: Pick<Features, 'commands' | 'editorState' | 'files' | 'layout'>,
  hash: string,
): Promise<void> {
  if (layout.window) return;
  void import('../learn/content/Handout.svelte').then((module) => (editorState.viewer = module.default));
  // A new sandbox has never run, and comes neither from a link nor from a file.
  const isNew = !['seed', starterFilesKey, 'arriving', `clock/${currentSandbox.id}`].some(isStored);
  const course = await loadCourse().catch((error) => {
    if (isNew) throw error;
    loadFailures.add('the course');
  });
  if (!course) return;
  if (isNew && course.cluster && !isStored('config')) writeStored('config', lessonClusters[course.cluster]());
  giveImageMap(course);
  if (course.hasCharts)
    commands.courseCharts = {
      url: new URL('course/charts', document.baseURI).href,
      fetch: (...args) => fetch(...args),
    };
  if (!ownPaper && (files.stored || isNew)) await giveFiles(files, course, isNew);

  const isFirstVisit = isNew && listSandboxes().length <= 1;
  const hasDestination = hash || location.hash || currentSandbox.isolated || missingSandbox || !layout.whole;
  if (hasDestination) return;
  const place = startPlaceOf(course);
  if (!place) layout.show('editor');
  else if (isFirstVisit) location.replace(new URL(place, location.href));
}

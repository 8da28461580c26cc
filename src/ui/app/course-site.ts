// Applies the site's course to the sandbox before its cluster starts: configuration, starter files and Helm repository.

import { currentSandbox, listSandboxes, missingSandbox } from '../../cluster/storage/sandboxes/list.ts';
import { loadCourse } from '../../lessons/courses/load.ts';
import type { PublishedCourse } from '../../lessons/courses/published.ts';
import { lessonClusters } from '../../lessons/runner/own-cluster.ts';
import { bytesOfBase64 } from '../../lib/encoding/base64.ts';
import { messageOf } from '../../lib/errors.ts';
import { loadFailures } from '../common/load-failures.ts';
import { ownPaper } from '../state/exam-mode.svelte.ts';
import type { Features } from '../state/features.ts';
import { samples } from '../state/files/samples.ts';
import { giveStarterFiles, starterFilesKey } from '../state/files/starter-files.ts';
import { readStored, writeStored } from '../state/local-storage.ts';

const isStored = (key: string) => readStored(key, undefined) !== undefined;

async function giveFiles(files: Features['files'], course: PublishedCourse, isNew: boolean): Promise<void> {
  const starter = Object.entries(course.files).map(([name, data]): [string, Uint8Array] => [name, bytesOfBase64(data)]);
  if (isNew && starter.length === 0)
    for (const { name, text } of samples) if (!files.exists(name)) files.put(name, text);
  await giveStarterFiles(files, starter).catch((error) => loadFailures.add(`the course's files: ${messageOf(error)}`));
  if (!isNew) return;
  const texts = files.list.filter(({ kind, name }) => kind === 'text' && !name.startsWith('.')).map(({ name }) => name);
  files.tabs.restore(texts, null, texts.find((name) => /^readme\b/i.test(name)) ?? '');
}

/**
 * `hash` is the URL fragment that the page was opened with. Rejects if a new sandbox cannot get the course, because its
 * cluster cannot be changed later.
 */
export async function applyCourse(
  { commands, files, layout }: Pick<Features, 'commands' | 'files' | 'layout'>,
  hash: string,
): Promise<void> {
  if (layout.window) return;
  // A new sandbox has never run, and comes neither from a link nor from a file.
  const isNew = !['seed', starterFilesKey, 'arriving', `clock/${currentSandbox.id}`].some(isStored);
  const course = await loadCourse().catch((error) => {
    if (isNew) throw error;
    loadFailures.add('the course');
  });
  if (!course) return;
  if (isNew && course.cluster && !isStored('config')) writeStored('config', lessonClusters[course.cluster]());
  if (course.hasCharts)
    commands.courseCharts = {
      url: new URL('course/charts', document.baseURI).href,
      fetch: (...args) => fetch(...args),
    };
  if (!ownPaper && (files.stored || isNew)) await giveFiles(files, course, isNew);

  const isFirstVisit = isNew && listSandboxes().length <= 1;
  const hasDestination = hash || location.hash || currentSandbox.isolated || missingSandbox || !layout.whole;
  if (isFirstVisit && !hasDestination) location.replace(new URL('#lessons', location.href));
}

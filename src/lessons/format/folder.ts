// Builds a lesson from the files of its folder, whether bundled, read from disk or imported.

import { type Lesson, type LessonFile, parseLesson } from './format.ts';
import { isSvg } from './images.ts';
import { LessonError } from './lesson-error.ts';

/** `files` maps paths in the folder ("start/web.yaml") to contents. Throws a LessonError. */
export function readFolder(id: string, files: ReadonlyMap<string, string>): Lesson {
  const source = files.get('lesson.md');
  if (source === undefined) throw new LessonError('lesson.md', 1, `${id} has no lesson.md`);
  const under = (folder: string): LessonFile[] =>
    [...files]
      .filter(([path]) => path.startsWith(`${folder}/`))
      .map(([path, text]) => ({ name: path.slice(folder.length + 1), text }))
      .sort((a, b) => (a.name < b.name ? -1 : 1));
  return {
    id,
    ...parseLesson(source),
    start: under('start'),
    files: under('files'),
    solution: under('solution'),
    ways: under('ways'),
    wrong: under('wrong'),
    diagrams: [...files].filter(([name]) => isSvg(name)).map(([name, text]) => ({ name, text })),
  };
}

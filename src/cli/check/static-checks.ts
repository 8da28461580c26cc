// The checks that need no cluster, beyond those of reading a course: scripts, conditions, manifests, links and images.

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { attempt } from '../../base/lib/errors.ts';
import { ownIdPrefix } from '../../cluster/browser/site.ts';
import { checksOf } from '../../lessons/checks/evaluate.ts';
import { lessonsOf } from '../../lessons/courses/format.ts';
import { imageMapOf } from '../../lessons/courses/images.ts';
import { resolveLessonName } from '../../lessons/courses/own-id.ts';
import { unknownName } from '../../lessons/courses/yaml-reader.ts';
import { parseActions, taskOf } from '../../lessons/format/actions.ts';
import { missingImages } from '../../lessons/format/image-names.ts';
import { LessonError } from '../../lessons/format/lesson-error.ts';
import { LessonWarning, textWarning } from '../../lessons/format/lesson-warning.ts';
import { pathsReadBy } from '../../lessons/format/read-paths.ts';
import { referencesOf } from '../../lessons/format/references.ts';
import { editorLink, yamlErrors } from '../../lessons/format/warnings.ts';
import { stepLinks } from '../../lessons/render/step-links.ts';
import { filesOf } from '../../lessons/runner/play.ts';
import { planScenarios } from '../../lessons/verify/scenarios.ts';
import { parseManifests } from '../../tools/manifests/parse.ts';
import { loadImageOrigin, missingImageProblem } from '../course/image-names.ts';
import { readLessonIndex } from '../course/lesson-index.ts';
import { manifestDiagnostics } from '../course/manifest-diagnostics.ts';
import type { Problems } from '../course/problems.ts';
import { checkClusterSettings } from '../course/site.ts';
import { conditionErrors, sharedObjects } from './conditions.ts';
import { actionsIn, type Contents, contentsOf, scriptsIn } from './contents.ts';
import { type Own, solutionFile } from './job.ts';
import { starterFileWarnings } from './starter-files.ts';
import type { Target } from './target.ts';

const isManifest = (name: string) =>
  /\.(ya?ml|json)$/.test(name) && !name.startsWith('wrong/') && !name.includes('/templates/');

/** Only start/ is always applied as it is. Any other manifest may be broken on purpose. */
async function checkManifests({ files }: Contents, problems: Problems): Promise<void> {
  const project = [...files].filter(([name]) => isManifest(name)).map(([name, text]) => parseManifests(name, text));
  for (const file of project) {
    const { name, text } = file;
    problems.addWarnings(...yamlErrors(name, text));
    for (const { line, severity, message } of await manifestDiagnostics(file, project)) {
      const isFatal = severity === 'error' && name.startsWith('start/');
      if (isFatal) problems.addErrors(new LessonError(name, line, message));
      else problems.addWarnings(new LessonWarning(name, line, message));
    }
  }
}

function checkScripts(contents: Contents, problems: Problems): void {
  const ids = contents.lesson.steps.flatMap(({ tasks }) => tasks.map(({ id }) => id));
  for (const script of scriptsIn(contents))
    for (const action of problems.attempt(script.name, 1, () => parseActions(script)) ?? []) {
      const task = 'answer' in action.operation ? action.operation.answer : taskOf(action);
      if (task !== undefined && !ids.includes(task))
        problems.addErrors(new LessonError(action.file, action.line, `there is no task ${task} in lesson.md`));
    }
}

/** Students have the starter files in their terminal, but the page runs scripts with only the lesson's files. */
function* starterFilesInSolution(contents: Contents, { source }: Target): Generator<LessonWarning> {
  const own = filesOf(contents.lesson).map(({ name }) => name);
  const starter = [...(source?.starterFiles.keys() ?? [])].filter((name) => !own.includes(name));
  const isStarter = (path: string) => {
    const relative = path.replace(/^\.?\//, '');
    const prefix = relative.endsWith('/') ? relative : `${relative}/`;
    return starter.some((name) => `${name}/`.startsWith(prefix));
  };
  for (const action of actionsIn(contents)) {
    const { file, line } = action;
    if (file !== solutionFile) continue;
    const path = pathsReadBy(action).find(isStarter);
    const problem = `Show me cannot read the starter file ${path}: copy it to solution/`;
    if (path) yield new LessonWarning(file, line, problem);
  }
}

/** Resolves a lesson's name as it is written in the lesson or task `from`. */
type FindLesson = (name: string, from: string) => { id: string; unknown: string | undefined };

function lessonFinder({ site, source }: Target): FindLesson {
  const ownIds = new Set(source ? lessonsOf(source.course).map(({ id }) => id) : []);
  const ids = [...ownIds, ...readLessonIndex(site).lessons.map(({ id }) => id)];
  const names = [...ids, ...Object.keys(source?.course.keptIds ?? {})].map((id) => id.replace(ownIdPrefix, ''));
  return (name, from) => {
    const id = resolveLessonName(name, from, ownIds, source?.course.keptIds);
    const advice = 'use its ID or the name of its folder';
    return { id, unknown: ids.includes(id) ? undefined : unknownName('lesson', name, [...names, ...ids], advice) };
  };
}

function* unknownLessons(own: Own, { source, isWholeCourse }: Target, find: FindLesson): Generator<LessonWarning> {
  // Without a course, a name may refer to a lesson that is imported together with this one. For a whole course,
  // `readCourse` has already checked the lessons' `after`.
  if (!source || (isWholeCourse && 'lesson' in own)) return;
  const key = 'lesson' in own ? 'after' : 'revisit';
  const names = 'lesson' in own ? own.lesson.after : [own.template.revisit];
  const lines = (own.files.get('lesson.md') ?? '').split('\n');
  const index = lines.findIndex((each) => each.startsWith(`${key}:`));
  const line = index === -1 ? 1 : index + 1;
  for (const name of names) {
    if (!name) continue;
    const { unknown } = find(name, own.id);
    if (unknown) yield textWarning(line, `"${key}" names an ${unknown}`);
  }
}

const lessonLink = /^#lesson\/(?<name>[^/]+)(?:\/(?<step>.+))?/;
/** A full URL, a fragment, a query, or a path that may lead outside the site. */
const uncheckedLink = /^([a-z][\w+.-]*:|[#?/]|\.\.\/)/i;

function linkChecker({ site, source }: Target, find: FindLesson) {
  return (href: string, { lesson }: Contents): string | undefined => {
    const decoded = attempt(() => decodeURI(href)) ?? href;
    const { name, step } = lessonLink.exec(decoded)?.groups ?? {};
    if (!name) {
      if (uncheckedLink.test(href) || editorLink.test(decoded)) return undefined;
      const path = href.replace(/[#?].*/, '');
      return existsSync(join(site, path)) ? undefined : `the site has no ${href}: use a full URL`;
    }
    // The other lessons of an import are unknown.
    if (!source && name.startsWith('~')) return undefined;
    const { id, unknown } = find(name, lesson.id);
    if (unknown) return `link to an ${unknown}`;
    const linked = source?.lessons.find((each) => each.id === id)?.lesson;
    if (!step || !linked) return undefined;
    const links = stepLinks(linked);
    const names = links.map((each) => each.name);
    const exists = names.includes(step) || links.some(({ number }) => `${number}` === step);
    return exists ? undefined : `link to an ${unknownName('step', step, names)}`;
  };
}

/** Adds to the target's problems, possibly more than once. */
export async function checkFiles(target: Target): Promise<void> {
  if (target.source) await checkClusterSettings(target.source, target.site, target.problems);
  const originOf = await loadImageOrigin(target.site, target.source?.course);
  const { source, isWholeCourse } = target;
  if (isWholeCourse && source?.course.files?.path)
    target.problems.under(source.course.files.path).addWarnings(...starterFileWarnings(source, originOf));
  const findLesson = lessonFinder(target);
  const checkLink = linkChecker(target, findLesson);
  const shared = await sharedObjects(target);
  for (const own of target.folders) {
    const problems = target.problems.under(own.path);
    problems.addWarnings(...unknownLessons(own, target, findLesson));
    if ('lesson' in own) {
      const isBundled = false;
      problems.addErrors(...planScenarios(own.lesson, checksOf(own.lesson), isBundled).errors);
      problems.addWarnings(...starterFilesInSolution(own, target));
    }
    for (const contents of contentsOf(own)) {
      checkScripts(contents, problems);
      problems.addErrors(...conditionErrors(contents.lesson, shared, 'template' in own));
      await checkManifests(contents, problems);
      const imageMap = { ...imageMapOf(target.source?.course.imageMap), ...contents.lesson.cluster?.imageMap };
      for (const { file, line, image } of missingImages(contents.files, imageMap, originOf))
        problems.addWarnings(new LessonWarning(file, line, missingImageProblem(image)));
      for (const { type, href, line } of referencesOf(contents.files.get('lesson.md') ?? '')) {
        if (type !== 'link') continue;
        const problem = checkLink(href, contents);
        if (problem) problems.addWarnings(textWarning(line, problem));
      }
    }
  }
}

// Turns the files that students hand in into the rows of a grade table.

import { messageOf } from '../../base/lib/errors.ts';
import { printable, type Score } from './outcome.ts';
import { type FileContent, isProgramName, readProgram, readSubmission } from './submission-file.ts';

export interface StageGrade {
  stage: string;
  /** Why it failed, or ''. */
  failure: string;
  scores: Score[];
}

/** One program of one file, or a file that cannot be read. Only `source` can contain control characters. */
export interface Entry {
  file: string;
  name: string;
  studentId: string;
  assignment: string;
  source: string;
  /** Why it cannot be tested, or ''. */
  problem: string;
  /** Set once all stages have run. */
  grades?: StageGrade[];
}

const hiddenOrToolFolder = /(^|\/)(\.[^/]+|node_modules|__MACOSX|\$RECYCLE\.BIN)(\/|$)/i;
const wellKnownFile = /(^|\/)(Thumbs\.db|desktop\.ini|Icon\r|LICENSE|pnpm-lock\.yaml)$/i;
// A learning management system (LMS) may add a prefix to a name, and "-1" or " (1)" before its extension.
const projectJson = /(^|[/_ ])(package(-lock)?|[tj]sconfig(\.\w+)?)(-\d+| ?\(\d+\))?\.json$/;
const declarationTestOrConfig = /\.(d|test|spec|config)(-\d+| ?\(\d+\))?\.[cm]?[tj]s$/;
const ignoredSuffix = /(\.(md|lock|map|tsbuildinfo)|~|Zone\.Identifier)$/i;
const ignored = [hiddenOrToolFolder, wellKnownFile, projectJson, declarationTestOrConfig, ignoredSuffix];

const maxAssignmentIdLength = 40;

/** Whether a relative path belongs to an operating system or a project's tooling. Every other file gets a row. */
export const isIgnored = (path: string): boolean => ignored.some((pattern) => pattern.test(path));

const folderOrExtension = /^.*[\\/]|\.\w+$/gs;

function inferAssignment(path: string, assignments: readonly string[]): string {
  const letters = (text: string) => text.toLowerCase().replace(/[^a-z]/g, '');
  const name = letters(path.replace(folderOrExtension, ''));
  const ids = [...new Set(assignments)];
  const [match, ...others] = ids.filter((id) => name.includes(letters(id)));
  if (match && others.length === 0) return match;
  throw new Error(`The assignment is unknown: the file name must contain exactly one of ${ids.join(', ')}.`);
}

/** Never rejects. With `required`, there is one entry, for that assignment, whatever the file says. */
export async function readEntries(
  path: string,
  content: FileContent,
  assignments: readonly string[],
  required?: string,
): Promise<Entry[]> {
  const blank = { file: printable(path), name: '', studentId: '', assignment: required ?? '', source: '', problem: '' };
  try {
    if (isProgramName(path)) {
      const source = await readProgram(content);
      return [{ ...blank, source, assignment: required ?? inferAssignment(path, assignments) }];
    }
    const { sources, ...student } = await readSubmission(path, content);
    const entries = Object.entries(sources).map(([id, source]) => {
      const problem = assignments.includes(id) ? '' : 'There is no such assignment.';
      return { ...blank, ...student, assignment: printable(id.slice(0, maxAssignmentIdLength)), source, problem };
    });
    if (!required) return entries;
    const wanted = entries.find(({ assignment }) => assignment === required);
    if (wanted) return [wanted];
    const problem = `It is for another assignment: ${entries[0]?.assignment}.`;
    return [{ ...blank, ...student, problem }];
  } catch (error) {
    return [{ ...blank, problem: printable(messageOf(error)) }];
  }
}

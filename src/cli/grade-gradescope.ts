// Gradescope's results.json, for the files that one student uploaded. It follows Gradescope's autograder specification.

import { basename } from 'node:path';
import { version } from '../base/lib/version.ts';
import type { Entry, StageGrade } from '../lessons/assignment-grading/entries.ts';
import { formatScores } from '../lessons/assignment-grading/outcome.ts';

/** Not `hidden`: Gradescope still shows the total, so the specification reserves it for tests without points. */
export const visibilities = ['visible', 'after_due_date', 'after_published'];

export interface GradescopeOptions {
  assignment: string;
  /** The stages that count. */
  stages: readonly { id: string; title: string }[];
  /** For each stage. */
  points: number;
  visibility: string;
  firstSeed: number;
}

/** The program to grade, or the reason why there is none. */
export type Choice = { ok: true; entry: Entry } | { ok: false; reason: string };

const maxListedFiles = 20;

function listFiles(entries: readonly Entry[]): string[] {
  const lines = entries.slice(0, maxListedFiles).map(({ file, problem }) => (problem ? `${file}: ${problem}` : file));
  if (entries.length > maxListedFiles) lines.push(`and ${entries.length - maxListedFiles} more`);
  return lines;
}

/** Never chooses between different programs, except that a file with the starter's name outranks other files. */
export function chooseProgram(entries: readonly Entry[], assignment: string): Choice {
  const starterName = `${assignment}.ts`;
  const programs = entries.filter(({ problem }) => !problem);
  const isSubmission = ({ name }: Entry) => name !== '';
  const preferred = programs.filter((entry) => isSubmission(entry) || basename(entry.file) === starterName);
  const candidates = preferred.length > 0 ? preferred : programs;
  const [entry] = candidates;
  if (entry && candidates.every(({ source }) => source === entry.source)) return { ok: true, entry };

  const advice = `Upload one file: ${starterName}, or the file from Save submission.`;
  const lines = entry
    ? ['These files hold different programs, so none was graded.', ...listFiles(candidates)]
    : ['No program was found.', ...listFiles(entries)];
  return { ok: false, reason: [...lines, advice].join('\n') };
}

function outputOf(grade: StageGrade | undefined): string {
  if (!grade) return 'Not run: see Submission.';
  return [grade.failure || 'All seeds passed.', formatScores(grade.scores)].filter(Boolean).join('\n');
}

/** A message that was cut short may end in half a surrogate pair, which strict JSON parsers reject. */
const withoutLoneSurrogates = (_key: string, value: unknown) =>
  typeof value === 'string' ? value.replace(/\p{Surrogate}/gu, '\ufffd') : value;

export function gradescopeResults(choice: Choice, grades: readonly StageGrade[], options: GradescopeOptions): string {
  const { assignment, stages, points, visibility, firstSeed } = options;
  const stageTests = stages.map(({ id, title }) => {
    const grade = grades.find(({ stage }) => stage === id);
    const hasPassed = grade !== undefined && !grade.failure;
    return {
      name: `${id}: ${title}`,
      score: hasPassed ? points : 0,
      max_score: points,
      status: hasPassed ? 'passed' : 'failed',
      output: outputOf(grade),
      visibility,
    };
  });
  // Always visible, so that a student can correct a wrong upload before the deadline.
  const submissionTest = {
    name: 'Submission',
    status: choice.ok ? 'passed' : 'failed',
    output: choice.ok ? `Graded ${choice.entry.file}.` : choice.reason,
    visibility: 'visible',
  };
  const results = {
    score: stageTests.reduce((sum, { score }) => sum + score, 0),
    output: `Assignment ${assignment}, Drydock ${version}.`,
    // The default for the top-level output renders HTML.
    output_format: 'text',
    test_name_format: 'text',
    test_output_format: 'text',
    stdout_visibility: 'hidden',
    extra_data: { version, firstSeed },
    tests: [submissionTest, ...stageTests],
  };
  return `${JSON.stringify(results, withoutLoneSurrogates, 2)}\n`;
}

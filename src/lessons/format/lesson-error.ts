// An error in a lesson's files, as file:line: problem.

export class LessonError extends Error {
  override readonly name = 'LessonError';
  /** Relative to the lesson's folder. */
  readonly file: string;
  /** From 1. */
  readonly line: number;
  readonly problem: string;

  constructor(file: string, line: number, problem: string) {
    super(`${file}:${line}: ${problem}`);
    this.file = file;
    this.line = line;
    this.problem = problem;
  }
}

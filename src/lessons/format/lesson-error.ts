// An error in a lesson's files, as file:line: problem.

export class LessonError extends Error {
  override readonly name = 'LessonError';
  /** Relative to the lesson's folder. */
  readonly file: string;
  /** The line number, starting at 1. */
  readonly line: number;
  readonly problem: string;

  constructor(file: string, line: number, problem: string) {
    super(`${file}:${line}: ${problem}`);
    this.file = file;
    this.line = line;
    this.problem = problem;
  }
}

/** About the outcome of a whole script, and not about its first action. */
export class ScriptError extends LessonError {
  constructor(file: string, problem: string) {
    super(file, 1, problem);
  }
}

// The errors and warnings about the lines of a Dockerfile.

export class DockerfileError extends Error {
  readonly line: number;
  constructor(line: number, message: string) {
    super(message);
    this.line = line;
  }
}

export const parseError = (line: number, message: string) =>
  new DockerfileError(line, `dockerfile parse error on line ${line}: ${message}`);

/** BuildKit's error, and on the next line its correction, if there is one. */
export const withHint = (problem: string, hint: string | undefined): string => (hint ? `${problem}\n${hint}` : problem);

const maxWarnings = 20;
const maxWarningLength = 500;

/** Advice about lines that build, without repeats. */
export class Warnings {
  readonly messages = new Set<string>();

  add(line: number, message: string): void {
    if (this.messages.size >= maxWarnings) return;
    this.messages.add(`WARNING: line ${line}: ${message.slice(0, maxWarningLength)}\n`);
  }
}

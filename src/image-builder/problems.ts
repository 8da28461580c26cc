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

/** Reports a problem in the current instruction that does not stop the build. */
export type Warn = (message: string) => void;

/** The warning about something that works here. `reason` is BuildKit's error. */
export const refusedByDocker = (reason: string): string => `Docker refuses this: ${reason}`;

const maxWarnings = 20;
const maxWarningLength = 500;

export class Warnings {
  private readonly messages = new Set<string>();
  private taken = 0;

  at(line: number): Warn {
    return (message) => {
      if (this.messages.size >= maxWarnings) return;
      this.messages.add(`WARNING: line ${line}: ${message.slice(0, maxWarningLength)}\n`);
    };
  }

  /** The warnings since the last call, without repeats. */
  take(): string[] {
    const added = [...this.messages].slice(this.taken);
    this.taken = this.messages.size;
    return added;
  }
}

// Errors that end a command with a message and an exit code.

/** An error printed as "error: <message>". */
export class CliError extends Error {
  readonly exitCode: number;
  constructor(message: string, exitCode = 1) {
    super(message);
    this.exitCode = exitCode;
  }
}

/** A wrong call of a command: the message, then where to read how to call it. */
export class UsageError extends CliError {
  readonly commandPath: string;
  constructor(commandPath: string, message: string) {
    super(message);
    this.commandPath = commandPath;
  }
}

/** Printed to stderr as it stands, nothing put before it. An empty message prints nothing. */
export class PlainError extends CliError {}

// Errors that end a command with a message and an exit code.

/** An error printed as "error: <message>". */
export class CliError extends Error {
  readonly exitCode: number;
  constructor(message: string, exitCode = 1) {
    super(message);
    this.exitCode = exitCode;
  }
}

/** An invalid invocation, printed with a pointer to the command's help. */
export class UsageError extends CliError {
  readonly commandPath: string;
  constructor(commandPath: string, message: string) {
    super(message);
    this.commandPath = commandPath;
  }
}

/** Printed to stderr without a prefix. An empty message prints nothing. */
export class PlainError extends CliError {}

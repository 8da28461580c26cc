// The lines of a handout that wait for a prompt, or for the interactive session that an earlier line opens.
//
// Invariant: a line that follows `docker run -it` never reaches the user's own shell because the session was slow to
// open or failed to.

/** A TTY flag, or a command that allocates a TTY by default. Only a guess, for the time until the session is open. */
const ttyRequest =
  /\b(docker|podman|kubectl|k)\b.*\s(-[a-z]*(it|ti)[a-z]*|-i\s+-t|-t\s+-i|--tty|attach|start\s+-a?ia?)(\s|=|$)|\bcompose\b.*\s(exec|run)\s/s;
const directoryChange = /^\s*cd\s/;
const afterEnter = /(?<=\r)/;

export const requestsTty = (command: string): boolean => ttyRequest.test(command);

export class HandoutQueue {
  #lines: string[] = [];

  get requestsTty(): boolean {
    return requestsTty(this.#lines.join(''));
  }

  add(keys: string): void {
    this.#lines.push(...keys.split(afterEnter));
  }

  takeLine(): string {
    return this.#lines.shift() ?? '';
  }

  takeAll(): string {
    return this.#lines.splice(0).join('');
  }

  /** Discards the lines if they would run in the wrong place now that `command` has failed. True if any were. */
  discardAfterFailureOf(command: string): boolean {
    const setsPlace = requestsTty(command) || directoryChange.test(command);
    return setsPlace && this.takeAll() !== '';
  }
}

// Converts a lesson's command to terminal keystrokes.

/** A word in capitals that the learner has to replace; not a variable, a custom column or an HTTP method. */
const placeholder = /(?<![\w$\-{./]|-X )[A-Z][A-Z-]{2,}(?![\w=./-]|:[.{])/;

const cursorLeft = '\x1b[D';

/** The command followed by Enter. If it has a placeholder, the cursor is left there and nothing runs. */
export function keysFor(command: string): string {
  const found = placeholder.exec(command);
  // newlines are typed as Enter; the shell prompts for the continuation
  if (!found || command.includes('\n')) return `${command.replaceAll('\n', '\r')}\r`;
  const after = command.slice(found.index + found[0].length);
  return command.slice(0, found.index) + after + cursorLeft.repeat(after.length);
}

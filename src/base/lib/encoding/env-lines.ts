// Splits an env file in Docker's format, in which a value is the rest of its line.

/** White space as Go defines it, and a byte order mark. */
const indentation = /^[\s\u0085]+/;

/** The lines that are neither empty nor comments, without their indentation. */
export function envLines(text: string): string[] {
  return text
    .split('\n')
    .map((line) => line.replace(indentation, ''))
    .filter((line) => line !== '' && !line.startsWith('#'));
}

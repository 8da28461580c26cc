// Collects the errors and warnings of a course, as "file:line: problem".

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { decodeCodePage } from '../../base/lib/encoding/code-pages.ts';
import { plainLines } from '../../base/lib/encoding/text.ts';
import { decodeUnicode, isBinary } from '../../base/lib/encoding/unicode.ts';
import { messageOf } from '../../base/lib/errors.ts';
import { LessonError } from '../../lessons/format/lesson-error.ts';
import { LessonWarning } from '../../lessons/format/lesson-warning.ts';
import { isClutter, isUnpublished } from './folder.ts';

const controlExceptNewline = /(?!\n)\p{Cc}/gu;

/** Files and their names must not send escape sequences to the terminal. */
export const printable = (text: string): string => text.replace(controlExceptNewline, '\ufffd');

/** `directory` is that of the file's name, as the user wrote it. */
export const formatProblem = (directory: string, { file, line, problem }: LessonError): string =>
  printable(`${join(directory, file)}:${line}: ${problem}`);

export class Problems {
  readonly errors: string[];
  readonly warnings: string[];
  readonly #directory: string;

  /** `directory` is the prefix of file names, as the user wrote it. */
  constructor(directory: string, parent?: Problems) {
    this.#directory = directory;
    this.errors = parent?.errors ?? [];
    this.warnings = parent?.warnings ?? [];
  }

  /** Adds to the same lists, for files in a subfolder. */
  under(path: string): Problems {
    return new Problems(join(this.#directory, path), this);
  }

  addErrors(...found: LessonError[]): void {
    for (const error of found) this.errors.push(formatProblem(this.#directory, error));
  }

  addWarnings(...found: LessonWarning[]): void {
    for (const warning of found) this.warnings.push(formatProblem(this.#directory, warning));
  }

  /** Warns about a whole file. */
  warn(file: string, problem: string): void {
    this.addWarnings(new LessonWarning(file, 1, problem));
  }

  /** Records what `read` throws. `file` and `line` are for an error that has no position of its own. */
  attempt<T>(file: string, line: number, read: () => T): T | undefined {
    try {
      return read();
    } catch (error) {
      this.addErrors(error instanceof LessonError ? error : new LessonError(file, line, messageOf(error)));
      return undefined;
    }
  }

  /** Whether a file is left out. Warns if the author may have meant to publish it. */
  skips(name: string): boolean {
    if (!isUnpublished(name)) return false;
    if (!isClutter(name)) this.warn(name, 'not published, because its name starts with a dot');
    return true;
  }

  /** Undefined for a binary file. Warns if the encoding is a guess. */
  readText(name: string, file: string): string | undefined {
    return this.decode(name, readFileSync(file));
  }

  /** Like `readText`, for a file that has been read. */
  decode(name: string, bytes: Uint8Array): string | undefined {
    if (isBinary(bytes)) return undefined;
    const text = decodeUnicode(bytes);
    if (text !== undefined) return plainLines(text);
    const guess = decodeCodePage(bytes);
    if (guess) this.warn(name, `not Unicode, so it was read as ${guess.codePage}: save it as UTF-8`);
    return guess?.text;
  }
}

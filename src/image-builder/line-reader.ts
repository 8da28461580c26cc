// Reads the lines of a Dockerfile: parser directives, instructions with their continuation lines, and here-documents.

import { type Heredoc, withoutLeadingTabs } from './heredocs.ts';
import { maxInstructionLength } from './limits.ts';
import { pasteDamage } from './paste-damage.ts';
import { parseError, refusedByDocker, type Warnings } from './problems.ts';

const commentOrBlank = /^\s*(#|$)/;
const parserDirective = /^#\s*(?<name>syntax|escape|check)\s*=(?<value>.+)$/i;

export class LineReader {
  private readonly lines: string[];
  private readonly warnings: Warnings;
  /** The number of lines that have been read. */
  private position = 0;

  constructor(source: string, warnings: Warnings) {
    this.lines = source.split('\n');
    this.warnings = warnings;
  }

  /** The values of the directives that start the file, by their lower-case name. */
  readDirectives(): Map<string, string> {
    const directives = new Map<string, string>();
    for (const line of this.lines) {
      const { name, value } = parserDirective.exec(line.trimStart())?.groups ?? {};
      if (!name || !value) break;
      const key = name.toLowerCase();
      const warn = this.warnings.at(++this.position);
      if (directives.has(key)) warn(refusedByDocker(`only one ${key} parser directive can be used`));
      else directives.set(key, value.trim());
    }
    return directives;
  }

  /** Reads an instruction and its continuations, without comments. `line` is the number of its first line. */
  readInstruction(escapeCharacter: string): { text: string; line: number } | undefined {
    let text = '';
    let start = 0;
    while (this.position < this.lines.length) {
      const written = this.nextLine();
      if (commentOrBlank.test(written)) continue;
      start ||= this.position;

      const line = written.trimEnd();
      for (const advice of pasteDamage(written.slice(line.length))) this.warnings.at(this.position)(advice);
      const continues = line.endsWith(escapeCharacter) && line.at(-2) !== escapeCharacter;
      text += continues ? line.slice(0, -1) : line;
      if (text.length > maxInstructionLength) {
        throw parseError(start, `dockerfile line greater than max allowed size of ${maxInstructionLength}`);
      }
      if (!continues) break;
    }
    text = text.trim();
    return text ? { text, line: start } : undefined;
  }

  /** Reads up to the delimiter of a here-document that the instruction on `line` opens. */
  readBody({ name, stripsTabs }: Heredoc, line: number): string {
    let body = '';
    while (this.position < this.lines.length) {
      const text = this.nextLine();
      if ((stripsTabs ? withoutLeadingTabs(text) : text) === name) return body;
      body += `${text}\n`;
    }
    throw parseError(line, `unterminated heredoc: no line is exactly "${name}", without spaces`);
  }

  private nextLine(): string {
    const line = this.lines[this.position++] ?? '';
    if (line.length > maxInstructionLength) {
      this.warnings.at(this.position)(refusedByDocker(`the line is longer than ${maxInstructionLength} bytes`));
    }
    return line;
  }
}

// Reads the lines of a Dockerfile: parser directives, instructions with their continuation lines, and here-documents.

import { type Heredoc, withoutLeadingTabs } from './heredocs.ts';
import { maxInstructionLength } from './limits.ts';
import { parseError, withHint } from './problems.ts';

const commentOrBlank = /^\s*(#|$)/;
const parserDirective = /^#\s*(?<name>syntax|escape|check)\s*=(?<value>.+)$/i;
const trailingBlanks = /(?<![ \t])[ \t]+$/;

const tooLong = (line: number) =>
  parseError(line, `dockerfile line greater than max allowed size of ${maxInstructionLength}`);

export class LineReader {
  private readonly lines: string[];
  /** The number of lines that have been read. */
  private position = 0;

  constructor(source: string) {
    this.lines = source.split('\n');
  }

  /** The values of the directives that start the file, by their lower-case name. */
  readDirectives(): Map<string, string> {
    const directives = new Map<string, string>();
    for (const line of this.lines) {
      const { name, value } = parserDirective.exec(line.trimStart())?.groups ?? {};
      if (!name || !value) break;
      const key = name.toLowerCase();
      this.position++;
      if (directives.has(key)) {
        throw parseError(this.position, withHint(`only one ${key} parser directive can be used`, 'Remove this line.'));
      }
      directives.set(key, value.trim());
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

      const line = written.replace(trailingBlanks, '');
      const continues = line.endsWith(escapeCharacter) && line.at(-2) !== escapeCharacter;
      text += continues ? line.slice(0, -1) : line;
      if (text.length > maxInstructionLength) throw tooLong(start);
      if (!continues) break;
    }
    return text.trim() ? { text, line: start } : undefined;
  }

  /** Reads up to the delimiter of a here-document that the instruction on `line` opens. */
  readBody({ name, stripsTabs }: Heredoc, line: number): string {
    let body = '';
    while (this.position < this.lines.length) {
      const text = this.nextLine();
      if ((stripsTabs ? withoutLeadingTabs(text) : text) === name) return body;
      body += `${text}\n`;
    }
    const hint = `"<<" opens a here-document, also in $((...)). End it with a line that is exactly "${name}", or remove the spaces around a shift.`;
    throw parseError(line, withHint('unterminated heredoc', hint));
  }

  private nextLine(): string {
    const line = this.lines[this.position++] ?? '';
    if (line.length > maxInstructionLength) throw tooLong(this.position);
    return line;
  }
}

// Reads the files of a project, each only once.

import { getBOMEncoding } from '@exodus/bytes/encoding-browser.js';
import type { Read } from './default-files.ts';
import { maxExpandedSize, type Reporter } from './reporter.ts';
import { errorIn } from './rules.ts';

export class ProjectFiles {
  private readonly texts = new Map<string, string | undefined>();
  private readonly read: Read;
  private readonly reporter: Reporter;

  constructor(read: Read, reporter: Reporter) {
    this.read = read;
    this.reporter = reporter;
  }

  /** Undefined if there is no such file. CRLF is kept, since it is part of a quoted value in an env file. */
  async text(file: string): Promise<string | undefined> {
    if (!this.texts.has(file)) {
      const content = await this.read(file);
      this.texts.set(file, content === undefined ? undefined : this.decode(file, content));
    }
    return this.texts.get(file);
  }

  private decode(file: string, content: string | Uint8Array): string {
    const at = { file, line: 1 };
    if (content.length > maxExpandedSize) throw errorIn(at, `the file is larger than ${maxExpandedSize / 1e6} MB`);
    if (typeof content === 'string') return content.replace(/^\ufeff/, '');

    const encoding = getBOMEncoding(content) ?? 'utf-8';
    if (encoding !== 'utf-8') {
      this.reporter.warn(`${file} is read as ${encoding}. Save it as UTF-8, or Docker Compose may refuse it`, at);
    }
    const text = new TextDecoder(encoding).decode(content);
    if (!text.includes('\r') || text.includes('\n')) return text;
    this.reporter.warn(`${file} ends its lines with CR. Save it with LF, or Docker Compose may misread it`, at);
    return text.replaceAll('\r', '\n');
  }
}

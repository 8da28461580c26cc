// Reads the files of a project, each only once.

import { getBOMEncoding } from '@exodus/bytes/encoding-browser.js';
import { decodeUnicode } from '../../../base/lib/encoding/unicode.ts';
import type { Read } from './default-files.ts';
import { maxExpandedSize, type Reporter } from './reporter.ts';
import { errorIn } from './rules.ts';

export class ProjectFiles {
  private readonly contents = new Map<string, string | Uint8Array | undefined>();
  private readonly read: Read;
  private readonly reporter: Reporter;

  constructor(read: Read, reporter: Reporter) {
    this.read = read;
    this.reporter = reporter;
  }

  /** Undefined if there is no such file. */
  async yamlText(file: string): Promise<string | undefined> {
    const content = await this.contentOf(file);
    if (typeof content !== 'object') return content;
    const text = decodeUnicode(content);
    if (text === undefined) throw errorIn({ file, line: 1 }, 'yaml: invalid UTF-8 octet: save the file as UTF-8');
    return text;
  }

  /** Undefined if there is no such file. CRLF is kept, since it is part of a quoted value. */
  async envText(file: string): Promise<string | undefined> {
    const content = await this.contentOf(file);
    const at = { file, line: 1 };
    if (typeof content === 'object' && getBOMEncoding(content)?.startsWith('utf-16')) {
      throw errorIn(at, 'unexpected character "\ufffd" in variable name: save the file as UTF-8, not UTF-16');
    }
    const text = typeof content === 'object' ? new TextDecoder().decode(content) : content?.replace(/^\ufeff/, '');
    if (text?.includes('\r') && !text.includes('\n')) {
      this.reporter.warn('a carriage return alone does not end a line: use LF or CRLF', at);
    }
    return text;
  }

  private async contentOf(file: string): Promise<string | Uint8Array | undefined> {
    if (!this.contents.has(file)) this.contents.set(file, await this.read(file));
    const content = this.contents.get(file);
    if (content && content.length > maxExpandedSize) {
      throw errorIn({ file, line: 1 }, `the file is larger than ${maxExpandedSize / 1e6} MB`);
    }
    return content;
  }
}

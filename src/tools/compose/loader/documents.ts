// Parses the Compose files of a project, each only once.

import { plainLines } from '../../../base/lib/encoding/text.ts';
import type { ProjectFiles } from './files.ts';
import { maxExpandedSize } from './reporter.ts';
import { errorAt, type Path } from './rules.ts';
import { type Source, sourcesOf } from './source.ts';

export class ComposeDocuments {
  /** By absolute path, in the order of reading. */
  readonly byFile = new Map<string, Source[]>();
  private readonly files: ProjectFiles;
  private totalLength = 0;

  constructor(files: ProjectFiles) {
    this.files = files;
  }

  /** `namedAt` is the key that refers to the file, if one does. */
  async read(file: string, namedAt: Path = []): Promise<Source[]> {
    const known = this.byFile.get(file);
    if (known) return known;

    const content = await this.files.yamlText(file);
    if (content === undefined) throw errorAt(namedAt, `open ${file}: no such file or directory`);
    this.totalLength += content.length;
    if (this.totalLength > maxExpandedSize) {
      throw errorAt(namedAt, `the Compose files are larger than ${maxExpandedSize / 1e6} MB`);
    }
    const sources = sourcesOf(file, plainLines(content));
    this.byFile.set(file, sources);
    return sources;
  }
}

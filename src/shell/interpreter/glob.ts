// Pathname expansion. It reads only the directories that a pattern can match.

import type { ShellFiles } from '../../base/files/shell-files.ts';
import { FatalError } from '../command.ts';
import type { Options } from './options.ts';
import { Pattern } from './pattern.ts';

const maxEntries = 200_000;

export function isPattern(text: string): boolean {
  const bare = text.replace(/\\./g, '_');
  const hasWildcardOrGroup = /[*?]|[+@!]\(/.test(bare);
  // A lone "[" is the test command.
  const hasBracketExpression = bare.includes('[') && bare.lastIndexOf(']') > bare.indexOf('[') + 1;
  return hasWildcardOrGroup || hasBracketExpression;
}

/** The matching paths, sorted. */
export async function glob(source: string, files: ShellFiles, options: Options = {}): Promise<string[]> {
  if (!isPattern(source)) return [];
  let visited = 0;
  const visit = (count: number) => {
    visited += count;
    if (visited > maxEntries) throw new FatalError(`pathname expansion exceeds the limit of ${maxEntries} files`);
  };
  const segments = source.split(/\\?\//);
  let prefixes = [''];
  for (const [i, segment] of segments.entries()) {
    const separator = i < segments.length - 1 ? '/' : '';
    const pattern = isPattern(segment) ? new Pattern(segment, options.nocaseglob) : undefined;
    const isRecursive = segment === '**' && options.globstar;
    const matches: string[] = [];
    const matchesHidden = options.dotglob || /^\\?\./.test(segment);
    if (isRecursive) {
      // ** also matches zero directories, but the empty path is never a result.
      for (const prefix of prefixes) {
        const isMatch = prefix === '' ? separator !== '' : Boolean(await files.stat(prefix));
        if (isMatch) matches.push(prefix);
      }
    }
    // For **, this loop also visits the subdirectories that it appends to `prefixes`.
    for (const prefix of prefixes) {
      visit(1);
      if (!pattern) {
        const path = prefix + segment.replace(/\\(.)/g, '$1');
        if (separator || (await files.stat(path)) || (await files.lstat(path))) matches.push(path + separator);
        continue;
      }
      for (const entry of (await files.list(prefix || '.')) ?? []) {
        visit(1);
        const name = entry.replace(/\/$/, '');
        if (name.startsWith('.') && !matchesHidden) continue;
        if (entry.endsWith(separator) && pattern.matches(name)) matches.push(prefix + name + separator);
        if (isRecursive && name !== entry && (await files.lstat(prefix + name))?.type === 'directory')
          prefixes.push(prefix + entry);
      }
    }
    prefixes = [...new Set(matches)];
  }
  return prefixes.sort();
}

// Warns about files that `docker build` made executable, if the image or the build would differ with Docker.

import type { Entry, FileTree } from '../image-store/file-tree.ts';
import { baseName, globMatcher } from '../image-store/patterns.ts';
import { sameBytes } from '../lib/encoding/bytes.ts';
import { attempt } from '../lib/errors.ts';
import type { Dockerfile } from './dockerfile.ts';
import type { Instruction } from './instruction.ts';

const commandSeparator = /[;&|\n]+/;
/** White space, and the punctuation of the exec form. */
const wordSeparator = /[\s"',[\]]+/;

function containsCopy(tree: FileTree, file: Entry): boolean {
  return tree.below('').some(({ data }) => data && file.data && sameBytes(data, file.data));
}

/** The words of each command in a RUN, in shell or exec form, without assignments. */
function commandsOf({ rest, heredocs }: Instruction): string[][] {
  const scripts = [rest, ...heredocs.map(({ body }) => body)];
  const commands = scripts.flatMap((script) => script.split(commandSeparator));
  return commands.map((command) => command.split(wordSeparator).filter((word) => word && !word.includes('=')));
}

/** `files` are the context's entries that were copied without --chmod, or mounted. */
export async function modeWarnings(
  files: readonly Entry[],
  { stages }: Dockerfile,
  imageFiles: () => Promise<FileTree>,
): Promise<string[]> {
  const instructions = stages.flatMap((stage) => stage.instructions);
  const commands = instructions.filter(({ keyword }) => keyword === 'RUN').flatMap(commandsOf);
  const warnings: string[] = [];
  for (const file of files) {
    const { name } = file.header;
    // An operand of chmod may be a wildcard, or a directory above the file.
    const covers = (operand: string) => attempt(() => name.split('/').some(globMatcher(baseName(operand))));
    if (commands.some(([program, ...args]) => program === 'chmod' && args.some(covers))) continue;
    const isRun = commands.some(([program = '']) => baseName(program) === baseName(name));
    if (isRun || containsCopy(await imageFiles(), file)) {
      warnings.push(
        `WARNING: ${name} is not executable and gets mode 755. Docker would keep 644: run chmod +x on it.\n`,
      );
    }
  }
  return warnings;
}

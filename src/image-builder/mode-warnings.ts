// Warns about files that `docker build` made executable, if the image or the build would differ with Docker.

import type { Entry, FileTree } from '../image-store/file-tree.ts';
import { baseName, globMatcher } from '../image-store/patterns.ts';
import { attempt } from '../lib/errors.ts';
import type { Dockerfile, Instruction } from './dockerfile.ts';

const isSame = ({ data: a }: Entry, { data: b }: Entry) =>
  a?.length === b?.length && a?.every((byte, i) => byte === b?.[i]);

/** The words of each command in a RUN, in shell or exec form. */
const commandsOf = ({ rest, heredocs }: Instruction) =>
  [rest, ...heredocs.map(({ content }) => content)]
    .flatMap((script) => script.split(/[;&|\n]+/))
    .map((command) => command.split(/[\s"',[\]]+/).filter((word) => word && !word.includes('=')));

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
    if (isRun || (await imageFiles()).below('').some((each) => isSame(each, file)))
      warnings.push(
        `WARNING: ${name} is not executable and gets mode 755. Docker would keep 644: run chmod +x on it.\n`,
      );
  }
  return warnings;
}

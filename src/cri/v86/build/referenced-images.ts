// Finds the images that a Dockerfile reads, without building it.

import { platformArgs } from './build.ts';
import { flagValues, type Instruction, parseDockerfile, splitWords } from './dockerfile.ts';
import { expand } from './expand.ts';
import { splitAssignment } from './metadata.ts';

/** The names after FROM, `COPY --from` and `RUN --mount=from`, with default arguments. Throws for invalid syntax. */
export function referencedImages(text: string): string[] {
  const { globalArgs, stages, escapeCharacter } = parseDockerfile(text);
  const expandIn = (scope: Map<string, string>, word: string) => expand(word, scope, escapeCharacter);
  const declare = (scope: Map<string, string>, { rest }: Instruction) => {
    for (const [name, value] of splitWords(rest, escapeCharacter).map(splitAssignment))
      if (value !== undefined) scope.set(name, expandIn(scope, value));
  };
  const globals = new Map(platformArgs);
  for (const instruction of globalArgs) declare(globals, instruction);
  const isStage = (from: string, before = stages.length) =>
    stages.slice(0, before).some(({ name }, index) => name === from.toLowerCase() || String(index) === from);
  return stages.flatMap((stage, index) => {
    const base = expandIn(globals, stage.base);
    const scope = new Map(globals);
    const sources = stage.instructions.flatMap((instruction) => {
      if (instruction.keyword === 'ARG') declare(scope, instruction);
      const mounted = flagValues(instruction, 'mount').flatMap((mount) => /(?:^|,)from=([^,]+)/.exec(mount)?.[1] ?? []);
      return [...flagValues(instruction, 'from'), ...mounted].map((from) => expandIn(scope, from));
    });
    return [...(base === 'scratch' || isStage(base, index) ? [] : [base]), ...sources.filter((from) => !isStage(from))];
  });
}

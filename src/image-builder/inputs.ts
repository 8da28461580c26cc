// Finds the images and files that a Dockerfile reads, without building it.

import { platformArgs } from './build.ts';
import { copyOperands, flagValues, type Instruction, parseDockerfile, type Stage, splitWords } from './dockerfile.ts';
import { expand } from './expand.ts';
import { splitAssignment } from './metadata.ts';

/** A source of COPY or ADD in the build context. */
export interface CopiedPath {
  path: string;
  exclude: string[];
  line: number;
  /** Such a path is a guess, because a base image can set variables too. */
  hasVariable: boolean;
}

const mountOrigin = /(?:^|,)from=(?<from>[^,]+)/;
const heredocOrUrl = /^(<<|https?:\/\/|git@)/;

/** The stages and images that an instruction reads through --from and --mount. */
function originsOf(instruction: Instruction): string[] {
  const origins = flagValues(instruction, 'from');
  for (const mount of flagValues(instruction, 'mount')) {
    const from = mountOrigin.exec(mount)?.groups?.from;
    if (from) origins.push(from);
  }
  return origins;
}

/** The inputs of the last stage and those that it needs, with default arguments. Throws for invalid syntax. */
export function inputsOf(text: string): { images: string[]; copied: CopiedPath[] } {
  const { globalArgs, stages, escapeCharacter } = parseDockerfile(text);
  const declare = (scope: Map<string, string>, { rest }: Instruction) => {
    for (const [name, value] of splitWords(rest, escapeCharacter).map(splitAssignment)) {
      if (value !== undefined) scope.set(name, expand(value, scope, escapeCharacter));
    }
  };
  const globals = new Map<string, string>(platformArgs);
  for (const instruction of globalArgs) declare(globals, instruction);
  const images: string[] = [];
  const copied: CopiedPath[] = [];
  const scopes = new Map<Stage, Map<string, string>>();

  /** Returns the variables of the stage that `from` names. Any other name is recorded as an image. */
  function visit(from: string, candidates: Stage[]): Map<string, string> | undefined {
    const stage = candidates.find(({ name }, index) => name === from.toLowerCase() || String(index) === from);
    if (!stage) {
      if (from !== 'scratch') images.push(from);
      return undefined;
    }
    if (!scopes.has(stage)) readStage(stage);
    return scopes.get(stage);
  }

  function readStage(stage: Stage): void {
    const scope = new Map(globals);
    scopes.set(stage, scope);
    const expanded = (word: string) => expand(word, scope, escapeCharacter);
    const inherited = visit(expanded(stage.base), stages.slice(0, stages.indexOf(stage)));
    for (const [name, value] of inherited ?? []) scope.set(name, value);

    for (const instruction of stage.instructions) {
      const { keyword, line } = instruction;
      const isEnvAssignment = keyword === 'ENV' && /^\w+=/.test(instruction.rest);
      if (keyword === 'ARG' || isEnvAssignment) declare(scope, instruction);

      const origins = originsOf(instruction);
      for (const from of origins) visit(expanded(from), stages);
      if (origins.length > 0 || !/^(COPY|ADD)$/.test(keyword)) continue;

      const exclude = flagValues(instruction, 'exclude').map(expanded);
      for (const word of copyOperands(instruction, escapeCharacter).slice(0, -1)) {
        const path = expanded(word);
        if (!heredocOrUrl.test(path)) copied.push({ path, exclude, line, hasVariable: word.includes('$') });
      }
    }
  }

  readStage(stages.at(-1)!);
  return { images, copied };
}

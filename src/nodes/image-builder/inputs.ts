// Finds the images and files that a Dockerfile reads, without building it.

import { declareArgs, predefinedArgs } from './arguments.ts';
import { findStage, parseDockerfile, type Stage } from './dockerfile.ts';
import { expand } from './expand.ts';
import { flagValues, type Instruction, originsOf } from './instruction.ts';
import { ExpansionBudget } from './limits.ts';

/** A source of COPY or ADD in the build context. */
export interface CopiedPath {
  path: string;
  exclude: string[];
  parents: boolean;
  line: number;
  /** Such a path is a guess, because a base image can set variables too. */
  hasVariable: boolean;
}

/** What a stage's copy of one variable takes from the budget. */
const variableCost = 8;
const heredocOrUrl = /^(<<|https?:\/\/|git@)/;

/** The inputs of the last stage and those that it needs, with default arguments. Throws for invalid syntax. */
export function inputsOf(text: string): { images: string[]; copied: CopiedPath[] } {
  const { globalArgs, stages, escapeCharacter } = parseDockerfile(text);
  const budget = new ExpansionBudget();
  const scopeOf = (variables: Map<string, string>) => ({ variables, escapeCharacter, budget });
  const globals = predefinedArgs(stages.at(-1)?.name);
  const declare = (variables: Map<string, string>, instruction: Instruction) =>
    declareArgs(instruction, scopeOf(variables), { given: new Map(), globals });
  for (const instruction of globalArgs) declare(globals, instruction);
  const images: string[] = [];
  const copied: CopiedPath[] = [];
  const scopes = new Map<Stage, Map<string, string>>();

  /** Returns the variables of the stage that `from` names. Any other name is recorded as an image. */
  function visit(from: string, candidates: Stage[]): Map<string, string> | undefined {
    const stage = findStage(candidates, from);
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
    const expanded = (word: string) => expand(word, scopeOf(scope));
    const inherited = visit(expanded(stage.base), stages.slice(0, stages.indexOf(stage)));
    for (const [name, value] of inherited ?? []) scope.set(name, value);
    budget.spend(scope.size * variableCost);

    for (const instruction of stage.instructions) {
      const { keyword, line } = instruction;
      const isEnvAssignment = keyword === 'ENV' && /^\w+=/.test(instruction.rest);
      if (keyword === 'ARG' || isEnvAssignment) declare(scope, instruction);

      const origins = originsOf(instruction);
      for (const from of origins) visit(from, stages);
      if (origins.length > 0 || !/^(COPY|ADD)$/.test(keyword)) continue;

      const exclude = flagValues(instruction, 'exclude');
      const parents = flagValues(instruction, 'parents').includes('true');
      for (const word of instruction.operands.slice(0, -1)) {
        const path = expanded(word);
        if (!heredocOrUrl.test(path)) copied.push({ path, exclude, parents, line, hasVariable: word.includes('$') });
      }
    }
  }

  readStage(stages.at(-1)!);
  return { images, copied };
}

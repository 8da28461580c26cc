// Parses a Dockerfile into stages of instructions, with BuildKit's grammar and error messages.

import { messageOf } from '../../base/lib/errors.ts';
import { continuationHint, warningAbout } from './advice.ts';
import { type Instruction, originsOf, parseInstruction } from './instruction.ts';
import { maxDockerfileLength, maxInstructions, maxStages } from './limits.ts';
import { LineReader } from './line-reader.ts';
import { checkOperands, triggerOf } from './operands.ts';
import { pasteDamage } from './paste-damage.ts';
import { DockerfileError, parseError, Warnings, withHint } from './problems.ts';
import { splitFields } from './words.ts';

export interface Stage {
  from: Instruction;
  base: string;
  name: string | undefined;
  instructions: Instruction[];
}

export interface Dockerfile {
  escapeCharacter: string;
  /** The value of the `check` directive. */
  check: string;
  /** The ARG instructions before the first FROM. */
  globalArgs: Instruction[];
  stages: Stage[];
  warnings: Warnings;
}

const validStageName = /^[a-z][\w.-]*$/i;

/** The parse error of an instruction, with its likely cause. */
function errorIn({ text, line }: Pick<Instruction, 'text' | 'line'>, problem: unknown): DockerfileError {
  const advice = pasteDamage(text).map((each) => ` (${each})`);
  return parseError(line, messageOf(problem) + advice.join(''));
}

function* readInstructions(reader: LineReader, escapeCharacter: string, warnings: Warnings): Generator<Instruction> {
  let previous: Instruction | undefined;
  for (let count = 1; ; count++) {
    const written = reader.readInstruction(escapeCharacter);
    if (!written) return;
    const { text, line } = written;
    if (count > maxInstructions) throw parseError(line, `a Dockerfile may have ${maxInstructions} instructions`);

    for (const advice of pasteDamage(text)) warnings.add(line, advice);
    let instruction: Instruction;
    try {
      instruction = parseInstruction(text.trim(), line, escapeCharacter);
      checkOperands(instruction);
    } catch (error) {
      throw errorIn(written, withHint(messageOf(error), continuationHint(previous)));
    }
    for (const heredoc of instruction.heredocs) heredoc.body = reader.readBody(heredoc, line);
    const advice = instruction.keyword === 'ONBUILD' ? triggerWarning(instruction) : warningAbout(instruction);
    if (advice) warnings.add(line, advice);
    previous = instruction;
    yield instruction;
  }
}

/** Parses a trigger of ONBUILD, as an image stores it. Problems are attributed to `line`. */
export function parseTrigger(trigger: string, line: number): Instruction {
  const reader = new LineReader(trigger);
  const instruction = parseInstruction(reader.readInstruction('\\')?.text.trim() ?? '', line, '\\');
  for (const heredoc of instruction.heredocs) heredoc.body = reader.readBody(heredoc, line);
  checkOperands(instruction);
  return instruction;
}

/** For the mistakes that BuildKit finds only when the trigger runs. */
function triggerWarning(instruction: Instruction): string | undefined {
  try {
    return warningAbout(parseTrigger(triggerOf(instruction), instruction.line));
  } catch (error) {
    return `this trigger will fail: ${messageOf(error)}`;
  }
}

function parseStage(from: Instruction): Stage {
  const [base = '', ...alias] = splitFields(from.rest);
  const [keyword, name] = alias;
  if (alias.length > 0 && (alias.length !== 2 || keyword?.toUpperCase() !== 'AS')) {
    throw errorIn(from, 'FROM requires either one or three arguments');
  }
  if (name && !validStageName.test(name)) {
    throw errorIn(from, `invalid name for build stage: "${name}", name can't start with a number or contain symbols`);
  }
  return { from, base, name: name?.toLowerCase(), instructions: [] };
}

function parseEscape(value: string): string {
  if (value === '\\' || value === '`') return value;
  const problem = `invalid escape token '${value}' does not match \` or \\`;
  throw parseError(1, withHint(problem, 'End the line after one of these characters.'));
}

/** Refuses a missing stage and a cycle, also among the stages that are not built. */
function checkOrigins(stages: readonly Stage[]): void {
  const visiting = new Set<Stage>();
  const checked = new Set<Stage>();

  function visit(stage: Stage): void {
    if (checked.has(stage)) return;
    visiting.add(stage);
    for (const instruction of stage.instructions) {
      const fail = (problem: string) =>
        new DockerfileError(instruction.line, withHint(problem, 'Name a stage above this one.'));
      for (const from of originsOf(instruction)) {
        const origin = findStage(stages, from);
        if (!origin && /^\d+$/.test(from)) throw fail(`invalid stage index ${from}`);
        if (!origin) continue;
        if (visiting.has(origin)) throw fail(`circular dependency detected on stage: ${labelOf(stages, origin)}`);
        visit(origin);
      }
    }
    visiting.delete(stage);
    checked.add(stage);
  }

  for (const stage of stages) visit(stage);
}

/** `source` has no byte order mark and uses "\n" line endings. */
export function parseDockerfile(source: string): Dockerfile {
  if (source.length > maxDockerfileLength) throw new DockerfileError(1, 'the Dockerfile is larger than 4 MiB');
  const warnings = new Warnings();
  const reader = new LineReader(source);
  const directives = reader.readDirectives();
  const escapeCharacter = parseEscape(directives.get('escape') ?? '\\');

  const globalArgs: Instruction[] = [];
  const stages: Stage[] = [];
  for (const instruction of readInstructions(reader, escapeCharacter, warnings)) {
    const { keyword, line } = instruction;
    const stage = stages.at(-1);
    if (keyword === 'FROM') {
      if (stages.length === maxStages) throw parseError(line, `a Dockerfile may have ${maxStages} stages`);
      stages.push(parseStage(instruction));
    } else if (stage) {
      stage.instructions.push(instruction);
    } else if (keyword === 'ARG') {
      globalArgs.push(instruction);
    } else {
      throw new DockerfileError(line, 'no build stage in current context');
    }
  }
  if (stages.length === 0) {
    throw new Error(source.trim() ? 'dockerfile contains no stages to build' : 'the Dockerfile cannot be empty');
  }
  checkOrigins(stages);
  return { escapeCharacter, check: directives.get('check') ?? '', globalArgs, stages, warnings };
}

export const labelOf = (stages: readonly Stage[], stage: Stage): string =>
  stage.name ?? `stage-${stages.indexOf(stage)}`;

/** The stage that `--from` names, by its index or name. Of several with that name, BuildKit takes the last. */
export function findStage(stages: readonly Stage[], from: string): Stage | undefined {
  if (/^\d+$/.test(from)) return stages[Number(from)];
  const wanted = from.toLowerCase();
  return stages.findLast(({ name }) => name === wanted);
}

// Parses a Dockerfile into stages of instructions, with BuildKit's grammar and error messages.

import { messageOf } from '../lib/errors.ts';
import { type Instruction, parseInstruction } from './instruction.ts';
import { maxDockerfileLength, maxInstructions, maxStages } from './limits.ts';
import { LineReader } from './line-reader.ts';
import { checkOperands, triggerOf } from './operands.ts';
import { pasteDamage } from './paste-damage.ts';
import { DockerfileError, parseError, refusedByDocker, type Warn, Warnings } from './problems.ts';
import { splitFields } from './words.ts';

export interface Stage {
  from: Instruction;
  base: string;
  name: string | undefined;
  instructions: Instruction[];
  /** The first invalid operand. It fails only a build that needs this stage. */
  error?: DockerfileError;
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

const fromOperands = /^(?<base>\S+)(?:\s+as\s+(?<name>\S+))?$/i;
const validStageName = /^[a-z][\w.-]*$/i;

/** The parse error of an instruction, with its likely cause. */
function errorIn({ text, line }: Pick<Instruction, 'text' | 'line'>, problem: unknown): DockerfileError {
  const advice = pasteDamage(text).map((each) => ` (${each})`);
  return parseError(line, messageOf(problem) + advice.join(''));
}

function* readInstructions(reader: LineReader, escapeCharacter: string, warnings: Warnings): Generator<Instruction> {
  for (let count = 1; ; count++) {
    const written = reader.readInstruction(escapeCharacter);
    if (!written) return;
    const { text, line } = written;
    if (count > maxInstructions) throw parseError(line, `a Dockerfile may have ${maxInstructions} instructions`);

    const warn = warnings.at(line);
    for (const advice of pasteDamage(text)) warn(advice);
    let instruction: Instruction;
    try {
      instruction = parseInstruction(text, line, escapeCharacter, warn);
    } catch (error) {
      throw errorIn(written, error);
    }
    for (const heredoc of instruction.heredocs) heredoc.body = reader.readBody(heredoc, line);
    yield instruction;
  }
}

/** Parses a trigger of ONBUILD, as an image stores it. Problems are attributed to `line`. */
export function parseTrigger(trigger: string, line: number, warn: Warn): Instruction {
  const reader = new LineReader(trigger, new Warnings());
  const instruction = parseInstruction(reader.readInstruction('\\')?.text ?? '', line, '\\', warn);
  for (const heredoc of instruction.heredocs) heredoc.body = reader.readBody(heredoc, line);
  checkOperands(instruction, warn);
  return instruction;
}

function checkTrigger(instruction: Instruction, warn: Warn): void {
  const trigger = triggerOf(instruction);
  try {
    parseTrigger(trigger, instruction.line, (message) => warn(`in this trigger: ${message}`));
  } catch (error) {
    warn(`this trigger will fail: ${messageOf(error)}`);
  }
}

function addInstruction(stage: Stage, instruction: Instruction, warn: Warn): void {
  stage.instructions.push(instruction);
  try {
    checkOperands(instruction, warn);
    if (instruction.keyword === 'ONBUILD') checkTrigger(instruction, warn);
  } catch (error) {
    stage.error ??= errorIn(instruction, error);
  }
}

function parseStage(from: Instruction): Stage {
  const { base, name } = fromOperands.exec(from.rest)?.groups ?? {};
  if (!base) throw errorIn(from, 'FROM requires either one or three arguments');
  if (name && !validStageName.test(name)) {
    throw errorIn(from, `invalid name for build stage: "${name}", name can't start with a number or contain symbols`);
  }
  return { from, base, name: name?.toLowerCase(), instructions: [] };
}

/** Only the first word of the directive counts, and an empty one has no effect. */
function parseEscape(value: string, warn: Warn): string {
  const [character = '\\'] = splitFields(value);
  const problem = `invalid escape token '${value}' does not match \` or \\`;
  if (character !== '\\' && character !== '`') throw parseError(1, problem);
  if (character !== value) warn(refusedByDocker(problem));
  return character;
}

/** `source` has no byte order mark and uses "\n" line endings. */
export function parseDockerfile(source: string): Dockerfile {
  if (source.length > maxDockerfileLength) throw new DockerfileError(1, 'the Dockerfile is larger than 4 MiB');
  const warnings = new Warnings();
  const reader = new LineReader(source, warnings);
  const directives = reader.readDirectives();
  const escapeCharacter = parseEscape(directives.get('escape') ?? '\\', warnings.at(1));

  const globalArgs: Instruction[] = [];
  const stages: Stage[] = [];
  for (const instruction of readInstructions(reader, escapeCharacter, warnings)) {
    const { keyword, line } = instruction;
    const stage = stages.at(-1);
    if (keyword === 'FROM') {
      if (stages.length === maxStages) throw parseError(line, `a Dockerfile may have ${maxStages} stages`);
      stages.push(parseStage(instruction));
    } else if (stage) {
      addInstruction(stage, instruction, warnings.at(line));
    } else if (keyword === 'ARG') {
      checkOperands(instruction, warnings.at(line));
      globalArgs.push(instruction);
    } else {
      throw new DockerfileError(line, 'no build stage in current context');
    }
  }
  if (stages.length === 0) {
    throw new Error(source.trim() ? 'dockerfile contains no stages to build' : 'the Dockerfile cannot be empty');
  }
  return { escapeCharacter, check: directives.get('check') ?? '', globalArgs, stages, warnings };
}

/** The stage that `--from` names, by its index or name. Of several with that name, BuildKit takes the last. */
export function findStage(stages: readonly Stage[], from: string): Stage | undefined {
  if (/^\d+$/.test(from)) return stages[Number(from)];
  const wanted = from.toLowerCase();
  return stages.findLast(({ name }) => name === wanted);
}

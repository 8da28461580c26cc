// Parses a Dockerfile into stages of instructions, with BuildKit's grammar and error messages.

interface Heredoc {
  name: string;
  content: string;
  /** False if the delimiter is quoted. */
  expand: boolean;
}

export interface Instruction {
  /** The instruction's keyword, in upper case. */
  keyword: string;
  flags: { name: string; value: string }[];
  /** What follows the flags, with continuation lines joined. */
  rest: string;
  heredocs: Heredoc[];
  /** The whole instruction, without the bodies of its here-documents. */
  text: string;
  line: number;
}

export interface Stage {
  from: Instruction;
  base: string;
  name: string | undefined;
  instructions: Instruction[];
}

export interface Dockerfile {
  escapeCharacter: string;
  /** The ARG instructions before the first FROM. */
  globalArgs: Instruction[];
  stages: Stage[];
}

export class DockerfileError extends Error {
  readonly line: number;
  constructor(line: number, message: string) {
    super(message);
    this.line = line;
  }
}

const copyFlags = ['chown', 'chmod', 'link', 'exclude'];
const flagsByKeyword = new Map<string, string[]>([
  ['FROM', ['platform']],
  ['RUN', ['mount', 'network']],
  ['COPY', [...copyFlags, 'from', 'parents']],
  ['ADD', [...copyFlags, 'checksum', 'keep-git-dir']],
  ['HEALTHCHECK', ['interval', 'timeout', 'start-period', 'start-interval', 'retries']],
  ...'ARG CMD ENTRYPOINT ENV EXPOSE LABEL MAINTAINER ONBUILD SHELL STOPSIGNAL USER VOLUME WORKDIR'
    .split(' ')
    .map((keyword): [string, string[]] => [keyword, []]),
]);
const maxLineLength = 65_535;

const flagPattern = /^--(?<name>[^=]+)(?:=(?<value>.*))?$/;
const commentOrBlank = /^\s*(#|$)/;
const heredocMarker = /^\d*<<(?<dash>-?)(?<quote>["']?)(?<name>[^<"']+)\k<quote>$/;
const spaceAfterHeredocOperator = /(?<operator><<-?)\s+(?=["'A-Za-z_])/g;
const parserDirectives = /^(?:# *(?:syntax|escape|check) *=.*\n)*/i;
const escapeDirective = /escape *= *(?<character>\S+)/i;
const fromOperands = /^(?<base>\S+)(?:\s+as\s+(?<name>\S+))?$/i;
const validStageName = /^[a-z][\w.-]*$/i;

const parseError = (line: number, message: string) =>
  new DockerfileError(line, `dockerfile parse error on line ${line}: ${message}`);

export const flagValues = ({ flags }: Instruction, name: string): string[] =>
  flags.filter((flag) => flag.name === name).map(({ value }) => value);

/** The exec form, `["a", "b"]`. Anything else is the shell form. */
export function jsonArray(text: string): string[] | undefined {
  try {
    const value: unknown = JSON.parse(text);
    return Array.isArray(value) && value.every((each) => typeof each === 'string') ? value : undefined;
  } catch {
    return undefined;
  }
}

/** Splits at white space outside quotes, and keeps quotes and escapes. */
export function splitWords(text: string, escapeCharacter = '\\'): string[] {
  const escaped = `\\${escapeCharacter}`;
  // A quote that is not closed extends to the end of the text.
  const doubleQuoted = `"(?:${escaped}.|[^"${escaped}])*"?`;
  const singleQuoted = `'[^']*'?`;
  const word = new RegExp(`(?:${escaped}.|${doubleQuoted}|${singleQuoted}|\\S)+`, 'g');
  return text.match(word) ?? [];
}

export function parseInstruction(text: string, line: number): Instruction {
  const [word = ''] = text.split(/\s/, 1);
  const keyword = word.toUpperCase();
  const known = flagsByKeyword.get(keyword);
  if (!known) throw parseError(line, `unknown instruction: ${word}`);

  const flags: Instruction['flags'] = [];
  let rest = text.slice(word.length).trim();
  for (const flag of splitWords(rest)) {
    const { name, value = 'true' } = flagPattern.exec(flag)?.groups ?? {};
    if (!name) break;
    if (!known.includes(name)) throw parseError(line, `unknown flag: --${name}`);
    flags.push({ name, value });
    rest = rest.slice(flag.length).trim();
  }

  if (/^(COPY|ADD)$/.test(keyword) && (jsonArray(rest) ?? splitWords(rest)).length < 2) {
    throw parseError(line, `${keyword} requires at least two arguments. Destination could not be determined`);
  }
  if (!rest && !/^(CMD|ENTRYPOINT)$/.test(keyword)) throw parseError(line, `${keyword} requires at least one argument`);
  return { keyword, flags, rest, heredocs: [], text, line };
}

interface Cursor {
  lines: string[];
  /** The number of lines that have been read. */
  position: number;
}

/** Reads a line and its continuations, without comments. `start` is the number of the first one. */
function readLogicalLine(cursor: Cursor, escapeCharacter: string): { text: string; start: number } {
  let text = '';
  let start = 0;
  while (cursor.position < cursor.lines.length) {
    const line = (cursor.lines[cursor.position] ?? '').trimEnd();
    cursor.position++;
    if (commentOrBlank.test(line)) continue;
    start ||= cursor.position;

    const continues = line.endsWith(escapeCharacter) && line.at(-2) !== escapeCharacter;
    text += continues ? line.slice(0, -1) : line;
    if (text.length > maxLineLength) {
      throw parseError(start, `dockerfile line greater than max allowed size of ${maxLineLength}`);
    }
    if (!continues) break;
  }
  return { text: text.trim(), start };
}

/** Reads the bodies of the here-documents that an instruction opens. */
function readHeredocs(cursor: Cursor, { rest, line }: Instruction): Heredoc[] {
  const heredocs: Heredoc[] = [];
  for (const word of heredocWords(rest)) {
    const { dash, quote, name } = heredocMarker.exec(word)?.groups ?? {};
    if (!name) continue;

    let following = cursor.lines.slice(cursor.position);
    if (dash) following = following.map((text) => text.replace(/^\t+/, ''));
    const end = following.indexOf(name);
    if (end === -1) throw parseError(line, `unterminated heredoc: no line is exactly "${name}", without spaces`);

    const body = following.slice(0, end).map((text) => `${text}\n`);
    heredocs.push({ name, content: body.join(''), expand: !quote });
    cursor.position += end + 1;
  }
  return heredocs;
}

function* readInstructions(lines: string[], escapeCharacter: string): Generator<Instruction> {
  const cursor = { lines, position: 0 };
  while (cursor.position < lines.length) {
    const { text, start } = readLogicalLine(cursor, escapeCharacter);
    if (!text) continue;
    const instruction = parseInstruction(text, start);
    const takesHeredocs = ['RUN', 'COPY', 'ADD'].includes(instruction.keyword) && !jsonArray(instruction.rest);
    if (takesHeredocs) instruction.heredocs = readHeredocs(cursor, instruction);
    yield instruction;
  }
}

/** Like `splitWords`, but `<< EOF` is one word. */
export const heredocWords = (text: string): string[] =>
  splitWords(text.replace(spaceAfterHeredocOperator, '$<operator>'));

/** The sources of COPY or ADD, and then the destination. */
export const copyOperands = ({ rest, heredocs }: Instruction, escapeCharacter: string): string[] =>
  jsonArray(rest) ?? (heredocs.length > 0 ? heredocWords(rest) : splitWords(rest, escapeCharacter));

function escapeCharacterOf(source: string): string {
  const directives = parserDirectives.exec(source)?.[0] ?? '';
  const character = escapeDirective.exec(directives)?.groups?.character ?? '\\';
  if (character === '\\' || character === '`') return character;
  throw parseError(1, `invalid escape token '${character}' does not match \` or \\`);
}

function parseStage(from: Instruction): Stage {
  const { base, name } = fromOperands.exec(from.rest)?.groups ?? {};
  if (!base) throw parseError(from.line, 'FROM requires either one or three arguments');
  if (name && !validStageName.test(name)) {
    const message = `invalid name for build stage: "${name}", name can't start with a number or contain symbols`;
    throw parseError(from.line, message);
  }
  return { from, base, name: name?.toLowerCase(), instructions: [] };
}

/** `source` has no byte order mark and uses "\n" line endings. */
export function parseDockerfile(source: string): Dockerfile {
  const escapeCharacter = escapeCharacterOf(source);
  const globalArgs: Instruction[] = [];
  const stages: Stage[] = [];
  for (const instruction of readInstructions(source.split('\n'), escapeCharacter)) {
    const { keyword, line } = instruction;
    const stage = stages.at(-1);
    if (keyword === 'FROM') stages.push(parseStage(instruction));
    else if (stage) stage.instructions.push(instruction);
    else if (keyword === 'ARG') globalArgs.push(instruction);
    else throw new DockerfileError(line, 'no build stage in current context');
  }
  if (stages.length === 0) {
    throw new Error(source.trim() ? 'dockerfile contains no stages to build' : 'the Dockerfile cannot be empty');
  }
  return { escapeCharacter, globalArgs, stages };
}

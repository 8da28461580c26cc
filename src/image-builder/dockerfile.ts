// Parses a Dockerfile into stages of instructions, with BuildKit's grammar and error messages.

interface Heredoc {
  name: string;
  content: string;
  /** False if the delimiter is quoted. */
  expand: boolean;
}

export interface Instruction {
  /** In upper case. */
  keyword: string;
  flags: [name: string, value: string][];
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

const parseError = (line: number, message: string) =>
  new DockerfileError(line, `dockerfile parse error on line ${line}: ${message}`);

export const flagValues = ({ flags }: Instruction, name: string): string[] =>
  flags.flatMap(([each, value]) => (each === name ? [value] : []));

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
  return text.match(new RegExp(`(?:${escaped}.|"(?:${escaped}.|[^"${escaped}])*"?|'[^']*'?|\\S)+`, 'g')) ?? [];
}

export function parseInstruction(text: string, line: number): Instruction {
  const [word = ''] = text.split(/\s/, 1);
  const keyword = word.toUpperCase();
  const known = flagsByKeyword.get(keyword);
  if (!known) throw parseError(line, `unknown instruction: ${word}`);
  const flags: Instruction['flags'] = [];
  let rest = text.slice(word.length).trim();
  for (const flag of splitWords(rest)) {
    const [, name, value = 'true'] = /^--([^=]+)(?:=(.*))?$/.exec(flag) ?? [];
    if (!name) break;
    if (!known.includes(name)) throw parseError(line, `unknown flag: --${name}`);
    flags.push([name, value]);
    rest = rest.slice(flag.length).trim();
  }
  if (/^(COPY|ADD)$/.test(keyword) && (jsonArray(rest) ?? splitWords(rest)).length < 2)
    throw parseError(line, `${keyword} requires at least two arguments. Destination could not be determined`);
  if (!rest && !/^(CMD|ENTRYPOINT)$/.test(keyword)) throw parseError(line, `${keyword} requires at least one argument`);
  return { keyword, flags, rest, heredocs: [], text, line };
}

function* readInstructions(lines: string[], escapeCharacter: string): Generator<Instruction> {
  for (let next = 0; next < lines.length; ) {
    let [text, start] = ['', 0];
    for (let continues = true; continues && next < lines.length; ) {
      const line = (lines[next++] ?? '').trimEnd();
      if (/^\s*(#|$)/.test(line)) continue;
      start ||= next;
      continues = line.endsWith(escapeCharacter) && line.at(-2) !== escapeCharacter;
      text += continues ? line.slice(0, -1) : line;
      if (text.length > maxLineLength)
        throw parseError(start, `dockerfile line greater than max allowed size of ${maxLineLength}`);
    }
    if (!text.trim()) continue;
    const instruction = parseInstruction(text.trim(), start);
    const takesHeredocs = /^(RUN|COPY|ADD)$/.test(instruction.keyword) && !jsonArray(instruction.rest);
    for (const word of takesHeredocs ? heredocWords(instruction.rest) : []) {
      const [, dash, quote, name] = /^\d*<<(-?)(["']?)([^<"']+)\2$/.exec(word) ?? [];
      if (!name) continue;
      const body = lines.slice(next).map((line) => (dash ? line.replace(/^\t+/, '') : line));
      const length = body.indexOf(name);
      if (length < 0) throw parseError(start, `unterminated heredoc: no line is exactly "${name}", without spaces`);
      instruction.heredocs.push({ name, content: [...body.slice(0, length), ''].join('\n'), expand: !quote });
      next += length + 1;
    }
    yield instruction;
  }
}

/** Like `splitWords`, but `<< EOF` is one word. */
export const heredocWords = (text: string): string[] => splitWords(text.replace(/(<<-?)\s+(?=["'A-Za-z_])/g, '$1'));

/** The sources of COPY or ADD, and then the destination. */
export const copyOperands = ({ rest, heredocs }: Instruction, escapeCharacter: string): string[] =>
  jsonArray(rest) ?? (heredocs.length > 0 ? heredocWords(rest) : splitWords(rest, escapeCharacter));

/** `source` has no byte order mark and uses "\n" line endings. */
export function parseDockerfile(source: string): Dockerfile {
  const [directives = ''] = /^(?:# *(?:syntax|escape|check) *=.*\n)*/i.exec(source) ?? [];
  const escapeCharacter = /escape *= *(\S+)/i.exec(directives)?.[1] ?? '\\';
  if (!['\\', '`'].includes(escapeCharacter))
    throw parseError(1, `invalid escape token '${escapeCharacter}' does not match \` or \\`);
  const globalArgs: Instruction[] = [];
  const stages: Stage[] = [];
  for (const instruction of readInstructions(source.split('\n'), escapeCharacter)) {
    const { keyword, rest, line } = instruction;
    const stage = stages.at(-1);
    if (keyword === 'FROM') {
      const [, base, name] = /^(\S+)(?:\s+as\s+(\S+))?$/i.exec(rest) ?? [];
      if (!base) throw parseError(line, 'FROM requires either one or three arguments');
      if (name && !/^[a-z][\w.-]*$/i.test(name))
        throw parseError(
          line,
          `invalid name for build stage: "${name}", name can't start with a number or contain symbols`,
        );
      stages.push({ from: instruction, base, name: name?.toLowerCase(), instructions: [] });
    } else if (stage) stage.instructions.push(instruction);
    else if (keyword === 'ARG') globalArgs.push(instruction);
    else throw new DockerfileError(line, 'no build stage in current context');
  }
  if (stages.length === 0)
    throw new Error(source.trim() ? 'dockerfile contains no stages to build' : 'the Dockerfile cannot be empty');
  return { escapeCharacter, globalArgs, stages };
}

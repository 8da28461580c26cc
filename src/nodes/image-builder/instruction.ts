// Parses one instruction into its keyword, flags and operands.

import { type Heredoc, heredocWords, parseHeredocMarker } from './heredocs.ts';
import { withHint } from './problems.ts';
import { jsonArray, jsonElements, splitAssignment, splitFields, splitWords, unquote } from './words.ts';

interface Flag {
  name: string;
  /** Without quotes and escapes. A boolean flag has the value "true" or "false". */
  value: string;
}

export interface Instruction {
  /** The instruction's keyword, in upper case. */
  keyword: string;
  flags: Flag[];
  /** What follows the flags, with continuation lines joined. */
  rest: string;
  /** The elements of the JSON form, or else the words of `rest`, which are not expanded yet. */
  operands: string[];
  heredocs: Heredoc[];
  /** The whole instruction, without the bodies of its here-documents. */
  text: string;
  line: number;
}

const copyFlags = ['chown', 'chmod', 'link', 'exclude'];
const flagsByKeyword = new Map<string, string[]>([
  ['FROM', ['platform']],
  ['RUN', ['mount', 'network']],
  ['COPY', [...copyFlags, 'from', 'parents']],
  ['ADD', [...copyFlags, 'checksum', 'keep-git-dir', 'unpack']],
  ['HEALTHCHECK', ['interval', 'timeout', 'start-period', 'start-interval', 'retries']],
  ...'ARG CMD ENTRYPOINT ENV EXPOSE LABEL MAINTAINER ONBUILD SHELL STOPSIGNAL USER VOLUME WORKDIR'
    .split(' ')
    .map((keyword): [string, string[]] => [keyword, []]),
]);
const booleanFlags = ['link', 'parents', 'keep-git-dir', 'unpack'];
const repeatableFlags = ['mount', 'exclude'];

export const takesJson = /^(RUN|CMD|ENTRYPOINT|SHELL|COPY|ADD|VOLUME)$/;
const takesPaths = /^(COPY|ADD|VOLUME|EXPOSE)$/;
const takesHeredocs = /^(RUN|COPY|ADD)$/;
const mountOrigin = /(?:^|,)from=(?<from>[^,]+)/;
const takesOneOperand = /^(USER|WORKDIR|STOPSIGNAL|MAINTAINER)$/;

export const flagValues = ({ flags }: Instruction, name: string): string[] =>
  flags.filter((flag) => flag.name === name).map(({ value }) => value);

/** What an instruction names in --from and --mount. */
export function originsOf(instruction: Instruction): string[] {
  const origins = flagValues(instruction, 'from');
  for (const mount of flagValues(instruction, 'mount')) {
    const from = mountOrigin.exec(mount)?.groups?.from;
    if (from) origins.push(from);
  }
  return origins;
}

/** The first word, and the text after it. */
export function splitKeyword(text: string): [keyword: string, rest: string] {
  const [word = ''] = text.split(/[\t-\r ]/, 1);
  return [word, text.slice(word.length).trimStart()];
}

function flagValue(name: string, value: string | undefined): string {
  if (!booleanFlags.includes(name)) {
    if (value !== undefined) return value;
    throw new Error(withHint(`missing a value on flag: --${name}`, `Write --${name}=VALUE, without a space.`));
  }
  const word = value?.toLowerCase() ?? 'true';
  if (word === 'true' || word === 'false') return word;
  const problem = value
    ? `expecting boolean value for flag --${name}, not: ${value}`
    : `missing a value on flag: --${name}`;
  throw new Error(withHint(problem, `Write --${name} alone, or --${name}=false.`));
}

function readFlags(text: string, known: string[], escapeCharacter: string) {
  const flags: Flag[] = [];
  const seen = new Set<string>();
  let rest = text;
  for (const written of splitWords(text, escapeCharacter)) {
    if (!written.startsWith('--')) break;
    // BuildKit reads flags as Latin-1, in which a no-break space starts with a letter.
    const word = rest[written.length] === '\u00a0' ? `${written}Â` : written;
    rest = rest.slice(written.length).trimStart();
    if (word === '--') break;

    const [name, value] = splitAssignment(unquote(word, escapeCharacter).slice('--'.length));
    if (!known.includes(name)) throw new Error(`unknown flag: --${name}`);
    if (seen.has(name)) throw new Error(withHint(`duplicate flag specified: --${name}`, 'Remove one of them.'));
    if (!repeatableFlags.includes(name)) seen.add(name);
    flags.push({ name, value: flagValue(name, value) });
  }
  return { flags, rest };
}

/** Like `jsonArray`, but throws for an array that has other elements. */
export function execForm(text: string): string[] | undefined {
  const words = jsonArray(text);
  if (words || !jsonElements(text)) return words;
  const problem = 'when using JSON array syntax, arrays must be comprised of strings only';
  throw new Error(withHint(problem, 'Put double quotes around every element, as in ["sleep", "5"].'));
}

function operandsOf(keyword: string, rest: string, escapeCharacter: string): string[] {
  const elements = takesJson.test(keyword) ? execForm(rest) : undefined;
  if (elements) return elements;
  return takesPaths.test(keyword) ? splitFields(rest) : splitWords(rest, escapeCharacter);
}

/** The here-documents that an instruction opens, also as a trigger of ONBUILD. Their bodies are still empty. */
function heredocsOf(keyword: string, rest: string): Heredoc[] {
  if (keyword === 'ONBUILD') {
    const [trigger, operands] = splitKeyword(rest);
    return takesHeredocs.test(trigger.toUpperCase()) ? heredocsOf('RUN', operands) : [];
  }
  if (!takesHeredocs.test(keyword) || jsonArray(rest)) return [];
  return heredocWords(rest).flatMap((word) => parseHeredocMarker(word) ?? []);
}

export function parseInstruction(text: string, line: number, escapeCharacter: string): Instruction {
  const [word, afterKeyword] = splitKeyword(text);
  const keyword = word.toUpperCase();
  const known = flagsByKeyword.get(keyword);
  if (!known) throw new Error(`unknown instruction: ${word}`);

  const { flags, rest } = readFlags(afterKeyword, known, escapeCharacter);
  const operands = operandsOf(keyword, rest, escapeCharacter);
  if (/^(COPY|ADD)$/.test(keyword) && operands.length < 2) {
    const problem = 'requires at least two arguments, but only one was provided';
    throw new Error(`${keyword} ${problem}. Destination could not be determined`);
  }
  if (!rest && !/^(CMD|ENTRYPOINT)$/.test(keyword)) {
    throw new Error(`${keyword} requires ${takesOneOperand.test(keyword) ? 'exactly' : 'at least'} one argument`);
  }
  return { keyword, flags, rest, operands, heredocs: heredocsOf(keyword, rest), text, line };
}

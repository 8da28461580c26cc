// Parses one instruction into its keyword, flags and operands.

import { type Heredoc, heredocWords, parseHeredocMarker } from './heredocs.ts';
import { refusedByDocker, type Warn } from './problems.ts';
import { jsonArray, jsonElements, splitAssignment, splitFields, splitWords, unquote } from './words.ts';

export interface Flag {
  name: string;
  /** Without quotes and escapes. A boolean flag has the value "true" or "false". */
  value: string;
  /** The whole flag, with its quotes and escapes. */
  written: string;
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

const takesJson = /^(RUN|CMD|ENTRYPOINT|SHELL|COPY|ADD|VOLUME)$/;
const takesPaths = /^(COPY|ADD|VOLUME|EXPOSE)$/;
const takesHeredocs = /^(RUN|COPY|ADD)$/;
const takesOneOperand = /^(USER|WORKDIR|STOPSIGNAL|MAINTAINER)$/;
/** A shell's `$((...))`, in which `<<` is a shift. */
const arithmetic = /\$\(\((?:[^()]|\([^()]*\))*\)\)/g;

export const flagsNamed = ({ flags }: Instruction, name: string): Flag[] => flags.filter((flag) => flag.name === name);

export const flagValues = (instruction: Instruction, name: string): string[] =>
  flagsNamed(instruction, name).map(({ value }) => value);

/** Expands a flag as it is written, so that its quotes are removed only once. */
export const expandWritten = ({ written }: Flag, expand: (text: string) => string): string =>
  splitAssignment(expand(written))[1] ?? '';

/** The first word, and the text after it. */
export function splitKeyword(text: string): [keyword: string, rest: string] {
  const [word = ''] = text.split(/\s/, 1);
  return [word, text.slice(word.length).trimStart()];
}

function flagValue(name: string, value: string | undefined, warn: Warn): string {
  if (!booleanFlags.includes(name)) {
    if (value === undefined) warn(refusedByDocker(`missing a value on flag: --${name}`));
    return value ?? '';
  }
  const word = value?.toLowerCase() ?? 'true';
  if (word === 'true' || word === 'false') return word;
  warn(refusedByDocker(`expecting boolean value for flag --${name}, not: ${value}`));
  return 'false';
}

function readFlags(text: string, known: string[], escapeCharacter: string, warn: Warn) {
  const flags: Flag[] = [];
  const seen = new Set<string>();
  let rest = text;
  for (const word of splitWords(text, escapeCharacter)) {
    if (!word.startsWith('--')) break;
    rest = rest.slice(word.length).trimStart();
    if (word === '--') break;

    const [name, value] = splitAssignment(unquote(word, escapeCharacter).slice('--'.length));
    if (!known.includes(name)) throw new Error(`unknown flag: --${name}`);
    if (seen.has(name)) warn(refusedByDocker(`duplicate flag specified: --${name}`));
    if (!repeatableFlags.includes(name)) seen.add(name);
    flags.push({ name, value: flagValue(name, value, warn), written: word });
  }
  return { flags, rest };
}

/** Like `jsonArray`, with a warning about an array that has other elements. */
export function execForm(text: string, warn: Warn): string[] | undefined {
  const words = jsonArray(text);
  if (!words && jsonElements(text)) {
    warn(refusedByDocker('when using JSON array syntax, arrays must be comprised of strings only'));
  }
  return words;
}

function operandsOf(keyword: string, rest: string, escapeCharacter: string, warn: Warn): string[] {
  const elements = takesJson.test(keyword) ? execForm(rest, warn) : undefined;
  if (elements) return elements;
  if (!takesPaths.test(keyword)) return splitWords(rest, escapeCharacter);

  const words = heredocWords(rest, escapeCharacter);
  if (words.length !== splitFields(rest).length) {
    warn(`Docker splits ${keyword} at every space, also in quotes, after "${escapeCharacter}" and after "<<"`);
  }
  return words;
}

/** The here-documents that an instruction opens, also as a trigger of ONBUILD. Their bodies are still empty. */
function heredocsOf(keyword: string, rest: string, warn: Warn): Heredoc[] {
  if (keyword === 'ONBUILD') {
    const [trigger, operands] = splitKeyword(rest);
    return takesHeredocs.test(trigger.toUpperCase()) ? heredocsOf('RUN', operands, warn) : [];
  }
  if (!takesHeredocs.test(keyword) || jsonArray(rest)) return [];
  const words = heredocWords(rest);
  if (/<<-\s/.test(rest) && words.some((word) => word.startsWith('<<-'))) {
    warn(refusedByDocker('remove the space after "<<-"'));
  }
  const heredocs = heredocWords(rest.replace(arithmetic, '0')).flatMap((word) => parseHeredocMarker(word) ?? []);
  const hasShift = words.slice(0, -1).includes('<<') || words.filter(parseHeredocMarker).length > heredocs.length;
  if (hasShift) warn(refusedByDocker('it takes "<<" for the start of a here-document'));
  return heredocs;
}

export function parseInstruction(text: string, line: number, escapeCharacter: string, warn: Warn): Instruction {
  const [word, afterKeyword] = splitKeyword(text);
  const keyword = word.toUpperCase();
  const known = flagsByKeyword.get(keyword);
  if (!known) throw new Error(`unknown instruction: ${word}`);

  const { flags, rest } = readFlags(afterKeyword, known, escapeCharacter, warn);
  const operands = operandsOf(keyword, rest, escapeCharacter, warn);
  if (/^(COPY|ADD)$/.test(keyword) && operands.length < 2) {
    const problem = 'requires at least two arguments, but only one was provided';
    throw new Error(`${keyword} ${problem}. Destination could not be determined`);
  }
  if (!rest && !/^(CMD|ENTRYPOINT)$/.test(keyword)) {
    throw new Error(`${keyword} requires ${takesOneOperand.test(keyword) ? 'exactly' : 'at least'} one argument`);
  }
  return { keyword, flags, rest, operands, heredocs: heredocsOf(keyword, rest, warn), text, line };
}

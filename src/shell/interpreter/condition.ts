// Conditional expressions on files, strings and numbers: [[ ... ]], [ ... ] and test.

import type { TestExpression } from 'unbash';
import type { Stats } from '../../base/files/file-system.ts';
import { type CommandContext, ExpansionError, err } from '../command.ts';
import { isDevice } from '../commands/devices.ts';
import { filesIn } from '../filesystem.ts';
import { hintForPattern } from '../wasm/regex/perl-syntax.ts';
import { evaluate } from './arithmetic.ts';
import { errorSource } from './call-stack.ts';
import { type Expander, expandToString, patternOf, regexOf } from './expand.ts';
import type { Option } from './options.ts';
import { matches } from './pattern.ts';
import { maxSource, search } from './regex.ts';
import { Input } from './streams.ts';
import { Reference, splitSubscript } from './values.ts';

const integer = /^\s*[-+]?\d{1,30}\s*$/;

const hasBits = (bits: number) => (stats: Stats) => (stats.mode & bits) !== 0;

/** As for root, every file is readable and writable. */
const fileTests: Record<string, (stats: Stats) => boolean> = {
  '-a': () => true,
  '-O': () => true,
  '-G': () => true,
  '-e': () => true,
  '-r': () => true,
  '-w': () => true,
  '-f': ({ type }) => type === 'file',
  '-d': ({ type }) => type === 'directory',
  '-s': ({ type, size }) => size > 0 || type === 'directory',
  '-x': hasBits(0o111),
  '-k': hasBits(0o1000),
  '-g': hasBits(0o2000),
  '-u': hasBits(0o4000),
};

/** The operator that holds for a device or a standard stream, which the file system does not list. */
function specialFileType(path: string, { input, outputs, io }: CommandContext): string | undefined {
  if (path === '/dev/null' || path === '/dev/tty' || isDevice(path)) return '-c';
  if (path === '/dev/stdin') {
    if (input.file) return '-f';
    const isCharacterDevice = input.terminal || input.isDevice || !input.given;
    return isCharacterDevice ? '-c' : '-p';
  }
  if (path !== '/dev/stdout' && path !== '/dev/stderr') return undefined;
  const output = outputs.get(path === '/dev/stdout' ? 1 : 2);
  if (output?.stats) return '-f';
  const isTerminal = io.tty && (output === io.stdout || output === io.stderr);
  return isTerminal ? '-c' : '-p';
}

async function unary(operator: string, value: string, run: CommandContext): Promise<boolean> {
  if (operator === '-z') return value === '';
  if (operator === '-n') return value !== '';
  if (operator === '-v') {
    const [name, index] = splitSubscript(value);
    const { state } = run;
    if (index === '@' || index === '*') return state.all(name).length > 0;
    return state.getAt(name, index && state.keyOf(name, index)) !== undefined;
  }
  if (operator === '-o') return run.state.options[value as Option] === true;
  if (operator === '-R') return run.state.variables.get(value) instanceof Reference;
  if (operator === '-t') {
    if (value === '0') return run.input.terminal;
    const output = run.outputs.get(Number(value));
    return run.io.tty !== undefined && (output === run.io.stdout || output === run.io.stderr);
  }
  if (operator === '-s' && value === '/dev/stdin') return Boolean(run.input.file?.size);
  const special = specialFileType(value, run);
  if (special) return operator === special || /^-[aerw]$/.test(operator);
  // Pipes, sockets, and block and character devices.
  const testsSpecialType = /^-[pSbc]$/.test(operator);
  if (run.io.node?.kind === 'linux' && testsSpecialType)
    return (await run.words(['busybox', 'test', operator, value], { ...run, input: Input.empty() })) === 0;
  if (testsSpecialType) return false;
  const files = filesIn(run.state, run.io.files);
  if (/^-[hL]$/.test(operator)) return (await files.lstat(value))?.type === 'symlink';
  const holds = fileTests[operator];
  if (!holds) throw new Error(`${operator}: not supported`);
  const stats = await files.stat(value);
  return stats !== undefined && holds(stats);
}

/** Any file is newer than a missing one. */
function isNewer(file: Stats | undefined, other: Stats | undefined): boolean {
  if (!file) return false;
  return !other || file.mtime > other.mtime;
}

/** -nt, -ot and -ef; undefined for other operators. */
async function compareFiles(
  left: string,
  operator: string,
  right: string,
  run: CommandContext,
): Promise<boolean | undefined> {
  if (!/^-(nt|ot|ef)$/.test(operator)) return undefined;
  const files = filesIn(run.state, run.io.files);
  const [a, b] = await Promise.all([files.stat(left), files.stat(right)]);
  if (operator === '-nt') return isNewer(a, b);
  if (operator === '-ot') return isNewer(b, a);
  if (!a || !b) return false;
  if (a.ino) return a.ino === b.ino;
  return (await files.realpath(left)) === (await files.realpath(right));
}

/** Compares integers or strings. Undefined for other operators. */
function binary(left: string, operator: string, right: string): boolean | undefined {
  const numbers: Record<string, (a: bigint, b: bigint) => boolean> = {
    '-eq': (a, b) => a === b,
    '-ne': (a, b) => a !== b,
    '-lt': (a, b) => a < b,
    '-le': (a, b) => a <= b,
    '-gt': (a, b) => a > b,
    '-ge': (a, b) => a >= b,
  };
  const compare = operator.startsWith('-') ? numbers[operator] : undefined;
  if (compare) {
    for (const each of [left, right]) if (!integer.test(each)) throw new Error(`${each}: integer expression expected`);
    return compare(BigInt(left), BigInt(right));
  }
  if (operator === '=' || operator === '==') return left === right;
  if (operator === '!=') return left !== right;
  if (operator === '<') return left < right;
  if (operator === '>') return left > right;
  return undefined;
}

export async function condition(node: TestExpression, run: CommandContext, by: Expander): Promise<boolean> {
  switch (node.type) {
    case 'TestGroup':
      return await condition(node.expression, run, by);
    case 'TestNot': {
      const holds = await condition(node.operand, run, by);
      return node.negations.length % 2 === 1 ? !holds : holds;
    }
    case 'TestLogical': {
      for (const each of node.operands) {
        const holds = await condition(each, run, by);
        if (holds && node.operator === '||') return true;
        if (!holds && node.operator === '&&') return false;
      }
      return node.operator === '&&';
    }
    case 'TestUnary':
      return await unary(node.operator, await expandToString(node.operand, by), run);
    case 'TestBinary': {
      const left = await expandToString(node.left, by);
      if (/^(==?|!=)$/.test(node.operator)) {
        const isMatch = matches(left, await patternOf(node.right, by), run.state.options.nocasematch);
        return node.operator === '!=' ? !isMatch : isMatch;
      }
      if (node.operator === '=~') {
        const source = await regexOf(node.right, by);
        const hint = hintForPattern(source.slice(0, maxSource), 'extended', 'bash');
        if (hint) run.io.hint?.(hint);
        const found = await search(left, source, run.state.options.nocasematch);
        run.state.set('BASH_REMATCH', found?.map((each) => each ?? '') ?? []);
        return found !== undefined;
      }
      const right = await expandToString(node.right, by);
      if (/^-(lt|gt|le|ge|eq|ne)$/.test(node.operator)) {
        try {
          return binary(String(evaluate(left, run.state)), node.operator, String(evaluate(right, run.state))) === true;
        } catch (error) {
          if (!(error instanceof ExpansionError)) throw error;
          err(run, `${errorSource(run.state)}: [[: ${error.message}\n`);
          return false;
        }
      }
      return (await compareFiles(left, node.operator, right, run)) ?? binary(left, node.operator, right) === true;
    }
  }
}

const isUnary = (word: string) => /^-[a-hknopr-xzGLNORS]$/.test(word);
const isBinary = (word: string) => /^([!=]?=|[<>]|-(eq|ne|[lg][te]|[no]t|ef))$/.test(word);

/** As POSIX specifies, the meaning of up to four arguments depends on their number. */
export async function test(words: string[], run: CommandContext): Promise<boolean> {
  const [first = '', second = '', third = ''] = words;
  const { length } = words;
  if (length < 2) return first !== '';
  if (length > 4 || (length === 3 && isBinary(second))) return testExpression(words, run);
  if (length === 3 && second === '-a') return Boolean(first && third);
  if (length === 3 && second === '-o') return Boolean(first || third);
  if (first === '!') return !(await test(words.slice(1), run));
  if (length === 2 && isUnary(first)) return unary(first, second, run);
  if (length === 2 && !/^-[ao]$/.test(second)) throw new Error(`${first}: unary operator expected`);
  if (first === '(' && words.at(-1) === ')') return test(words.slice(1, -1), run);
  if (length === 3) throw new Error(`${second}: binary operator expected`);
  return testExpression(words, run);
}

async function testExpression(words: string[], run: CommandContext): Promise<boolean> {
  let at = 0;
  const orExpression = async (): Promise<boolean> => {
    let value = await andExpression();
    while (words[at] === '-o') {
      at++;
      value = (await andExpression()) || value;
    }
    return value;
  };
  const andExpression = async (): Promise<boolean> => {
    let value = await primary();
    while (words[at] === '-a') {
      at++;
      value = (await primary()) && value;
    }
    return value;
  };
  const primary = async (): Promise<boolean> => {
    const word = words[at++];
    if (word === undefined) throw new Error('argument expected');
    const operator = words[at];
    const right = words[at + 1];
    if (operator !== undefined && right !== undefined) {
      const result = (await compareFiles(word, operator, right, run)) ?? binary(word, operator, right);
      if (result !== undefined) {
        at += 2;
        return result;
      }
    }
    if (operator === undefined) return word !== '';
    if (word === '!') return !(await primary());
    if (word === '(') {
      const value = await orExpression();
      if (words[at++] !== ')') throw new Error("`)' expected");
      return value;
    }
    if (isUnary(word)) {
      at++;
      return await unary(word, operator, run);
    }
    return word !== '';
  };
  const value = await orExpression();
  if (at < words.length)
    throw new Error(words[at]!.startsWith('-') ? `syntax error: \`${words[at]}' unexpected` : 'too many arguments');
  return value;
}

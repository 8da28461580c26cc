// The `read` and `mapfile` builtins.

import { sleep } from '../../base/env/clock.ts';
import { BufferLimit } from '../../base/lib/buffer-limit.ts';
import { BuiltinError, type CommandContext, err, type ShellCommand } from '../command.ts';
import { assignArray } from '../interpreter/assign.ts';
import { wordsOf } from '../interpreter/field-splitting.ts';
import type { ArrayEntries } from '../interpreter/values.ts';
import { checkName, parseOptions } from './arguments.ts';

const trailingUnescapedBackslash = /(^|[^\\])(\\\\)*\\$/;
/** 128 plus SIGALRM. */
const timeoutExitCode = 142;

/** An empty -d means NUL. */
const delimiterOf = (option = '\n') => option[0] ?? '\0';

function inputOf(descriptor: string | undefined, run: CommandContext) {
  const input = !descriptor || descriptor === '0' ? run.input : run.inputs.get(Number(descriptor));
  if (!input) throw new BuiltinError(`${descriptor}: invalid file descriptor: Bad file descriptor`);
  return input;
}

function checkNumbers(flags: Map<string, string>, letters: string): void {
  for (const [letter, value] of flags) {
    if (letters.includes(letter) && !(Number(value) >= 0)) throw new BuiltinError(`${value}: invalid number`);
  }
}

const read: ShellCommand = async (args, run) => {
  const { state } = run;
  const { flags, operands: names } = parseOptions(args, 'ersa:d:i:n:N:p:t:u:');
  const options = Object.fromEntries(flags);
  const raw = flags.has('r');
  for (const name of names) checkName(name);
  checkNumbers(flags, 'nNt');

  const input = inputOf(options['u'], run);
  if (options['p'] && input.terminal) err(run, options['p']);
  const maxLength = Number(options['n'] ?? options['N'] ?? Number.POSITIVE_INFINITY);
  let timedOut = false;
  const pendingLine = input.line({
    end: options['N'] ? '' : delimiterOf(options['d']),
    most: maxLength,
    wanted: () => !timedOut,
  });
  const expireAfter = async (seconds: number): Promise<undefined> => {
    try {
      await sleep(run.io.clock, seconds * 1000, run.signal);
      timedOut = true;
    } catch {
      // An interrupt is not a timeout.
    }
  };
  const line = options['t'] ? await Promise.race([pendingLine, expireAfter(Number(options['t']))]) : await pendingLine;

  let text = line?.text ?? '';
  while (!raw && trailingUnescapedBackslash.test(text) && line?.ended) {
    const next = await input.line();
    text = text.slice(0, -1) + (next?.text ?? '');
    if (!next) break;
  }

  const ifs = options['N'] ? '' : state.get('IFS');
  // Variables cannot hold NUL, so it stands in for escaped characters while the line is split.
  const escaped: string[] = [];
  text = text.replaceAll('\0', '');
  if (!raw) {
    text = text.replace(/\\(.)/gs, (_, char) => {
      escaped.push(char);
      return '\0';
    });
  }
  let restored = 0;
  const restoreEscaped = (word: string) => word.replaceAll('\0', () => escaped[restored++] ?? '');

  if (options['a']) {
    const isBlank = [...text].every((char) => /\s/.test(char) && ifs?.includes(char));
    const words = isBlank ? [] : wordsOf(text, ifs);
    state.set(options['a'], words.map(restoreEscaped));
  } else if (names.length === 0) {
    state.set('REPLY', restoreEscaped(text));
  } else {
    const words = wordsOf(text, ifs, names.length);
    names.forEach((name, i) => {
      state.set(name, restoreEscaped(words[i] ?? ''));
    });
  }

  if (timedOut) return timeoutExitCode;
  if (!line) return 1;
  return line.ended || text.length >= maxLength ? 0 : 1;
};

const mapfile: ShellCommand = async (args, run) => {
  const { flags, operands } = parseOptions(args, 'td:n:O:s:u:', 'Cc');
  const options = Object.fromEntries(flags);
  const [name = 'MAPFILE'] = operands;
  checkName(name);
  checkNumbers(flags, 'nOs');
  const end = delimiterOf(options['d']);
  const skip = Number(options['s'] ?? 0);
  const maxLength = Number(options['n'] ?? 0) || Number.POSITIVE_INFINITY;
  const lines: string[] = [];
  const limit = new BufferLimit();
  const input = inputOf(options['u'], run);
  for (let i = 0; lines.length < maxLength; i++) {
    const line = await input.line({ end });
    if (!line) break;
    if (i < skip) continue;
    const text = limit.check(line.text);
    const keepsDelimiter = line.ended && !flags.has('t') && end !== '\0';
    lines.push(keepsDelimiter ? text + end : text);
  }
  // -O gives the index of the first line, and keeps the array's other elements.
  const entries: ArrayEntries = lines.map((line, i) => [i === 0 ? options['O'] : undefined, line]);
  assignArray(name, entries, flags.has('O'), run.state);
  return 0;
};

export const readBuiltins: Record<string, ShellCommand> = { read, mapfile, readarray: mapfile };

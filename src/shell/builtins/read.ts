// The `read` and `mapfile` builtins.

import { sleep } from '../../env/clock.ts';
import { BufferLimit } from '../../lib/buffer-limit.ts';
import { BuiltinError, type CommandContext, err, type ShellCommand } from '../command.ts';
import { assignArray } from '../interpreter/assign.ts';
import { wordsOf } from '../interpreter/field-splitting.ts';
import { checkName, parseOptions } from './arguments.ts';

const delimiterOf = (option = '\n') => option[0] ?? '\0';

function inputOf(descriptor: string | undefined, run: CommandContext) {
  const input = !descriptor || descriptor === '0' ? run.input : run.inputs.get(Number(descriptor));
  if (!input) throw new BuiltinError(`${descriptor}: invalid file descriptor: Bad file descriptor`);
  return input;
}

function checkNumbers(flags: Map<string, string>, letters: string): void {
  for (const [letter, value] of flags)
    if (letters.includes(letter) && !(Number(value) >= 0)) throw new BuiltinError(`${value}: invalid number`);
}

const read: ShellCommand = async (args, run) => {
  const { state } = run;
  const { flags, operands: names } = parseOptions(args, 'ersa:d:i:n:N:p:t:u:');
  const given = Object.fromEntries(flags);
  const raw = flags.has('r');
  for (const name of names) checkName(name);
  checkNumbers(flags, 'nNt');
  const input = inputOf(given['u'], run);
  if (given['p'] && input.terminal) err(run, given['p']);
  const maxLength = Number(given['n'] ?? given['N'] ?? Number.POSITIVE_INFINITY);
  let late = false;
  const pendingLine = input.line({
    end: given['N'] ? '' : delimiterOf(given['d']),
    most: maxLength,
    wanted: () => !late,
  });
  const line = given['t']
    ? await Promise.race([
        pendingLine,
        sleep(run.io.clock, Number(given['t']) * 1000, run.signal).then(
          () => {
            late = true;
            return undefined;
          },
          () => undefined,
        ),
      ])
    : await pendingLine;
  let text = line?.text ?? '';
  if (!raw)
    while (/(^|[^\\])(\\\\)*\\$/.test(text) && line?.ended) {
      const next = await input.line();
      text = text.slice(0, -1) + (next?.text ?? '');
      if (!next) break;
    }
  const ifs = given['N'] ? '' : state.get('IFS');
  // Variables cannot hold NUL, so it stands in for escaped characters while the line is split.
  const escaped: string[] = [];
  text = text.replaceAll('\0', '');
  if (!raw)
    text = text.replace(/\\(.)/gs, (_, char) => {
      escaped.push(char);
      return '\0';
    });
  let restored = 0;
  const bare = (word: string) => word.replaceAll('\0', () => escaped[restored++] ?? '');
  if (given['a'])
    state.set(
      given['a'],
      [...text].every((char) => /\s/.test(char) && ifs?.includes(char)) ? [] : wordsOf(text, ifs).map(bare),
    );
  else if (names.length === 0) state.set('REPLY', bare(text));
  else {
    const words = wordsOf(text, ifs, names.length);
    names.forEach((name, i) => {
      state.set(name, bare(words[i] ?? ''));
    });
  }
  if (late) return 142;
  return line?.ended || (line && text.length >= maxLength) ? 0 : 1;
};

const mapfile: ShellCommand = async (args, run) => {
  const { flags, operands } = parseOptions(args, 'td:n:O:s:u:', 'Cc');
  const given = Object.fromEntries(flags);
  const [name = 'MAPFILE'] = operands;
  checkName(name);
  checkNumbers(flags, 'nOs');
  const end = delimiterOf(given['d']);
  const skip = Number(given['s'] ?? 0);
  const maxLength = Number(given['n'] ?? 0) || Number.POSITIVE_INFINITY;
  const lines: string[] = [];
  const limit = new BufferLimit();
  const input = inputOf(given['u'], run);
  for (let i = 0; lines.length < maxLength; i++) {
    const line = await input.line({ end });
    if (!line) break;
    if (i >= skip) lines.push(limit.check(line.text) + (line.ended && !flags.has('t') && end !== '\0' ? end : ''));
  }
  assignArray(
    name,
    lines.map((line, i) => [i === 0 ? given['O'] : undefined, line]),
    flags.has('O'),
    run.state,
  );
  return 0;
};

export const readBuiltins: Record<string, ShellCommand> = { read, mapfile, readarray: mapfile };

// The Ex commands that the Vim engine leaves to its host or lacks.

import type { ExParams } from '@replit/codemirror-vim-core';
import type { Adapter } from './adapter.ts';
import { setOptions } from './options.ts';

interface Invocation {
  force: boolean;
  argument: string;
  /** The first and last line of the range, which defaults to the cursor's line. */
  first: number;
  last: number;
  hasRange: boolean;
}

type ExCommand = (cm: Adapter, invocation: Invocation) => unknown;

export function invocationOf({
  argString = '',
  line,
  selectionLine,
  selectionLineEnd = selectionLine,
}: ExParams): Invocation {
  return {
    force: argString.startsWith('!'),
    argument: argString.replace(/^!/, '').trim(),
    first: Math.min(selectionLine, selectionLineEnd),
    last: Math.max(selectionLine, selectionLineEnd),
    hasRange: line !== undefined,
  };
}

/** `:w >>FILE`, `:w ++OPTION`, or a further command after `|`. */
const unsupportedWriteArgument = /^(>>|\+\+)|\|/;
const noShell = 'Shell commands are not supported here. Open another terminal with +';

const write =
  ({ quit }: { quit: boolean }): ExCommand =>
  ({ session }, { argument, force, hasRange }) => {
    if (argument.startsWith('!')) return session.fail(noShell);
    if (hasRange || unsupportedWriteArgument.test(argument))
      return session.fail('Only :w and :w FILE are supported, for the whole buffer');
    return session.write({ name: argument === '%' ? '' : argument.replaceAll('\\ ', ' '), force, quit });
  };

const exit: ExCommand = (cm, invocation) =>
  cm.session.modified ? write({ quit: true })(cm, invocation) : cm.session.quit();

const quit: ExCommand = ({ session }, { argument, force }) =>
  argument ? session.fail(`E488: Trailing characters: ${argument}`) : session.quit(force);

const shift =
  ({ right }: { right: boolean }): ExCommand =>
  (cm, { argument, first, last }) => {
    // Each further < or >, as in `:>>>`, shifts once more.
    const times = 1 + argument.search(/[^<>]|$/);
    for (let line = first; line <= Math.min(last, cm.lastLine()); line++)
      for (let i = 0; i < times; i++) cm.indentLine(line, right);
    cm.goToLine(last);
  };

/** The line number, counted from 1, of an address such as "5", "$" or ".+2". Undefined if it is malformed. */
function resolveAddress(cm: Adapter, address: string): number | undefined {
  const groups = /^(?<base>\d+|[.$])?(?<offset>[+-]\d+)?$/.exec(address)?.groups;
  if (!address || !groups) return undefined;
  const { base = '.', offset = '0' } = groups;
  if (base === '.') return cm.getCursor().line + 1 + Number(offset);
  if (base === '$') return cm.lineCount() + Number(offset);
  return Number(base) + Number(offset);
}

const transfer =
  ({ moves }: { moves: boolean }): ExCommand =>
  (cm, { argument, first, last }) => {
    // The engine runs a bare line number as :move.
    if (moves && !argument) return cm.goToLine(last);
    const target = resolveAddress(cm, argument);
    if (target === undefined || target < 0 || Math.max(target, last + 1) > cm.lineCount())
      return cm.session.fail('E16: Invalid range');
    if (moves && target > first && target <= last)
      return cm.session.fail('E134: Cannot move a range of lines into itself');
    const count = last - first + 1;
    const text = cm.getRange({ line: first, ch: 0 }, { line: last, ch: Infinity });
    cm.spliceLines(target, target, `${text}\n`);
    const source = target <= first ? first + count : first;
    if (moves) cm.spliceLines(source, source + count, '');
    return cm.goToLine(moves && target > first ? target - 1 : target + count - 1);
  };

const set: ExCommand = (cm, { argument }) => setOptions(cm, argument);

const alwaysOn: ExCommand = ({ session }, { argument }) => {
  if (argument.endsWith('off')) session.fail('Syntax highlighting cannot be turned off');
};

/** The optional part of each name is in brackets, as in Vim's help. */
export const exCommands: Record<string, ExCommand> = {
  'w[rite]': write({ quit: false }),
  'wa[ll]': write({ quit: false }),
  'up[date]': write({ quit: false }),
  wq: write({ quit: true }),
  'wqa[ll]': exit,
  'x[it]': exit,
  'xa[ll]': exit,
  'exi[t]': exit,
  'q[uit]': quit,
  'qa[ll]': quit,
  'cq[uit]': ({ session }) => session.quitWithError(),
  'rec[over]': ({ session }) => session.attempt(async () => session.recover()),
  'e[dit]': ({ session }, { argument, force }) => {
    if (argument) return session.fail('To edit another file, run vi in another terminal');
    return session.modified && !force
      ? session.fail('E37: No write since last change (add ! to override)')
      : session.revert();
  },
  'r[ead]': (cm, { argument, force, last }) =>
    cm.session.attempt(async () => {
      if (force || argument.startsWith('!')) throw new Error(noShell);
      const text = await cm.session.options.read?.(argument);
      if (text === undefined) throw new Error(`E484: Can't open file ${argument}`);
      cm.spliceLines(last + 1, last + 1, text.replace(/[^\n]$/, '$&\n'));
      cm.goToLine(last + 1);
    }),
  'ret[ab]': (cm, { first, last, hasRange }) => {
    const { tabSize } = cm.model.getOptions();
    const from = hasRange ? first : 0;
    const to = hasRange ? last : cm.lastLine();
    for (let line = from; line <= to; line++) {
      while (cm.getLine(line).includes('\t')) {
        const ch = cm.getLine(line).indexOf('\t');
        const spaces = ' '.repeat(tabSize - (ch % tabSize));
        cm.replaceRange(spaces, { line, ch }, { line, ch: ch + 1 });
      }
    }
  },
  'se[t]': set,
  'setl[ocal]': set,
  'sy[ntax]': alwaysOn,
  'filet[ype]': alwaysOn,
  'm[ove]': transfer({ moves: true }),
  'co[py]': transfer({ moves: false }),
  t: transfer({ moves: false }),
  '>': shift({ right: true }),
  '<': shift({ right: false }),
  '!': ({ session }) => session.fail(noShell),
};

// Locates the regular expressions in the arguments of grep, sed, awk and find, and checks them for Perl's syntax.

import { flagList } from '../../../command/flags.ts';
import { scan } from '../../../command/scan.ts';
import { type CommandContext, err } from '../../command.ts';
import { type Dialect, PerlSyntax } from './perl-syntax.ts';
import { rewriteAwk, rewriteSed } from './scripts.ts';

const maxScannedLength = 10_000;

/** The options that take a value or select a dialect. */
const options = {
  grep: flagList(`e|regexp= f|file= E|extended-regexp F|fixed-strings P|perl-regexp A|after-context= B|before-context=
    C|context= m|max-count= d|directories= D|devices= include= exclude= exclude-dir= exclude-from= label= binary-files=
    group-separator=`),
  sed: flagList('e|expression= f|file= E|regexp-extended r l|line-length='),
  awk: flagList('e|source= f|file= F|field-separator= v|assign= i|include= l|load= W='),
};

const programAliases = new Map([
  ['egrep', 'grep'],
  ['gawk', 'awk'],
]);

function dialectOf(regexType: string): Dialect {
  if (/awk|egrep|extended/.test(regexType)) return 'extended';
  return /emacs|default/.test(regexType) ? 'emacs' : 'basic';
}

function rewriteFind(args: string[], syntax: PerlSyntax): string[] {
  let dialect: Dialect = 'emacs';
  return args.map((arg, index) => {
    const option = args[index - 1] ?? '';
    if (option === '-regextype') dialect = dialectOf(arg);
    return /^-i?regex$/.test(option) ? syntax.pattern(arg, dialect) : arg;
  });
}

function rewriteScripts(program: keyof typeof options, name: string, args: string[], syntax: PerlSyntax): string[] {
  // The rest of sed's -i is a suffix, not more options.
  const words = program === 'sed' ? args.map((arg) => arg.replace(/^(-[nErsuz]*i).+/, '$1')) : args;
  const tokens = [...scan(words, options[program], { style: 'getopt', passesArguments: program === 'awk' })];
  const flagsAmong = (letters: string) =>
    tokens.filter((token) => token.type === 'flag').filter(({ spec }) => spec.short && letters.includes(spec.short));
  if (program === 'grep' && flagsAmong('FP').length > 0) return args;
  const dialect = name === 'egrep' || flagsAmong('Er').length > 0 ? 'extended' : 'basic';
  const rewrite = {
    grep: (text: string) => text.replace(/.+/g, (line) => syntax.pattern(line, dialect)),
    sed: (text: string) => rewriteSed(text, dialect, syntax),
    awk: (text: string) => rewriteAwk(text, syntax),
  }[program];

  const scripts =
    flagsAmong('ef').length > 0 ? flagsAmong('e') : tokens.filter((token) => token.type === 'operand').slice(0, 1);
  const result = [...args];
  for (const [index, { at, value, type }] of scripts.entries()) {
    // After sed's a\, i\ or c\, the next script is text, not commands.
    if (scripts[index - 1]?.value.endsWith('\\')) continue;
    const isValueInNextWord = type === 'flag' && /^(-[^-e]*e|--[^=]+)$/.test(args[at]!);
    const position = isValueInNextWord ? at + 1 : at;
    const rewritten = rewrite(value);
    if (rewritten !== value) result[position] = args[position]!.slice(0, -value.length) + rewritten;
  }
  return result;
}

/** Prints hints about Perl's syntax, and returns the arguments with as much of it translated as possible. */
export function withPosixRegexes(name: string, args: string[], run: CommandContext): string[] {
  const program = programAliases.get(name) ?? name;
  if (program !== 'find' && program !== 'grep' && program !== 'sed' && program !== 'awk') return args;
  // Scanning cannot be interrupted, and is quadratic at worst.
  if (args.some((arg) => arg.length > maxScannedLength)) return args;
  const syntax = new PerlSyntax(program);
  const result = program === 'find' ? rewriteFind(args, syntax) : rewriteScripts(program, name, args, syntax);
  for (const message of syntax.messages) err(run, `${message}\n`);
  return result;
}

// Locates the regular expressions in the arguments of grep, sed, awk and find, and checks them for Perl's syntax.

import { flagList } from '../../../base/command/flags.ts';
import { scan } from '../../../base/command/scan.ts';
import { type Dialect, hintForPattern } from './perl-syntax.ts';
import { patternsInAwk, patternsInSed } from './scripts.ts';

interface Pattern {
  source: string;
  dialect: Dialect;
}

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

function* patternsOfFind(args: string[]): Iterable<Pattern> {
  let dialect: Dialect = 'emacs';
  for (const [index, arg] of args.entries()) {
    const option = args[index - 1] ?? '';
    if (option === '-regextype') dialect = dialectOf(arg);
    if (/^-i?regex$/.test(option)) yield { source: arg, dialect };
  }
}

const patternsIn = { grep: (text: string) => text.split('\n'), sed: patternsInSed, awk: patternsInAwk };

function* patternsOfScripts(program: keyof typeof options, name: string, args: string[]): Iterable<Pattern> {
  // The rest of sed's -i is a suffix, not more options.
  const words = program === 'sed' ? args.map((arg) => arg.replace(/^(-[nErsuz]*i).+/, '$1')) : args;
  const tokens = [...scan(words, options[program], { style: 'getopt', passesArguments: program === 'awk' })];
  const flagsAmong = (letters: string) =>
    tokens.filter((token) => token.type === 'flag').filter(({ spec }) => spec.short && letters.includes(spec.short));
  if (program === 'grep' && flagsAmong('FP').length > 0) return;
  const isExtended = program === 'awk' || name === 'egrep' || flagsAmong('Er').length > 0;

  const scripts =
    flagsAmong('ef').length > 0 ? flagsAmong('e') : tokens.filter((token) => token.type === 'operand').slice(0, 1);
  for (const [index, { value }] of scripts.entries()) {
    // After sed's a\, i\ or c\, the next script is text, not commands.
    if (scripts[index - 1]?.value.endsWith('\\')) continue;
    for (const source of patternsIn[program](value)) yield { source, dialect: isExtended ? 'extended' : 'basic' };
  }
}

/** The correction for the first piece of Perl's syntax in a command's patterns. */
export function perlSyntaxHint(name: string, args: string[]): string | undefined {
  const program = programAliases.get(name) ?? name;
  if (program !== 'find' && program !== 'grep' && program !== 'sed' && program !== 'awk') return undefined;
  // Scanning cannot be interrupted, and is quadratic at worst.
  if (args.some((arg) => arg.length > maxScannedLength)) return undefined;
  const patterns = program === 'find' ? patternsOfFind(args) : patternsOfScripts(program, name, args);
  return [...patterns].map(({ source, dialect }) => hintForPattern(source, dialect, program)).find(Boolean);
}

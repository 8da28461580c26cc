// Finds Perl's syntax in a POSIX regular expression. The GNU programs give most of it another meaning, without an
// error.

/** `emacs` is the default of find. */
export type Dialect = 'basic' | 'extended' | 'emacs';

/** The source of a pattern that matches a bracket expression. */
export const bracket = String.raw`\[\^?\]?(?:\[:\w+:\]|(?!\[:\w+:\])[^\]\n])*\]`;
/** `(?i)`, `(?-i)` or the start of `(?i:...)`. */
const inlineFlags = /\(\?(?=[ims-])[ims]*(?:-[ims]+)?[:)]/;
const unicodeClass = /\\[pP](?:\{\^?\w+\}|[A-Z])/;
const groupStart = String.raw`\(\?(?::|P?<\w+>|<?[=!])`;
const repetition = String.raw`\{\d+,?\d*\}`;
const characterCode = String.raw`\\d\d|\\x[\da-fA-F]{2}`;
const anyCharacter = String.raw`\\?.`;
const tokenPattern = new RegExp(
  [bracket, groupStart, inlineFlags.source, repetition, characterCode, unicodeClass.source, anyCharacter].join('|'),
  'gs',
);
const ignoreCaseOptions: Record<string, string> = {
  sed: 'the modifier I',
  grep: '-i',
  bash: 'shopt -s nocasematch',
  awk: 'tolower()',
  find: '-iregex',
};
const classes: Record<string, string> = { d: '0-9', s: '[:space:]', w: '[:alnum:]_' };

function escapeHint(text: string, program: string): string | undefined {
  // In sed, \d065 is a character code.
  if (text === '\\d' || (text.startsWith('\\d') && program !== 'sed')) return '\\d does not match a digit. Use [0-9]';
  if (text === '\\D') return '\\D does not match a non-digit. Use [^0-9]';
  if (/^\\[AzZ]/.test(text)) return `${text} is not an anchor. Use ${text === '\\A' ? '^' : '$'}`;
  if (unicodeClass.test(text)) return `${text} is not a character class. Use one such as [[:alpha:]]`;
  if (text === '\\Q') return '\\Q does not quote text. Put a backslash before each special character';
  if (program === 'awk' && text === '\\b') return '\\b is a backspace. For a word boundary, use \\y';
  if (/^(grep|find|bash)$/.test(program) && /^\\[tfrvx]/.test(text))
    return `${text.slice(0, 2)} matches the letter ${text[1]}. Let the shell expand it: $'${text.replace(/x$/, 'xHH')}'`;
  return undefined;
}

function bracketHint(text: string): string | undefined {
  const escapes = text.replaceAll('\\\\', '');
  const [property] = unicodeClass.exec(escapes) ?? [];
  if (property) return escapeHint(property, '');
  const [found] = /\\[dsw](?!\d\d)/i.exec(escapes) ?? [];
  if (!found) return undefined;
  const members = classes[found[1]!] ?? `^${classes[found[1]!.toLowerCase()]}`;
  return `${found} is not a character class inside brackets. Use [${members}]`;
}

function flagAdvice(flags: string, program: string): string {
  if (flags.includes('i')) return `To ignore case, use ${ignoreCaseOptions[program]}`;
  return flags.includes('m') && program === 'sed' ? 'Use the modifier M' : 'Remove it';
}

function groupHint(text: string, program: string): string | undefined {
  if (!text.startsWith('(?')) return undefined;
  if (/[=!]$/.test(text)) return `${text}...) is not a lookaround. Only grep -P has those`;
  if (inlineFlags.test(text)) return `${text} does not set a flag. ${flagAdvice(text, program)}`;
  return `${text}...) is not a kind of group. Use (...), which is numbered`;
}

function operatorHint(text: string, previous: string, dialect: Dialect): string | undefined {
  if (text === '?' && /^([*+?]|\{.+)$/.test(previous))
    return `${previous}? is greedy. To stop at the first x, use [^x]*`;
  const isExtendedSyntax = /^(\||\{.+|\[.*\[:.*)$/.test(text);
  const repeatsGroup = previous === ')' && /^[*+?]$/.test(text);
  if (dialect === 'emacs' && (isExtendedSyntax || repeatsGroup))
    return '( | ), {N} and [:class:] are ordinary characters. Put -regextype posix-extended before -regex';
  return undefined;
}

/** The correction for the first piece of Perl's syntax in a pattern of `program`. */
export function hintForPattern(source: string, dialect: Dialect, program: string): string | undefined {
  const tokens: string[] = source.match(tokenPattern) ?? [];
  for (const [index, text] of tokens.entries()) {
    let hint = text.startsWith('[') ? bracketHint(text) : escapeHint(text, program);
    if (dialect !== 'basic') hint ??= groupHint(text, program) ?? operatorHint(text, tokens[index - 1] ?? '', dialect);
    if (hint) return `In ${program}, ${hint}.`;
  }
  return undefined;
}

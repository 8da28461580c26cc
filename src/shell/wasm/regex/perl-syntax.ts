// Finds Perl's syntax in the POSIX regular expressions of one command. The GNU programs give most of it another
// meaning, without an error.

import { inlineFlags, unicodeClass, withoutInlineFlags, withoutUnicodeClasses } from './translate.ts';

/** `emacs` is the default of find. */
export type Dialect = 'basic' | 'extended' | 'emacs';

/** The source of a pattern that matches a bracket expression. */
export const bracket = String.raw`\[\^?\]?(?:\[:\w+:\]|(?!\[:\w+:\])[^\]\n])*\]`;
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
  if (/^(grep|find)$/.test(program) && /^\\[tfrvx]/.test(text))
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

function operatorHint(text: string, previous: string, dialect: Dialect): string | undefined {
  if (text === '?' && /^([*+?]|\{.+)$/.test(previous))
    return `${previous}? is greedy. To stop at the first x, use [^x]*`;
  if (/^\(\?<?[=!]/.test(text)) return `${text}...) is not a lookaround. Only grep -P has those`;
  const isExtendedSyntax = /^(\||\{.+|\[.*\[:.*)$/.test(text);
  const repeatsGroup = previous === ')' && /^[*+?]$/.test(text);
  if (dialect === 'emacs' && (isExtendedSyntax || repeatsGroup))
    return '( | ), {N} and [:class:] are ordinary characters. Put -regextype posix-extended before -regex';
  return undefined;
}

function flagAdvice(flags: string, program: string): string {
  if (flags.includes('m')) return `The flag m is ignored here${program === 'sed' ? '. Use the modifier M' : ''}`;
  if (!flags.includes('i')) return 'A dot always matches a newline';
  return `To ignore case, use ${ignoreCaseOptions[program]}`;
}

export class PerlSyntax {
  /** Lines for stderr. */
  readonly messages = new Set<string>();
  readonly #program: string;
  /** The new number of each group of the last pattern. */
  #groups = [0];

  constructor(program: string) {
    this.#program = program;
  }

  #warn(syntax: string, advice: string): void {
    this.messages.add(`warning: on Linux, ${this.#program} does not support ${syntax}. ${advice}.`);
  }

  #translate(token: string, dialect: Dialect): string {
    if (token.startsWith('(') && inlineFlags.test(token))
      this.#warn(token.replace(':', ':...)'), flagAdvice(token, this.#program));
    // find's default dialect has no [:class:].
    const translated = dialect === 'extended' ? withoutUnicodeClasses(token) : token;
    if (translated !== token) this.#warn(token, 'It is approximated here. Use a class such as [[:alpha:]]');
    return translated;
  }

  /** Collects hints, and translates Perl's groups, inline flags and Unicode classes. */
  pattern(source: string, dialect: Dialect): string {
    // In sed, an empty pattern repeats the last one.
    if (source === '') return source;
    const isPerlGroup = (text: string) => dialect !== 'basic' && /^\(\?(:|.+>)$/.test(text);
    let tokens: string[] = source.match(tokenPattern) ?? [];
    const perlGroup = tokens.find(isPerlGroup);
    if (perlGroup) this.#warn(`${perlGroup}...)`, 'Use an ordinary group, which is numbered');
    if (dialect !== 'basic') tokens = withoutInlineFlags(tokens.map((text) => this.#translate(text, dialect)));
    this.#groups = [0];
    if (tokens.some(isPerlGroup)) {
      for (const [index, text] of tokens.filter((each) => each.startsWith('(')).entries())
        if (text !== '(?:') this.#groups.push(index + 1);
      tokens = tokens.map((text) => {
        if (isPerlGroup(text)) return '(';
        return text.startsWith('\\') ? this.references(text) : text;
      });
      if (dialect === 'emacs') tokens = tokens.map(toggleBackslash);
    }
    for (const [index, text] of tokens.entries()) {
      let hint = text.startsWith('[') ? bracketHint(text) : escapeHint(text, this.#program);
      if (dialect !== 'basic') hint ??= operatorHint(text, tokens[index - 1] ?? '', dialect);
      if (hint) this.messages.add(`hint: in ${this.#program}, ${hint}.`);
    }
    return tokens.join('');
  }

  /** Renumbers the backreferences to the last pattern. `escapes` matches a backslash and the character after it. */
  references(text: string, escapes = /(\\)(.)/gs): string {
    return text.replace(escapes, (all, backslash: string, character: string) => {
      const group = this.#groups[Number.parseInt(character, 10)];
      if (group && group > 9) throw new Error(`invalid reference ${all}: counting (?:...), it is group ${group}`);
      return group ? backslash + group : all;
    });
  }
}

/** In the emacs dialect, ( | ) are operators with a backslash and ordinary characters without one. */
function toggleBackslash(token: string): string {
  if (/^\\[(|)]/.test(token)) return token.slice(1);
  return /^[(|)]/.test(token) ? `\\${token}` : token;
}

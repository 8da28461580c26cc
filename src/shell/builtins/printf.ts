// The `printf` and `echo` builtins.

import { bytesOfBinary } from '../../base/lib/encoding/bytes.ts';
import { capture, err, out, type ShellCommand } from '../command.ts';
import { errorSource } from '../interpreter/call-stack.ts';
import { checkLength } from '../interpreter/limits.ts';
import { backslashQuoted } from '../interpreter/quoting.ts';
import { encodeValue, wellFormed } from '../interpreter/raw-bytes.ts';
import { checkName, report } from './arguments.ts';
import { decodeEscapes, fromBinary, toBinary } from './escapes.ts';

export const echo: ShellCommand = async (args, run) => {
  let flags = run.state.options.xpg_echo ? 'e' : '';
  while (/^-[neE]+$/.test(args[0] ?? '')) flags += args.shift();
  const text = args.join(' ') + (flags.includes('n') ? '' : '\n');
  const decodesEscapes = flags.lastIndexOf('e') > flags.lastIndexOf('E');
  if (decodesEscapes) out(run, bytesOfBinary(decodeEscapes(text, 'echo').binary));
  else if (text === wellFormed(text)) out(run, text);
  else out(run, encodeValue(text));
  return 0;
};

/** Matches literal text, or a directive. `kind` is its conversion character, and `date` the format in %(...)T. */
const directives =
  /[^%]+|%(?<flags>[-+ 0#']*)(?<width>\*|\d*)(?:\.(?<precision>\*|\d*))?[hlLjzt]*(?:\((?<date>[^)]*)\))?(?<kind>.?)/gs;
const integerPrefix = /^\s*[-+]?(0x[\da-f]+|0[0-7]*|\d{1,30})/i;
const floatPrefix = /^\s*[-+]?(\d+\.?\d*|\.\d+)(e[-+]?\d+)?/i;

export const printf: ShellCommand = async (args, run) => {
  let variable: string | undefined;
  if (args[0] === '-v') {
    variable = args[1];
    args.splice(0, 2);
  }
  if (variable !== undefined) checkName(variable);
  const [format, ...values] = args.slice(args[0] === '--' ? 1 : 0);
  const option = /^-./s.exec(args[0] === '--' ? '' : (format ?? ''))?.[0];
  if (option) err(run, `${errorSource(run.state)}: printf: ${option}: invalid option\n`);
  if (option || format === undefined) {
    err(run, 'printf: usage: printf [-v var] format [arguments]\n');
    if (option) run.io.hint?.('For a format that starts with "-", use printf -- FORMAT.');
    return 2;
  }
  let code = 0;
  let used = 0;
  let stopped = false;
  const next = () => values[used++] ?? '';

  function nextNumber(prefix: RegExp): string {
    const text = next();
    if (/^['"]/.test(text)) return String(text.codePointAt(1) ?? 0);
    const valid = prefix.exec(text)?.[0] ?? '';
    if (valid !== text) {
      const expected = /^0\d/.test(text) ? 'octal number' : 'number';
      code = report(run, `printf: ${text}: invalid ${expected}`);
    }
    return valid.trim();
  }

  function convert(directive: RegExpMatchArray): string | Promise<string> {
    const [all] = directive;
    const { flags, width: widthText, precision: precisionText, date, kind = '' } = directive.groups ?? {};
    if (flags === undefined) return decodeEscapes(all, 'format').binary;
    if (kind === '%') return '%';

    const width = Number(widthText === '*' ? nextNumber(integerPrefix) : widthText);
    const given = Number(precisionText === '*' ? nextNumber(integerPrefix) : precisionText);
    const precision = given >= 0 ? given : undefined;
    checkLength(Math.max(Math.abs(width), precision ?? 0), 'output');
    const isLeft = width < 0 || flags.includes('-');
    const pad = (text: string) => (isLeft ? text.padEnd(Math.abs(width)) : text.padStart(width));

    if (/[diouxXeEfFgG]/.test(kind)) {
      const isFloat = /[efg]/i.test(kind);
      const text = isFloat
        ? formatFloat(Number(nextNumber(floatPrefix)), kind.toLowerCase(), precision)
        : formatInteger(nextNumber(integerPrefix), kind.toLowerCase(), flags.includes('#'), precision);
      const { sign = positiveSign(kind, flags), rest = '' } = /^(?<sign>-|0x)?(?<rest>.*)/.exec(text)?.groups ?? {};
      const hasZeros = flags.includes('0') && !isLeft && (isFloat || precision === undefined);
      const padded = pad(sign + rest.padStart(hasZeros ? width - sign.length : 0, '0'));
      return /[A-Z]/.test(kind) ? padded.toUpperCase() : padded;
    }
    if (kind === 's' || kind === 'c') return pad(toBinary(next()).slice(0, kind === 'c' ? 1 : precision));
    if (kind === 'q') return pad(toBinary(backslashQuoted(next())));
    if (kind === 'b') {
      const { binary, stop } = decodeEscapes(next(), 'argument');
      stopped = stop;
      return pad(binary.slice(0, precision));
    }
    if (kind === 'T' && date !== undefined) {
      // As in bash, -1 or a missing argument means the current time.
      const seconds = Number(nextNumber(integerPrefix) || -1);
      const words = ['date', '-d', seconds === -1 ? 'now' : `@${seconds}`, `+${date || '%T'}`];
      return capture(words, { ...run, lookup: 'command' }).then((text = '') => pad(toBinary(text.slice(0, -1))));
    }

    const problem = kind ? 'invalid' : 'missing';
    code = report(run, `printf: \`${kind || all}': ${problem} format character`);
    stopped = true;
    return '';
  }

  let output = '';
  do {
    for (const directive of format.matchAll(directives)) {
      output += await convert(directive);
      checkLength(output.length, 'output');
      if (stopped) break;
    }
  } while (!stopped && used > 0 && used < values.length);
  if (variable) run.state.set(variable, fromBinary(output));
  else out(run, bytesOfBinary(output));
  return code;
};

function positiveSign(kind: string, flags: string): string {
  const isUnsigned = /[ouxX]/.test(kind);
  if (isUnsigned) return '';
  if (flags.includes('+')) return '+';
  return flags.includes(' ') ? ' ' : '';
}

const bases: Record<string, { radix: number; prefix: string }> = {
  x: { radix: 16, prefix: '0x' },
  o: { radix: 8, prefix: '0' },
};

function formatInteger(text: string, kind: string, showsBase: boolean, precision = 1): string {
  // A leading zero means octal.
  const magnitude = BigInt(text.replace(/^[-+]/, '').replace(/^0(?=\d)/, '0o'));
  const signed = text.startsWith('-') ? -magnitude : magnitude;
  const value = 'di'.includes(kind) ? signed : BigInt.asUintN(64, signed);

  const { radix, prefix } = bases[kind] ?? { radix: 10, prefix: '' };
  const digitsOf = (number: bigint) => number.toString(radix).padStart(precision, '0');
  if (value < 0n) return `-${digitsOf(-value)}`;
  return showsBase && value !== 0n ? prefix + digitsOf(value) : digitsOf(value);
}

function formatFloat(value: number, kind: string, precision = 6): string {
  if (kind === 'e') return value.toExponential(precision).replace(/(?<=e[-+])\d$/, '0$&');
  if (kind === 'f') {
    // C rounds an exact tie to even, and toFixed away from zero.
    const isTie = Math.abs((value * 2 ** (precision + 1)) % 2) === 1;
    if (!isTie) return value.toFixed(precision);
    const truncatedToEven = /^(.*[02468])\.?5$/.exec(value.toFixed(precision + 1))?.[1];
    return truncatedToEven ?? value.toFixed(precision);
  }

  // %g chooses the notation by the exponent, and drops trailing zeros.
  const decimals = Math.max(precision, 1) - 1;
  const exponent = Number(value.toExponential(decimals).split('e')[1]);
  const text =
    exponent < -4 || exponent > decimals
      ? formatFloat(value, 'e', decimals)
      : formatFloat(value, 'f', decimals - exponent);
  return text.includes('.') ? text.replace(/\.?0*(?=e|$)/, '') : text;
}

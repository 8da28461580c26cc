// The `printf` and `echo` builtins.

import { bytesOfBinary } from '../../lib/encoding/bytes.ts';
import { capture, err, out, type ShellCommand } from '../command.ts';
import { checkLength } from '../interpreter/limits.ts';
import { backslashQuoted } from '../interpreter/quoting.ts';
import { encodeValue, wellFormed } from '../interpreter/raw-bytes.ts';
import { checkName, report } from './arguments.ts';
import { decodeEscapes, fromBinary, toBinary } from './escapes.ts';

export const echo: ShellCommand = async (args, run) => {
  let flags = run.state.options.xpg_echo ? 'e' : '';
  while (/^-[neE]+$/.test(args[0] ?? '')) flags += args.shift();
  const text = args.join(' ') + (flags.includes('n') ? '' : '\n');
  out(
    run,
    flags.lastIndexOf('e') > flags.lastIndexOf('E')
      ? bytesOfBinary(decodeEscapes(text, 'echo').binary)
      : text === wellFormed(text)
        ? text
        : encodeValue(text),
  );
  return 0;
};

const directives = /[^%]+|%([-+ 0#']*)(\*|\d*)(?:\.(\*|\d*))?[hlLjzt]*(?:\(([^)]*)\))?(.?)/gs;
const integerPrefix = /^\s*[-+]?(0x[\da-f]+|0[0-7]*|\d{1,30})/i;
const floatPrefix = /^\s*[-+]?(\d+\.?\d*|\.\d+)(e[-+]?\d+)?/i;

export const printf: ShellCommand = async (args, run) => {
  const variable = args[0] === '-v' ? args.splice(0, 2)[1] : undefined;
  if (variable !== undefined) checkName(variable);
  const [format, ...values] = args.slice(args[0] === '--' ? 1 : 0);
  if (format === undefined) {
    err(run, 'printf: usage: printf [-v var] format [arguments]\n');
    return 2;
  }
  if (args[0] !== '--' && /^-./s.test(format))
    err(run, 'warning: bash takes a format that starts with "-" for an option. Use printf -- FORMAT.\n');
  let code = 0;
  let used = 0;
  let stopped = false;
  const next = () => values[used++] ?? '';

  function numeric(prefix: RegExp): string {
    const text = next();
    if (/^['"]/.test(text)) return String(text.codePointAt(1) ?? 0);
    const valid = prefix.exec(text)?.[0] ?? '';
    if (valid !== text) code = report(run, `printf: ${text}: invalid ${/^0\d/.test(text) ? 'octal ' : ''}number`);
    return valid.trim();
  }

  function convert([all, flags, wide, digits, date, kind = '']: RegExpMatchArray): string | Promise<string> {
    if (flags === undefined) return decodeEscapes(all, 'format').binary;
    if (kind === '%') return '%';
    const width = Number(wide === '*' ? numeric(integerPrefix) : wide);
    const given = Number(digits === '*' ? numeric(integerPrefix) : digits);
    const precision = given >= 0 ? given : undefined;
    checkLength(Math.max(Math.abs(width), precision ?? 0), 'output');
    const isLeft = width < 0 || flags.includes('-');
    const pad = (text: string) => (isLeft ? text.padEnd(Math.abs(width)) : text.padStart(width));
    if (/[diouxXeEfFgG]/.test(kind)) {
      const isFloat = /[efg]/i.test(kind);
      const text = isFloat
        ? formatFloat(Number(numeric(floatPrefix)), kind.toLowerCase(), precision)
        : formatInteger(numeric(integerPrefix), kind.toLowerCase(), flags.includes('#'), precision);
      const plus = /[ouxX]/.test(kind) ? '' : (['+', ' '].find((each) => flags.includes(each)) ?? '');
      const [, sign = plus, rest = ''] = /^(-|0x)?(.*)/.exec(text) ?? [];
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
      const seconds = Number(numeric(integerPrefix) || -1);
      const words = ['date', '-d', seconds === -1 ? 'now' : `@${seconds}`, `+${date || '%T'}`];
      return capture(words, { ...run, lookup: 'command' }).then((text = '') => pad(toBinary(text.slice(0, -1))));
    }
    code = report(run, `printf: \`${kind || all}': ${kind ? 'invalid' : 'missing'} format character`);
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

function formatInteger(text: string, kind: string, showsBase: boolean, precision = 1): string {
  const signed = BigInt(text.replace(/^[-+]/, '').replace(/^0(?=\d)/, '0o')) * (text.startsWith('-') ? -1n : 1n);
  const value = 'di'.includes(kind) ? signed : BigInt.asUintN(64, signed);
  const prefix = value < 0n ? '-' : (showsBase && value && { x: '0x', o: '0' }[kind]) || '';
  return prefix + (value < 0n ? -value : value).toString({ x: 16, o: 8 }[kind]).padStart(precision, '0');
}

function formatFloat(value: number, kind: string, precision = 6): string {
  if (kind === 'e') return value.toExponential(precision).replace(/(?<=e[-+])\d$/, '0$&');
  if (kind === 'f') {
    // C rounds an exact tie to even, and toFixed away from zero.
    const isTie = Math.abs((value * 2 ** (precision + 1)) % 2) === 1;
    return (isTie && /^(.*[02468])\.?5$/.exec(value.toFixed(precision + 1))?.[1]) || value.toFixed(precision);
  }
  const decimals = Math.max(precision, 1) - 1;
  const exponent = Number(value.toExponential(decimals).split('e')[1]);
  const text =
    exponent < -4 || exponent > decimals
      ? formatFloat(value, 'e', decimals)
      : formatFloat(value, 'f', decimals - exponent);
  return text.includes('.') ? text.replace(/\.?0*(?=e|$)/, '') : text;
}

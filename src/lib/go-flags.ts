// Parses a command line like Go's flag package: one or two dashes, and no flags after the first operand.

/** Printed with the usage text. */
export class UsageError extends Error {
  readonly exitCode: number;

  constructor(message: string, exitCode = 1) {
    super(message);
    this.exitCode = exitCode;
  }
}

const parseInteger = (text: string) => (/^[+-]?\d{1,18}$/.test(text) ? Number(text) : undefined);
export const parseNumber = (text: string) => (text.trim() && Number.isFinite(Number(text)) ? Number(text) : undefined);

export function parseGoFlags(args: readonly string[], switches: readonly string[], valued: readonly string[]) {
  const rest = [...args];
  const flags = new Map<string, string[]>();
  while (/^-./.test(rest[0] ?? '')) {
    const arg = rest.shift()!;
    if (arg === '--') break;
    const [, name, inline] = /^--?([^-=][^=]*)(?:=(.*))?$/s.exec(arg) ?? [];
    if (!name) throw new UsageError(`bad flag syntax: ${arg}`, 2);
    if (name === 'help') throw new UsageError('', 0);
    const isSwitch = switches.includes(name);
    if (!isSwitch && !valued.includes(name)) throw new UsageError(`flag provided but not defined: -${name}`, 2);
    const value = inline ?? (isSwitch ? 'true' : rest.shift());
    if (value === undefined) throw new UsageError(`flag needs an argument: -${name}`, 2);
    if (isSwitch && !/^([01tf]|true|false)$/i.test(value))
      throw new UsageError(`invalid boolean value ${JSON.stringify(value)} for -${name}: parse error`, 2);
    flags.set(name, [...(flags.get(name) ?? []), value]);
  }
  const text = (name: string) => flags.get(name)?.at(-1);
  return {
    rest,
    text,
    all: (name: string) => flags.get(name) ?? [],
    isOn: (name: string) => /^[1t]/i.test(text(name) ?? ''),
    number(name: string, fallback: string, parse = parseInteger): number {
      const value = parse(text(name) ?? fallback);
      if (value !== undefined) return value;
      throw new UsageError(`invalid value ${JSON.stringify(text(name))} for flag -${name}: parse error`, 2);
    },
  };
}

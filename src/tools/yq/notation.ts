// Carries the notation of scalars through jq. It is part of their meaning: Kubernetes reads YAML 1.1, in which 0644 is
// octal and an unquoted yes is a boolean.

import { type Document, Scalar, visit } from 'yaml';
import { unsupported } from './prelude.ts';

/** A number that JavaScript would print differently, such as 0644, 1.10 or an integer with 20 digits. */
export class Numeral {
  readonly text: string;
  /** Its form in jq, which preserves the digits of a literal until it calculates with it. */
  readonly literal: string;
  constructor(text: string, literal: string) {
    this.text = text;
    this.literal = literal;
  }

  /** Its form in JSON output. */
  get json(): string {
    return /^-?\d+$/.test(this.literal) ? this.literal : JSON.stringify(Number(this.literal));
  }

  toString(): string {
    return this.text;
  }
}

export const numeralTags = ['int', 'float'].map((type) => ({
  tag: `tag:yaml.org,2002:${type}`,
  default: true,
  identify: (value: unknown) => value instanceof Numeral,
  resolve: (text: string) => text,
  stringify: ({ value }: Scalar) => String(value),
}));

/** A boolean, a binary number, or a number with underscores. */
const yaml11Scalar = /^(y|n|yes|no|on|off|[-+]?(0b[01_]+|\d+_[\d_.]*))$/i;

/** A string in YAML 1.2 that has another type in YAML 1.1 unless it is quoted. */
export const dependsOnQuotes = (value: unknown): value is string =>
  typeof value === 'string' && yaml11Scalar.test(value);

/** A decimal number, unless it is below 1e-6, which jq prints with an exponent. */
const preservedByJq = /^-?(0(?!\.0{6})|[1-9]\d*)(\.\d+)?$/;
const numberParts = /^(?<whole>-?\d+)(?<fraction>\.\d+)?(?<exponent>E.*)?$/;
const minTrailingZeros = 12;

/** The notations in the inputs and the expression of one command. */
export class Notations {
  /** By literal, the numbers that JSON cannot spell. */
  readonly numbers: Record<string, string> = {};
  /** Some null is not written as "null". yq uses the spelling wherever it needs text. */
  spellsNull = false;
  private readonly plain = new Set<string>();
  private readonly quoted = new Set<string>();

  /** Trailing zeros identify the notation without changing the value: 0644 becomes 644.000000000000. */
  encode(text: string, value = Number(text)): string {
    if (preservedByJq.test(text)) return text;
    const canonical = String(value).replace('Infinity', '1e+999').toUpperCase();
    const { whole, fraction = '.', exponent = '' } = numberParts.exec(canonical)?.groups ?? {};
    if (!whole) return 'null';
    for (let zeros = minTrailingZeros; ; zeros++) {
      const literal = value === 0 ? `0E-${zeros}` : whole + fraction + '0'.repeat(zeros) + exponent;
      this.numbers[literal] ??= text;
      if (this.numbers[literal] === text) return literal;
    }
  }

  decode(literal: string): number | Numeral {
    return String(Number(literal)) === literal
      ? Number(literal)
      : new Numeral(this.numbers[literal] ?? literal, literal);
  }

  /** Records the notations of a document, and replaces its numbers with Numerals where needed. */
  collect(document: Document): void {
    visit(document, {
      Scalar: (position, scalar) => {
        const { value, source, type, tag } = scalar;
        if (typeof value === 'number' && source && source !== String(value)) {
          Object.assign(scalar, { value: new Numeral(source, this.encode(source, value)), format: undefined });
        }
        if (value === null && source !== 'null' && scalar !== document.contents) this.spellsNull = true;
        if (position !== 'key' && dependsOnQuotes(value)) {
          if (type === Scalar.PLAIN && !tag) this.plain.add(value);
          else this.quoted.add(value);
        }
      },
    });
  }

  /** Whether a new or copied value is quoted. jq does not track quotes, so equal strings in the inputs decide. */
  needsQuotes(value: unknown): boolean {
    if (!dependsOnQuotes(value)) return false;
    if (this.plain.has(value) && this.quoted.has(value)) {
      throw new Error(
        `the input has both ${value} and "${value}", which differ for Kubernetes, and copying either ${unsupported}. Write the unquoted one as true, false or a decimal number`,
      );
    }
    return !this.plain.has(value);
  }
}

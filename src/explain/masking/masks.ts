// The one masker, for diagnoses, hints and reports.
//
// A known value is masked wherever it occurs, and in its encodings. A short value or a plain word is masked only in a
// report, as a whole word. A name in the cluster or a common word is masked only where it is used as a credential, because
// other masks would garble the text, and their positions would reveal it.

import { bytesOfBase64 } from '../../base/lib/encoding/base64.ts';
import { attempt } from '../../base/lib/errors.ts';
import { getOrInsert } from '../../base/lib/maps.ts';
import { pluralize } from '../../base/lib/pluralize.ts';
import type { Secret } from '../../kubernetes/api/generated/types.ts';
import {
  isCredential,
  isDistinctive,
  isExample,
  minPrefixLength,
  occurrences,
  passwordIn,
  replaceSpans,
  type Setting,
  type Span,
} from './credentials.ts';
import { base64Fragments, base64Of, decodedText, escapedForms, urlEncodings } from './encodings.ts';
import { secretsBySyntax } from './secret-syntax.ts';
import { mapStrings } from './structure.ts';

interface Needle {
  form: string;
  value: string;
  /** 'base64': it is part of a longer encoded text. */
  match: 'anywhere' | 'word' | 'base64';
  note?: string;
}

const commonWords = new Set(
  `admin app auth bytes client cluster config connection data database debug default dev error example failed false host
  http https info key local localhost login name none null pass password port prod production redacted require root secret
  server service test token true user username value 0.0.0.0 127.0.0.1`.split(/\s+/),
);
const minWordLength = 4;
const portOrCount = /^\d{1,5}$/;
const minFragmentLength = 8;
/** Enough for a password in a URL in a line of a file. */
const maxPartDepth = 3;
const wordCharacter = /[\p{L}\p{N}]/u;
const base64Digit = /[A-Za-z\d+/]/;
const pemBoundary = /^-----.*-----$/;
const authorizationScheme = /^(?:basic|bearer|token) +/i;
/** White space and quotes around a value may be the mistake, so they stay. */
const surroundings = /^(?<before>\s*(?<quote>["']?))(?<core>.*\S)\k<quote>\s*$/s;

/** Longer values are tokens and keys, which their syntax reveals wherever they occur. */
const maxSearchedLength = 300;
const isWorthSearching = (value: string) => isDistinctive(value) && value.length <= maxSearchedLength;

const coreOf = (value: string) => (value.trim() === '' ? '' : (surroundings.exec(value)?.groups?.core ?? ''));

function wordOccurrences(text: string, form: string, value = form): Span[] {
  const isBoundary = (index: number) => !wordCharacter.test(text[index] ?? '');
  return occurrences(text, form, value).filter(({ start, end }) => isBoundary(start - 1) && isBoundary(end));
}

/** The digits next to a fragment encode some bits of the value too. */
function wholeBase64(text: string, span: Span): Span {
  let { start, end } = span;
  while (base64Digit.test(text[start - 1] ?? '')) start--;
  while (base64Digit.test(text[end] ?? '')) end++;
  while (text[end] === '=') end++;
  return { ...span, start, end };
}

function spansOf(text: string, needle: Needle): Span[] {
  const { form, value, match, note } = needle;
  const spans = match === 'word' ? wordOccurrences(text, form, value) : occurrences(text, form, value);
  return spans.map((span) => ({ ...(match === 'base64' ? wholeBase64(text, span) : span), note }));
}

/** The credentials that the structure or syntax of data shows, so that they can be masked elsewhere too. */
export function credentialsIn(data: unknown): Setting[] {
  const values: string[] = [];
  mapStrings(data, (text, start) => {
    if (start !== undefined) values.push(text.slice(start));
    else
      values.push(
        ...secretsBySyntax(text)
          .map(({ value }) => value)
          .filter(isWorthSearching),
      );
    return text;
  });
  return values.map((value) => ({ name: 'PASSWORD', value, isSecret: true }));
}

export class Masks {
  readonly #names: readonly string[];
  readonly #isShared: boolean;
  readonly #values = new Set<string>();
  /** By the start of their form, and then by their form. */
  readonly #needles = new Map<string, Map<string, Needle>>();
  readonly #numbers = new Map<string, number>();

  /**
   * @param names the names of objects, images, keys and variables
   * @param isShared it is for a report, whose masks are numbered, so that equal values can be recognized but not guessed
   */
  constructor(names: Iterable<string>, { isShared = true } = {}) {
    this.#names = [...new Set(names)];
    this.#isShared = isShared;
  }

  addSecret({ data = {} }: Secret): void {
    for (const encoded of Object.values(data)) {
      const value = new TextDecoder().decode(attempt(() => bytesOfBase64(encoded)));
      this.#add(value);
      // Binary data does not survive decoding as text.
      if (encoded.length >= minFragmentLength) {
        this.#addNeedle({ form: encoded, value: coreOf(value), match: 'base64', note: 'base64' });
      }
    }
  }

  addSettings(settings: readonly Setting[]): void {
    for (const setting of settings) {
      const secrets = setting.isSecret || isCredential(setting) ? [setting] : credentialsIn(setting.value);
      for (const { value } of secrets) this.#add(value);
    }
  }

  /** A copy of a text or of plain data, without secrets. */
  apply<T>(data: T): T {
    return mapStrings(data, (text, start, parentKey) => this.#maskText(text, start, parentKey === 'fix'));
  }

  /** What a report says about a value of a Secret, given in base64. */
  describe(encoded: string): string {
    const bytes = attempt(() => bytesOfBase64(encoded)) ?? new Uint8Array();
    const value = new TextDecoder().decode(bytes);
    const core = coreOf(value);
    const decoded = decodedText(core);
    const notes = [
      pluralize(bytes.length, 'byte'),
      value.endsWith('\n') && 'ends with a newline',
      /^\s|[ \t\r]\n?$/.test(value) && 'has white space around it',
      core !== value.trim() && 'includes quotes',
      decoded && `is the base64 of ${this.#mask(coreOf(decoded))}`,
    ];
    return `${this.#mask(core)} (${notes.filter(Boolean).join('; ')})`;
  }

  #mask(value: string, note?: string): string {
    if (!this.#isShared) return '[redacted]';
    const number = getOrInsert(this.#numbers, value, () => this.#numbers.size + 1);
    return note ? `[redacted ${number}, ${note}]` : `[redacted ${number}]`;
  }

  #maskText(text: string, credentialStart: number | undefined, isAdvice: boolean): string {
    const spans: Span[] = [];
    if (credentialStart !== undefined) {
      const value = coreOf(text.slice(credentialStart));
      const start = text.indexOf(value, credentialStart);
      if (value) spans.push({ start, end: start + value.length, value });
    }
    // Of spans with the same extent, the first decides the mask.
    const bySyntax = secretsBySyntax(text).filter(({ value }) => !(isAdvice && isExample(value)));
    const known = this.#candidatesFor(text).flatMap((needle) => this.#outsideNames(text, needle));
    const hasNote = ({ note }: Span) => note !== undefined;
    const all = [...bySyntax.filter(hasNote), ...known, ...spans, ...bySyntax];
    return replaceSpans(text, all, ({ value, note }) => this.#mask(value, note));
  }

  #namesWith(value: string): string[] {
    const isWhole = ({ start, end }: Span) => end - start === value.length;
    return this.#names.filter((name) => wordOccurrences(name, value).some(isWhole));
  }

  #outsideNames(text: string, needle: Needle): Span[] {
    const spans = spansOf(text, needle);
    if (spans.length === 0) return spans;
    const names = this.#namesWith(needle.value).flatMap((name) => occurrences(text, name));
    return spans.filter((span) => !names.some(({ start, end }) => start <= span.start && span.end <= end));
  }

  #isPublic(value: string): boolean {
    if (isExample(value)) return true;
    if (!this.#isShared) return !isDistinctive(value);
    if (value.length < minWordLength || portOrCount.test(value) || commonWords.has(value.toLowerCase())) return true;
    return !isDistinctive(value) && this.#namesWith(value).length > 0;
  }

  #addNeedle(needle: Needle): void {
    const group = getOrInsert(this.#needles, needle.form.slice(0, minPrefixLength), () => new Map<string, Needle>());
    getOrInsert(group, needle.form, () => needle);
  }

  #candidatesFor(text: string): Needle[] {
    const groups = new Set<Map<string, Needle>>();
    for (let i = 0; i < text.length; i++) {
      const group = this.#needles.get(text.slice(i, i + minPrefixLength));
      if (group) groups.add(group);
    }
    return [...groups].flatMap((group) => [...group.values()]);
  }

  #add(text: string, depth = 0): void {
    const value = coreOf(text);
    if (!value || this.#values.has(value)) return;
    this.#values.add(value);

    const match = isDistinctive(value) ? 'anywhere' : 'word';
    if (!this.#isPublic(value)) {
      for (const form of [value, ...escapedForms(value)]) this.#addNeedle({ form, value, match });
      for (const form of urlEncodings(value)) this.#addNeedle({ form, value, match, note: 'URL-encoded' });
    }
    const note = 'base64';
    for (const form of base64Fragments(value)) {
      if (form.length >= minFragmentLength) this.#addNeedle({ form, value, match: 'base64', note });
    }
    for (const form of [base64Of(value), base64Of(`${value}\n`)]) this.#addNeedle({ form, value, match: 'word', note });

    // A program may use or log only a part of a value.
    if (depth === maxPartDepth) return;
    const lines = value.includes('\n') ? value.split('\n').filter((line) => !pemBoundary.test(line.trim())) : [];
    const embedded = secretsBySyntax(value).map((span) => span.value);
    const parts = [
      ...lines,
      ...embedded,
      passwordIn(value),
      value.replace(authorizationScheme, ''),
      decodedText(value) ?? '',
    ];
    for (const part of parts) this.#add(part, depth + 1);
  }
}

// The forms that a secret takes in logs, URLs and configuration files.

import { base64OfBytes, bytesOfBase64 } from '../../base/lib/encoding/base64.ts';
import { attempt } from '../../base/lib/errors.ts';

const hex = (character: string, digits: number) => character.charCodeAt(0).toString(16).padStart(digits, '0');

export function urlEncodings(value: string): string[] {
  const component = attempt(() => encodeURIComponent(value));
  if (component === undefined) return [];
  const strict = component.replace(/[!'()*]/g, (character) => `%${hex(character, 2).toUpperCase()}`);
  const inForm = new URLSearchParams({ '': value }).toString().slice(1);
  const forms = [
    component,
    strict,
    strict.replaceAll('%2F', '/'),
    strict.replaceAll('%20', '+'),
    inForm,
    encodeURI(value),
  ];
  return [...forms, ...forms.map((form) => form.replace(/%../g, (byte) => byte.toLowerCase()))];
}

/** As JavaScript, Python, Go and PHP write JSON, as JSON inside JSON, and in single quotes. */
export function escapedForms(value: string): string[] {
  const inJson = (text: string) => JSON.stringify(text).slice(1, -1);
  const json = inJson(value);
  const withEscapes = (pattern: RegExp) => json.replace(pattern, (character) => `\\u${hex(character, 4)}`);
  const quoted = [String.raw`'\''`, String.raw`\'`, "''"].map((quote) => value.replaceAll("'", quote));
  return [json, inJson(json), withEscapes(/[^ -~]/g), withEscapes(/[<>&]/g), json.replaceAll('/', '\\/'), ...quoted];
}

export const base64Of = (text: string): string => base64OfBytes(new TextEncoder().encode(text));

/** What the base64 of any text that contains the value has: one string for each of three alignments and two alphabets. */
export function base64Fragments(value: string): string[] {
  const { length } = new TextEncoder().encode(value);
  const bitsPerByte = 8;
  const bitsPerDigit = 6;
  return [0, 1, 2].flatMap((offset) => {
    const start = Math.ceil((offset * bitsPerByte) / bitsPerDigit);
    const end = Math.floor(((offset + length) * bitsPerByte) / bitsPerDigit);
    const fragment = base64Of(' '.repeat(offset) + value).slice(start, end);
    return [fragment, fragment.replaceAll('+', '-').replaceAll('/', '_')];
  });
}

const paddedBase64 = /^(?:[A-Za-z\d+/]{4})+(?:[A-Za-z\d+/]{2}==|[A-Za-z\d+/]{3}=)?$/;
const readableText = /^[ -~]{4,}\n?$/;
const maxDecodedLength = 4096;

/** The text that a value is the base64 of, if it seems to be. */
export function decodedText(value: string): string | undefined {
  if (value.length > maxDecodedLength || !paddedBase64.test(value)) return undefined;
  const text = new TextDecoder().decode(bytesOfBase64(value));
  return readableText.test(text) ? text : undefined;
}

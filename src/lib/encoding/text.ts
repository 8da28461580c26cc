// Decodes all input files: UTF-8 and UTF-16 (from PowerShell or Notepad), with or without a byte order mark, and legacy
// code pages.
// Invariant: the result has no byte order mark and uses "\n" line endings.

export interface DecodedText {
  text: string;
  /** 'windows-1252' is a guess for non-Unicode bytes, which callers should mention to the user. */
  encoding: 'utf-8' | 'utf-16le' | 'utf-16be' | 'windows-1252';
  /** The content is not text, as in an image, archive or executable. */
  binary: boolean;
}

const utf16SampleBytes = 2000;
/** Zero bytes as a share of the sample: the least in the high bytes of UTF-16 text, and the most in its low bytes. */
const minHighZeros = 0.3;
const maxLowZeros = 0.02;
const binarySampleLength = 10_000;
/** The control characters other than whitespace and escape. */
const binaryCharacter = /[\x00-\x08\x0e-\x1a\x1c-\x1f]/;

/** Detects UTF-16 without a byte order mark: in Latin text, every other byte is zero. */
function detectUtf16(bytes: Uint8Array): 'utf-16le' | 'utf-16be' | undefined {
  const length = Math.min(bytes.length, utf16SampleBytes);
  if (length < 4 || bytes.length % 2 === 1) return undefined;
  let even = 0;
  let odd = 0;
  for (let i = 0; i < length; i += 2) {
    if (bytes[i] === 0) even++;
    if (bytes[i + 1] === 0) odd++;
  }
  if (odd > length * minHighZeros && even < length * maxLowZeros) return 'utf-16le';
  if (even > length * minHighZeros && odd < length * maxLowZeros) return 'utf-16be';
  return undefined;
}

function encodingOf(bytes: Uint8Array): DecodedText['encoding'] {
  if (bytes[0] === 0xff && bytes[1] === 0xfe) return 'utf-16le';
  if (bytes[0] === 0xfe && bytes[1] === 0xff) return 'utf-16be';
  const detected = detectUtf16(bytes);
  if (detected) return detected;
  try {
    new TextDecoder('utf-8', { fatal: true }).decode(bytes);
    return 'utf-8';
  } catch {
    return 'windows-1252';
  }
}

export function decodeText(bytes: Uint8Array): DecodedText {
  const encoding = encodingOf(bytes);
  const text = plainLines(new TextDecoder(encoding).decode(bytes));
  return { text, encoding, binary: binaryCharacter.test(text.slice(0, binarySampleLength)) };
}

/** Removes the byte order mark and normalizes line endings to "\n". */
export const plainLines = (text: string): string => text.replace(/^\ufeff/, '').replace(/\r\n?/g, '\n');

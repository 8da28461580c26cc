// Converts between key events and the characters that a terminal sends for them.

const sequences: Record<string, string> = {
  ArrowUp: '\x1b[A',
  ArrowDown: '\x1b[B',
  ArrowRight: '\x1b[C',
  ArrowLeft: '\x1b[D',
  Home: '\x1b[H',
  End: '\x1b[F',
  Insert: '\x1b[2~',
  Delete: '\x1b[3~',
  PageUp: '\x1b[5~',
  PageDown: '\x1b[6~',
  Escape: '\x1b',
  Enter: '\r',
  Tab: '\t',
  Backspace: '\x7f',
};

/** An escape sequence such as "\x1b[3~", or one character. */
const firstToken = /^(?:\x1b\[[\d;]*[A-Z~]|.)/su;
/** Ctrl with a letter sends the low five bits of that letter: 1 for "a". */
const controlBits = 0b11111;
const codeBeforeA = 'a'.charCodeAt(0) - 1;

/** The first key in `data`, and how many characters encode it. */
export function decodeKey(data: string): { key: string; ctrlKey?: boolean; length: number } {
  const [token] = firstToken.exec(data)!;
  const { length } = token;
  if (token === '\n') return { key: 'Enter', length };
  const named = Object.keys(sequences).find((key) => sequences[key] === token);
  if (named) return { key: named, length };
  if (token.startsWith('\x1b')) return { key: 'Unidentified', length };
  const code = token.charCodeAt(0);
  const isControlCharacter = code <= controlBits;
  if (isControlCharacter) return { key: String.fromCharCode(codeBeforeA + code), ctrlKey: true, length };
  return { key: token, length };
}

export function encodeKey({ key, ctrlKey }: KeyboardEvent): string {
  if ([...key].length > 1) return sequences[key] ?? '';
  return ctrlKey ? String.fromCharCode(key.charCodeAt(0) & controlBits) : key;
}

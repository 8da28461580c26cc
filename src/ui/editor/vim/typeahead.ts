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

/** The first key in `data`, and how many characters encode it. */
export function decodeKey(data: string): { key: string; ctrlKey?: boolean; length: number } {
  const [token] = /^(?:\x1b\[[\d;]*[A-Z~]|.)/su.exec(data)!;
  const { length } = token;
  const named = Object.keys(sequences).find((key) => sequences[key] === token.replace('\n', '\r'));
  if (named || token.startsWith('\x1b')) return { key: named ?? 'Unidentified', length };
  return token < ' '
    ? { key: String.fromCharCode(token.charCodeAt(0) + 96), ctrlKey: true, length }
    : { key: token, length };
}

export function encodeKey({ key, ctrlKey }: KeyboardEvent): string {
  if ([...key].length > 1) return sequences[key] ?? '';
  return ctrlKey ? String.fromCharCode(key.charCodeAt(0) & 31) : key;
}

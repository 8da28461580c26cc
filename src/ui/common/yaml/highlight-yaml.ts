// Tokenizes the output of the `yaml` package for syntax highlighting.
//
// Invariant: the pieces joined are the text.

export interface Piece {
  kind: 'key' | 'string' | 'number' | 'comment' | 'plain';
  text: string;
}

/** Captures the indentation with any list dashes, and the key. */
const keyed = /^(\s*(?:- )*)((?:"(?:[^"\\]|\\.)*"|'[^']*'|[^\s'"#:][^:#]*?)):(?=\s|$)/;
const blockScalarHeader = /^\s+[|>][+-]?\d?\s*$/;
const nonStringScalar = /^(?:-?\d[\d.eE+-]*|true|false|null|~)\s*$/;
const bracketOrSeparator = /^[[{\]}]|^---/;

export function highlightYaml(text: string): Piece[] {
  const out: Piece[] = [];
  const add = (kind: Piece['kind'], piece: string) => {
    if (!piece) return;
    const last = out[out.length - 1];
    if (last?.kind === kind) last.text += piece;
    else out.push({ kind, text: piece });
  };
  /** Inside a block scalar, the indentation of its key. */
  let blockIndent: number | undefined;
  for (const line of text.split(/(?<=\n)/)) {
    const indent = line.search(/\S/);
    const isBlank = indent < 0;
    if (blockIndent !== undefined && (indent > blockIndent || isBlank)) {
      add('string', line);
      continue;
    }
    blockIndent = undefined;
    const match = keyed.exec(line);
    let rest = line;
    if (match) {
      add('plain', match[1] ?? '');
      add('key', match[2] ?? '');
      add('plain', ':');
      rest = line.slice(match[0].length);
      if (blockScalarHeader.test(rest)) blockIndent = indent;
    } else {
      const dash = /^\s*(?:- )+/.exec(line)?.[0] ?? '';
      add('plain', dash);
      rest = line.slice(dash.length);
    }
    const lead = /^\s*/.exec(rest)?.[0] ?? '';
    add('plain', lead);
    const value = rest.slice(lead.length);
    if (value.startsWith('#')) add('comment', value);
    else if (nonStringScalar.test(value)) add('number', value);
    else if (bracketOrSeparator.test(value)) add('plain', value);
    else add('string', value);
  }
  return out;
}

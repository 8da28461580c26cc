// Word wrapping for terminal output.

/** Breaks text at `width` columns between words, keeping its own line breaks and spacing, and indents every line. */
export function wrap(textToWrap: string, width: number, indent: string): string {
  let out = '';
  let column = 0;
  let word = '';
  let space = '';
  const flush = () => {
    column += space.length + word.length;
    out += space + word;
    space = '';
    word = '';
  };
  for (const char of textToWrap) {
    if (char === '\n') {
      if (word !== '' || column + space.length <= width) flush();
      space = '';
      out += char;
      column = 0;
    } else if (char === ' ' || char === '\t') {
      if (space === '' || word !== '') flush();
      space += char;
    } else {
      word += char;
      if (column + word.length + space.length > width && word.length < width) {
        out += '\n';
        column = 0;
        space = '';
      }
    }
  }
  if (word !== '' || column + space.length <= width) flush();
  return out
    .split('\n')
    .map((line) => indent + line)
    .join('\n');
}

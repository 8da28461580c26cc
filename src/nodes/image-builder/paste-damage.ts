// Recognizes what a word processor, a PDF or a chat adds to a Dockerfile that is copied from it.

const quotedText = /"[^"]*"|'[^']*'/g;

const damage: [pattern: RegExp, advice: string][] = [
  [/^(```|~~~)/, 'this is a Markdown code fence: remove the line'],
  [/[\u00a0\u2000-\u200a\u202f\u205f\u3000]/, 'found a no-break space: replace it with a plain space'],
  [/[\u200b\u2060\ufeff]/, 'found an invisible character: type the line again'],
  [/[\s=[,][“”„‘’]/, 'found a typographic quote: replace it with a plain one'],
  [/\s[–—]-?[a-z]/i, 'found a typographic dash: replace it with "--" or "-"'],
];

/** Advice about each kind of damage in an instruction. Text in plain quotes is left alone. */
export function pasteDamage(text: string): string[] {
  const unquoted = text.replace(quotedText, '""');
  return damage.filter(([pattern]) => pattern.test(unquoted)).map(([, advice]) => advice);
}

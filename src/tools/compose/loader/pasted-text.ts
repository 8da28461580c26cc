// Finds what comes along when a file is copied from a web page, a chat or a slide, and breaks it.

export interface Hint {
  offset: number;
  /** Completes "found ..." or "line 3 has ...". */
  problem: string;
}

type Artefact = [pattern: RegExp, problem: string];

const unicodeSpace = /[\u00a0\u2000-\u200a\u202f\u205f\u3000]/.source;
const falseSpaceProblem = (where: string) => `a no-break space ${where}; replace it with a plain space`;

export const markdownFence = 'a Markdown code fence; delete the lines that start with ```';

const fence: Artefact = [/^```/m, markdownFence];
const falseSpaces: Artefact[] = [
  [new RegExp(`^ *${unicodeSpace}`, 'm'), falseSpaceProblem('in the indentation')],
  [new RegExp(`^ *-${unicodeSpace}`, 'm'), falseSpaceProblem('after "-"')],
  [new RegExp(`^[ -]*\\w[^\\s:]*:${unicodeSpace}`, 'm'), falseSpaceProblem('after ":"')],
];
const leadingTab: Artefact = [/^ *\t/, 'a tab in the indentation; use spaces'];
const typographicQuotes: Artefact = [/(?<=^|[\s[,])[“”„‘’]/, 'typographic quotes; replace them with " or \''];

function findFirst(artefacts: Artefact[], text: string, start = 0): Hint | undefined {
  for (const [pattern, problem] of artefacts) {
    const index = text.search(pattern);
    if (index !== -1) return { offset: start + index, problem };
  }
  return undefined;
}

/** The likely cause of a syntax error, which the parser may notice only several lines away. */
export function findPastingError(text: string, errorOffset: number): Hint | undefined {
  // Elsewhere, a tab may be the content of a block scalar.
  const lineStart = text.lastIndexOf('\n', errorOffset) + 1;
  return findFirst([fence, ...falseSpaces], text) ?? findFirst([leadingTab], text.slice(lineStart), lineStart);
}

/** The likely cause of an invalid value in this range of the text. */
export function findPastedCharacter(text: string, { start, end }: { start: number; end: number }): Hint | undefined {
  return findFirst([...falseSpaces, typographicQuotes], text.slice(start, end), start);
}

// Finds the file that introduces a folder of a course's starter files.

const readmeName = /(^|\/)readme\b[^/]*$/i;
const markdownReadmeName = /(^|\/)readme\.md$/i;
const dotfileName = /(^|\/)\.[^/]*$/;

const depthOf = (name: string) => name.split('/').length;
/** README.md precedes its translations and other formats. */
const rankOf = (name: string) => (markdownReadmeName.test(name) ? 0 : 1);

/** The README that is nearest to the top, or else the first file there. A dotfile is the last choice. */
export function entryFileOf(names: readonly string[]): string | undefined {
  const sorted = names.toSorted((a, b) => depthOf(a) - depthOf(b) || rankOf(a) - rankOf(b));
  return sorted.find((name) => readmeName.test(name)) ?? sorted.find((name) => !dotfileName.test(name)) ?? sorted[0];
}

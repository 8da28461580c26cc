// Finds the file that introduces a folder of a course's starter files.

const readmeName = /(^|\/)readme\b[^/]*$/i;

const depthOf = (name: string) => name.split('/').length;

/** The README that is nearest to the top, or else the first file there. */
export function entryFileOf(names: readonly string[]): string | undefined {
  const byDepth = names.toSorted((a, b) => depthOf(a) - depthOf(b));
  return byDepth.find((name) => readmeName.test(name)) ?? byDepth[0];
}

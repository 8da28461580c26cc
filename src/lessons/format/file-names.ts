// Recognizes the well-known names of a lesson in any case, as the file systems of Windows and macOS do.

const mainFile = /(?<=^|\/)(lesson\.md|index\.json)$/i;
/** The well-known files and subfolders of a lesson's folder. */
const ownName =
  /^(checks\.ts$|(start|solution)\/(steps|reset|leave)\.txt$|(files|start|solution|ways|wrong|assets)\/)/i;
const lower = (name: string) => name.toLowerCase();

export const isMainFile = (path: string): boolean => mainFile.test(path);

/** Maps standard spellings ("Pods/lesson.md") to the paths that have another ("Pods/Lesson.md"). An exact name wins. */
export function aliasesOf(paths: readonly string[]): Map<string, string> {
  const exact = new Set(paths);
  const aliases = new Map<string, string>();
  const add = (alias: string, path: string) => {
    if (!exact.has(alias)) aliases.set(alias, path);
  };
  const has = (path: string) => exact.has(path) || aliases.has(path);
  /** Files that have another purpose, such as "files/Lesson.md". */
  const owned = new Set<string>();
  // The NUL sorts a folder's main file before the files in its subfolders.
  const sortKey = (path: string) => path.replace(mainFile, (name) => `\0${lower(name)}`);
  for (const main of paths.filter(isMainFile).sort((a, b) => (sortKey(a) < sortKey(b) ? -1 : 1))) {
    const root = main.replace(mainFile, '');
    const standard = main.replace(mainFile, lower);
    const parent = root.replace(/[^/]+\/$/, '');
    const isScenarioText = /md$/i.test(main) && [root, parent].some((folder) => has(`${folder}index.json`));
    if (main !== standard && (owned.has(main) || isScenarioText)) continue;
    add(standard, main);
    for (const path of paths) {
      const name = path.startsWith(root) ? path.slice(root.length) : '';
      if (!ownName.test(name)) continue;
      owned.add(path);
      add(root + name.replace(ownName, lower), path);
    }
  }
  return aliases;
}

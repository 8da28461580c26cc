import { ignoreMissing, type ShellFiles } from './shell-files.ts';

/** The files in a directory and its subdirectories. Follows symbolic links, as Helm does. */
export async function filesUnder(
  files: ShellFiles,
  directory: string,
  followedLinks: number[] = [],
): Promise<string[]> {
  const names: string[] = [];
  const entries = await files.readdir(directory, { recursive: true }).catch(ignoreMissing);
  for (const { name, type, ino } of entries ?? []) {
    const path = `${directory}/${name}`;
    const target = type === 'symlink' ? (await files.stat(path))?.type : type;
    if (target === 'file') names.push(name);
    else if (type === 'symlink') {
      if (followedLinks.includes(ino)) throw new Error(`error evaluating symlink ${path}: too many links`);
      for (const inner of await filesUnder(files, path, [...followedLinks, ino])) names.push(`${name}/${inner}`);
    }
  }
  return names;
}

import { ignoreMissing, type ShellFiles } from './shell-files.ts';

/** The files in a directory and its subdirectories. Follows symbolic links, as Helm does. */
export async function filesUnder(files: ShellFiles, directory: string, links: number[] = []): Promise<string[]> {
  const names: string[] = [];
  for (const { name, type, ino } of (await files.readdir(directory, { recursive: true }).catch(ignoreMissing)) ?? []) {
    const path = `${directory}/${name}`;
    const target = type === 'symlink' ? (await files.stat(path))?.type : type;
    if (target === 'file') names.push(name);
    else if (type === 'symlink') {
      if (links.includes(ino)) throw new Error(`error evaluating symlink ${path}: too many links`);
      for (const inner of await filesUnder(files, path, [...links, ino])) names.push(`${name}/${inner}`);
    }
  }
  return names;
}

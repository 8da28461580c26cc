// Replaces fs.cpSync and fs.cp. On Windows, their native code has crashed, or copied nothing, if a path was not ASCII.

import { copyFileSync, lstatSync, mkdirSync, readdirSync, readlinkSync, symlinkSync } from 'node:fs';
import { dirname, join } from 'node:path';

export function copyTree(source, target, filter = () => true) {
  if (!filter(source)) return;
  const stats = lstatSync(source);
  mkdirSync(stats.isDirectory() ? target : dirname(target), { recursive: true });
  if (stats.isSymbolicLink()) symlinkSync(readlinkSync(source), target);
  else if (!stats.isDirectory()) copyFileSync(source, target);
  else for (const name of readdirSync(source)) copyTree(join(source, name), join(target, name), filter);
}

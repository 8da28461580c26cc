// Go's path functions.

import { cleanPath } from '../../base/files/path.ts';

export const baseName = (path: string): string => path.split('/').findLast(Boolean) ?? (path ? '/' : '.');
export const dirName = (path: string): string => cleanPath(path.slice(0, path.lastIndexOf('/') + 1));

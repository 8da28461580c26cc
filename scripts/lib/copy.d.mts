/** Copies a file, a symlink or a directory, except the source paths that `filter` rejects. Creates parent directories. */
export function copyTree(source: string, target: string, filter?: (source: string) => boolean): void;

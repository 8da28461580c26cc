/** Writes the package into `folder`, and resolves with its path. */
export function packBuilt(folder: string): Promise<string>;

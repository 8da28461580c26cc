// vi edits a temporary copy, but a file's type and its place in a chart or kustomization depend on its own name.

/** The name of the file behind each open buffer. */
export const bufferOrigins = new Map<string, string>();

export const originalName = (name: string): string => bufferOrigins.get(name) ?? name;

// The IDs of imported lessons. The base ID, "~FOLDER", is unique within a source: a folder, zip archive or URL. If
// another source's lesson already has it in this browser, the ID is "~FOLDER~TAG".

export const baseId = (id: string): string => id.replace(/(?<=.)~.*/, '');

/** A short FNV-1a hash, because a source can be a private URL. */
export const sourceTag = (source: string): string =>
  ([...source].reduce((hash, each) => Math.imul(hash ^ each.charCodeAt(0), 16777619), 2166136261) >>> 0).toString(36);

export const qualifiedId = (id: string, source: string): string => `${baseId(id)}~${sourceTag(source)}`;

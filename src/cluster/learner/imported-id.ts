// The IDs of imported lessons. The base ID, "~FOLDER", is unique within a source: a folder, zip archive or URL. If
// another source's lesson already has it in this browser, the ID is "~FOLDER~TAG".

import { fnvOffsetBasis, fnvPrime } from '../../base/lib/encoding/fnv.ts';

const tagSuffix = /(?<=.)~.*/;

export const isImportedId = (id: string): boolean => id.startsWith('~');

export const baseId = (id: string): string => id.replace(tagSuffix, '');

/** A short FNV-1a hash, because a source can be a private URL. */
export function sourceTag(source: string): string {
  let hash = fnvOffsetBasis;
  for (const char of source) hash = Math.imul(hash ^ char.charCodeAt(0), fnvPrime);
  return (hash >>> 0).toString(36);
}

export const qualifiedId = (id: string, source: string): string => `${baseId(id)}~${sourceTag(source)}`;

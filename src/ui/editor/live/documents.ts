// The documents of a file that can be applied, and where their lenses go.

import { nonEmptyDocuments } from '../../../tools/manifests/limits.ts';
import type { Manifest, ManifestFile } from '../../../tools/manifests/manifest.ts';
import { isToolConfig } from '../../../tools/manifests/validation/kinds.ts';

export interface Document extends Manifest {
  /** The document's position in its file, starting at 1. */
  number: number;
  /** The separator above it, 0 at the top of the file, or its own first line if it is an item of a List. */
  lensLine: number;
}

const isBlankOrComment = (line: string) => /^\s*(#|$)/.test(line);

export function documentsOf({ text, manifests }: ManifestFile): Document[] {
  const lines = text.split('\n');
  return manifests.flatMap((manifest, index) => {
    if (typeof manifest.object.metadata.name !== 'string' || isToolConfig(manifest.object)) return [];
    let above = manifest.line - 1;
    while (above > 0 && isBlankOrComment(lines[above - 1]!)) above--;
    const lensLine = above === 0 || lines[above - 1]!.startsWith('---') ? above : manifest.line;
    return { ...manifest, number: index + 1, lensLine };
  });
}

/** Whether applying one object leaves out others, including those that do not parse. */
export const hasSeveralObjects = ({ text, manifests }: ManifestFile): boolean =>
  manifests.length > 1 || nonEmptyDocuments(text).length > 1;

/** Undefined in a document with a syntax error. */
export function documentAt(file: ManifestFile, line: number): Document | undefined {
  const nearest = documentsOf(file).findLast(({ lensLine }) => lensLine <= line);
  if (!nearest) return undefined;
  const linesAfterDocument = file.text.split('\n').slice(nearest.endLine, line);
  return linesAfterDocument.every(isBlankOrComment) ? nearest : undefined;
}

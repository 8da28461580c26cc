// The objects of a YAML file and the positions of their fields. Independent of Monaco.

import type { Place } from '../kubectl/advice/locate.ts';
import type { KubeObject } from './object.ts';

export type FieldPath = readonly (string | number)[];

/** A document without syntax errors, or an item of a List, that has an apiVersion and a kind. */
export interface Manifest {
  /**
   * `metadata` is an object. Any other field may be missing or of the wrong type. Reused while the text is unchanged.
   */
  readonly object: KubeObject & { apiVersion: string; kind: string };
  /** The line of the first field, from 1. */
  readonly line: number;
  readonly endLine: number;
  /** The first line of a field, or only its key or value. A missing field yields its nearest ancestor. */
  locate(path: FieldPath, part?: 'key' | 'value'): Place;
  /** The field at a position, even if its value is still empty. */
  pathAt(line: number, column: number): FieldPath | undefined;
}

export interface ManifestFile {
  readonly name: string;
  readonly text: string;
  readonly manifests: readonly Manifest[];
}

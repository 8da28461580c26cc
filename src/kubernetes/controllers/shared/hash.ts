// Hashes for pod-template-hash labels and for ReplicaSet and ControllerRevision names, matching v1.36. Upstream:
// pkg/controller ComputeHash, history HashControllerRevision, util/hash, util/rand SafeEncodeString.
// Invariants: equal templates have equal hashes; a hash contains only characters that are safe in names.

import { fnvOffsetBasis, fnvPrime } from '../../../base/lib/encoding/fnv.ts';
import { printTemplate } from './go-printed.ts';

const alphanumerics = 'bcdfghjklmnpqrstvwxz2456789';
const littleEndian = true;
const escapedByGoJson = /[<>&\u2028\u2029]/g;

/** FNV-1a, 32 bits. */
export function fnv1a(bytes: Uint8Array, seed = fnvOffsetBasis): number {
  let hash = seed;
  for (const byte of bytes) hash = Math.imul(hash ^ byte, fnvPrime);
  return hash >>> 0;
}

export function safeEncode(text: string): string {
  return [...text].map((character) => alphanumerics[character.charCodeAt(0) % alphanumerics.length]).join('');
}

/** Hashes a pod template to at most 10 characters. `collisionCount` changes the hash after a name collision. */
export function computeHash(template: unknown, collisionCount?: number): string {
  let hash = fnv1a(new TextEncoder().encode(printTemplate(template)));
  if (collisionCount !== undefined) {
    const bytes = new Uint8Array(8);
    new DataView(bytes.buffer).setUint32(0, collisionCount, littleEndian);
    hash = fnv1a(bytes, hash);
  }
  return safeEncode(String(hash));
}

/** Hashes a StatefulSet revision's data (keys already sorted) as Go-encoded JSON, with 32-bit FNV-1. */
export function hashRevisionData(data: unknown, collisionCount: number): string {
  const text = JSON.stringify(data).replace(
    escapedByGoJson,
    (c) => `\\u${c.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
  let hash = fnvOffsetBasis;
  for (const byte of new TextEncoder().encode(text + collisionCount)) hash = Math.imul(hash, fnvPrime) ^ byte;
  return safeEncode(String(hash >>> 0));
}

// The content hash suffix of ConfigMaps and Secrets, which makes a change trigger a rollout. Upstream has two variants:
// kustomize's omits the name, and that of `kubectl create --append-hash` includes it and `immutable`.

import { withCrypto } from '../../../base/env/crypto.ts';
import type { Json } from '../../../base/env/env.ts';
import { hexOf } from '../../../base/lib/encoding/bytes.ts';
import { asJson, type KubeObject } from '../object.ts';
import { toCompactJson } from '../print/json.ts';

const hashLength = 10;

const letters: Record<string, string> = { '0': 'g', '1': 'h', '3': 'k', a: 'm', e: 't' };

async function hash(content: { [key: string]: Json }): Promise<string> {
  const bytes = new TextEncoder().encode(toCompactJson(content));
  const digest = await withCrypto((subtle) => subtle.digest('SHA-256', bytes));
  const hex = hexOf(new Uint8Array(digest));
  // Replaces vowels and the digits that resemble them, to avoid accidental words.
  return [...hex.slice(0, hashLength)].map((digit) => letters[digit] ?? digit).join('');
}

/** The suffix of --append-hash. */
export async function appendedHash({ kind, metadata, ...object }: KubeObject): Promise<string> {
  const { data = null, binaryData, type = '' } = object as { [key: string]: Json };
  return await hash({
    kind,
    name: metadata.name ?? '',
    data,
    ...(kind === 'Secret' ? { type } : {}),
    ...(binaryData ? { binaryData } : {}),
  });
}

/** The suffix of an object that a kustomization generates. */
export async function generatedHash(object: KubeObject): Promise<string> {
  const { data = '', binaryData, type = '' } = asJson(object) as { [key: string]: Json };
  return await hash({
    kind: object.kind,
    name: '',
    data,
    ...(object.kind === 'Secret' ? { type } : {}),
    ...(binaryData ? { binaryData } : {}),
  });
}

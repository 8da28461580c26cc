// Encrypts and decrypts stored values. Upstream: apiserver/pkg/storage/value.
//
// An encrypted value is "k8s:enc:PROVIDER:v1:KEY:", a random nonce and the ciphertext, as a byte string.

import { cbc, gcm } from '@noble/ciphers/aes.js';
import { xsalsa20poly1305 } from '@noble/ciphers/salsa.js';
import { type Random, randomInt } from '../../../base/env/random.ts';
import { byteString, bytesOfBinary, toBytes } from '../../../base/lib/encoding/bytes.ts';
import { attempt } from '../../../base/lib/errors.ts';
import { storagePrefixOf } from '../../api/endpoints/storage-prefix.ts';
import { resources } from '../../api/resources.ts';
import { fromBase64, isEncrypted, utf8ToBytes } from '../../etcd/bytes.ts';
import type { StoredValue } from '../storage/decode.ts';
import { identityError } from '../storage/undecryptable.ts';
import { type EncryptionSettings, type Key, namesFor, type Rule } from './rules.ts';

const providers = {
  aescbc: { family: 'AES', nonceSize: 16, failure: 'invalid padding on input' },
  aesgcm: { family: 'AES', nonceSize: 12, failure: 'cipher: message authentication failed' },
  secretbox: { family: 'Secretbox', nonceSize: 24, failure: 'output array was not large enough for encryption' },
};

const prefixOf = ({ provider, name }: Key) => utf8ToBytes(`k8s:enc:${provider}:v1:${name}:`);

/** AES-GCM also authenticates the etcd key, so that a value cannot be moved to another object. */
function cipherOf({ provider, secret }: Key, nonce: Uint8Array, etcdKey: string) {
  const key = bytesOfBinary(fromBase64(secret) ?? '');
  if (provider === 'aesgcm') return gcm(key, nonce, toBytes(etcdKey));
  if (provider === 'aescbc') return cbc(key, nonce);
  return xsalsa20poly1305(key, nonce);
}

const builtInResources = resources.map(({ group, plural }) => ({
  prefix: storagePrefixOf(group, plural, false),
  resource: `${plural}.${group}`,
}));

/** An etcd key that includes the API group, as those of custom resources do. */
const keyWithGroup = /^\/registry\/(?<group>[^/]+\.[^/]+)\/(?<plural>[^/]+)\//;

/** The RESOURCE.GROUP of the object at an etcd key. */
function resourceAt(etcdKey: string): string | undefined {
  const { group, plural } = keyWithGroup.exec(etcdKey)?.groups ?? {};
  if (group) return `${plural}.${group}`;
  return builtInResources.find(({ prefix }) => etcdKey.startsWith(prefix))?.resource;
}

/** Undefined if no rule selects the key's resource. */
function keysFor(rules: Rule[], etcdKey: string): Rule['keys'] | undefined {
  const resource = resourceAt(etcdKey);
  if (!resource) return undefined;
  for (const name of namesFor(resource)) {
    const keys = rules.filter((rule) => rule.resource === name).flatMap((rule) => rule.keys);
    if (keys.length > 0) return keys;
  }
  return undefined;
}

export function encrypt({ rules }: EncryptionSettings, etcdKey: string, value: string, random: Random): string {
  const key = keysFor(rules, etcdKey)?.[0] ?? 'identity';
  if (key === 'identity') return value;
  const nonce = Uint8Array.from({ length: providers[key.provider].nonceSize }, () => randomInt(random, 256));
  const ciphertext = cipherOf(key, nonce, etcdKey).encrypt(toBytes(value));
  return prefixOf(key) + byteString(nonce) + byteString(ciphertext);
}

function decryptWith(key: Key | 'identity', stored: StoredValue): string | undefined {
  if (key === 'identity') return isEncrypted(stored.value) ? undefined : stored.value;
  if (!stored.value.startsWith(prefixOf(key))) return undefined;
  const bytes = bytesOfBinary(stored.value.slice(prefixOf(key).length));
  const { nonceSize } = providers[key.provider];
  const nonce = bytes.slice(0, nonceSize);
  const ciphertext = bytes.slice(nonceSize);
  // With the wrong key, AES-CBC's padding is valid once in 256 times, but the result is not UTF-8.
  const decoder = new TextDecoder('utf-8', { fatal: true });
  return attempt(() => decoder.decode(cipherOf(key, nonce, stored.key).decrypt(ciphertext)));
}

/** Upstream's error for a value that none of the keys decrypts. */
function failureOf(keys: Rule['keys'], value: string): string {
  const ofProvider = keys
    .filter((key) => key !== 'identity')
    .filter((key) => value.startsWith(`k8s:enc:${key.provider}:`));
  if (!ofProvider[0]) return 'no matching prefix found';
  const { family, failure } = providers[ofProvider[0].provider];
  const hasName = ofProvider.some((key) => value.startsWith(prefixOf(key)));
  return hasName ? failure : `no matching key was found for the provided ${family} transformer`;
}

/** A value that the rules cannot read gets an `error`. It is decrypted nevertheless if a retained key fits. */
export function decrypt<T extends StoredValue>({ rules, retained }: EncryptionSettings, stored: T): T & StoredValue {
  if (stored.value === '') return stored;
  const keys = keysFor(rules, stored.key);
  const candidates: Rule['keys'] = keys ?? ['identity'];
  for (const [i, key] of candidates.entries()) {
    const value = decryptWith(key, stored);
    const isWriteKey = i === 0;
    if (value !== undefined) return { ...stored, value, stale: !isWriteKey };
  }

  const error = keys ? failureOf(keys, stored.value) : identityError;
  for (const key of retained) {
    const value = decryptWith(key, stored);
    if (value !== undefined) return { ...stored, value, error };
  }
  return { ...stored, error };
}

// Encrypts and decrypts stored values. Upstream: apiserver/pkg/storage/value.
//
// An encrypted value is "k8s:enc:PROVIDER:v1:KEY:", a random nonce and the ciphertext, as a byte string.

import { cbc, gcm } from '@noble/ciphers/aes.js';
import { xsalsa20poly1305 } from '@noble/ciphers/salsa.js';
import { storagePrefixOf } from '../../api/endpoints/storage-prefix.ts';
import { resources } from '../../api/resources.ts';
import { type Random, randomInt } from '../../env/random.ts';
import { fromBase64, isEncrypted, utf8ToBytes } from '../../etcd/bytes.ts';
import { byteString, bytesOfBinary, toBytes } from '../../lib/encoding/bytes.ts';
import { attempt } from '../../lib/errors.ts';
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
  return (provider === 'aescbc' ? cbc : xsalsa20poly1305)(key, nonce);
}

const builtIn = resources.map(({ group, plural }) => [storagePrefixOf(group, plural, false), `${plural}.${group}`]);

/** Undefined if no rule selects the key's resource. */
function keysFor(rules: Rule[], etcdKey: string): Rule['keys'] | undefined {
  const [, group, plural] = /^\/registry\/([^/]+\.[^/]+)\/([^/]+)\//.exec(etcdKey) ?? [];
  const resource = group ? `${plural}.${group}` : builtIn.find(([prefix]) => etcdKey.startsWith(prefix!))?.[1];
  return (resource ? namesFor(resource) : [])
    .map((name) => rules.flatMap((rule) => (rule.resource === name ? rule.keys : [])))
    .find((keys) => keys.length > 0);
}

export function encrypt({ rules }: EncryptionSettings, etcdKey: string, value: string, random: Random): string {
  const [key = 'identity'] = keysFor(rules, etcdKey) ?? [];
  if (key === 'identity') return value;
  const nonce = Uint8Array.from({ length: providers[key.provider].nonceSize }, () => randomInt(random, 256));
  return prefixOf(key) + byteString(nonce) + byteString(cipherOf(key, nonce, etcdKey).encrypt(toBytes(value)));
}

function decryptWith(key: Key | 'identity', stored: StoredValue): string | undefined {
  if (key === 'identity') return isEncrypted(stored.value) ? undefined : stored.value;
  if (!stored.value.startsWith(prefixOf(key))) return undefined;
  const bytes = bytesOfBinary(stored.value.slice(prefixOf(key).length));
  const { nonceSize } = providers[key.provider];
  // With the wrong key, AES-CBC's padding is valid once in 256 times, but the result is not UTF-8.
  const decoder = new TextDecoder('utf-8', { fatal: true });
  return attempt(() =>
    decoder.decode(cipherOf(key, bytes.slice(0, nonceSize), stored.key).decrypt(bytes.slice(nonceSize))),
  );
}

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
  for (const [i, key] of (keys ?? ['identity' as const]).entries()) {
    const value = decryptWith(key, stored);
    if (value !== undefined) return { ...stored, value, stale: i > 0 };
  }
  const value = retained.reduce<string | undefined>((found, key) => found ?? decryptWith(key, stored), undefined);
  return { ...stored, value: value ?? stored.value, error: keys ? failureOf(keys, stored.value) : identityError };
}

// The order in which bash 5.2 lists an associative array: by hash bucket, and within a bucket the newest key first.

import { encodeValue } from './raw-bytes.ts';

const initialBuckets = 1024;
const maxLoadFactor = 2;
const growthFactor = 4;
const fnvPrime = 16777619;
const fnvOffsetBasis = 2166136261;
const signExtend = (byte: number) => (byte << 24) >> 24;

/** 32-bit FNV-1 over signed bytes, as on x86. */
const hashOf = (key: string) =>
  encodeValue(key).reduce((hash, byte) => Math.imul(hash, fnvPrime) ^ signExtend(byte), fnvOffsetBasis);

/** `keys` are in insertion order. */
export function inHashOrder(keys: Iterable<string>): string[] {
  let buckets = initialBuckets;
  const entries: { key: string; hash: number }[] = [];
  const bucketOf = (hash: number) => hash & (buckets - 1);
  const arrange = () => entries.reverse().sort((a, b) => bucketOf(a.hash) - bucketOf(b.hash));
  for (const key of keys) {
    if (entries.length === maxLoadFactor * buckets) {
      // A table that grows reinserts its keys in listing order.
      arrange();
      buckets *= growthFactor;
    }
    entries.push({ key, hash: hashOf(key) });
  }
  return arrange().map(({ key }) => key);
}

// Formats and compares etcd's keys and values, which are arbitrary bytes.

import { bytesOfBinary, hexOf } from '../../../base/lib/encoding/bytes.ts';
import { attempt } from '../../../base/lib/errors.ts';
import { type FieldChange, fieldChanges } from '../../../base/lib/field-changes.ts';
import { isObject } from '../../../base/lib/is-object.ts';
import { qualifiedKind } from '../../../base/lib/qualified-kind.ts';
import { bytesToUtf8 } from '../../../cluster/etcd-api.ts';
import type { ObjectKey } from '../../state/kube.ts';

/** Larger values are shown only in part. */
export const maxShownBytes = 32 * 1024;

const unprintable = /[^ -~]/g;
const encryptionPrefix = /^k8s:enc:(?<provider>\w+):v\d+:(?<key>[^:]{1,253}):/;
const hex = (bytes: string) => hexOf(bytesOfBinary(bytes));
/** Whether decoded text has a replacement character, or a control character other than a tab or line break. */
const isBinary = (text: string) => /[^\P{Cc}\t\n\r]|\ufffd/u.test(text);

/** UTF-8 text as it is, and anything else with \xNN escapes. */
export function printable(bytes: string): string {
  const text = bytesToUtf8(bytes);
  return isBinary(text) ? bytes.replace(unprintable, (byte) => `\\x${hex(byte)}`) : text;
}

/** The start of a value, as text or as a hex dump. */
export function rawText(bytes: string): string {
  const shown = bytes.slice(0, maxShownBytes);
  if (!isBinary(bytesToUtf8(bytes))) return bytesToUtf8(shown);
  const lines = (shown.match(/.{1,8}/gs) ?? []).map((line, index) => {
    const offset = (index * 8).toString(16).padStart(4, '0');
    const hexColumn = hex(line).replace(/../g, '$& ').padEnd(24);
    const textColumn = line.replace(unprintable, '.');
    return `${offset}  ${hexColumn} ${textColumn}`;
  });
  return lines.join('\n');
}

/** The prefix of a value that the API server encrypted, and the provider and key that it names. */
export function encryptionOf(bytes: string) {
  const match = encryptionPrefix.exec(bytes);
  if (!match) return undefined;
  const { provider = '', key = '' } = match.groups ?? {};
  return { prefix: printable(match[0]), provider, key: printable(key) };
}

export function parseObject(bytes: string): Record<string, unknown> | undefined {
  try {
    const value: unknown = JSON.parse(bytesToUtf8(bytes));
    return isObject(value) ? value : undefined;
  } catch {
    return undefined;
  }
}

/** The Kubernetes object that a value holds, if any. */
export function objectKeyOf(bytes: string): ObjectKey | undefined {
  const { apiVersion, kind, metadata } = parseObject(bytes) ?? {};
  if (typeof apiVersion !== 'string' || typeof kind !== 'string' || !isObject(metadata)) return undefined;
  const { name, namespace } = metadata;
  return {
    kind: qualifiedKind({ apiVersion, kind }),
    name: String(name),
    namespace: namespace ? String(namespace) : undefined,
  };
}

/** A Secret's data, decoded from base64. Entries that are not base64 are omitted. */
export function secretData(bytes: string): [name: string, value: string][] {
  const { data } = parseObject(bytes) ?? {};
  if (!isObject(data)) return [];
  const decoded: [string, string][] = [];
  for (const [name, value] of Object.entries(data)) {
    const text = attempt(() => printable(atob(String(value))));
    if (text !== undefined) decoded.push([name, text]);
  }
  return decoded;
}

/** By field for JSON objects. Otherwise one change, from the first to the last byte that differs. */
export function valueChanges(before: string, after: string): FieldChange[] {
  if (before === after) return [];
  const objectBefore = parseObject(before);
  const objectAfter = parseObject(after);
  if (objectBefore && objectAfter) return fieldChanges(objectBefore, objectAfter);

  // Count the equal bytes at the start and at the end.
  const shared = Math.min(before.length, after.length);
  let start = 0;
  let end = 0;
  while (start < shared && before[start] === after[start]) start++;
  while (start + end < shared && before.at(-1 - end) === after.at(-1 - end)) end++;
  const part = (bytes: string) => printable(bytes.slice(start, Math.min(bytes.length - end, start + maxShownBytes)));
  return [{ path: `from byte ${start}`, before: part(before), after: part(after) }];
}

/** Formats a lease ID in hexadecimal, as etcdctl prints it. */
export const formatLeaseId = (id: string): string => BigInt(id).toString(16).padStart(16, '0');

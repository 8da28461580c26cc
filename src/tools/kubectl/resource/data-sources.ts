// Reads ConfigMap and Secret data from literals, files, directories and env files.

import { CliError } from '../../../base/command/errors.ts';
import { toBytes } from '../../../base/lib/encoding/bytes.ts';
import { attempt } from '../../../base/lib/errors.ts';
import { isConfigMapKey } from '../../../kubernetes/api/names.ts';
import type { KubectlIo } from '../io.ts';

export interface DataSources {
  files: readonly string[];
  literals: readonly string[];
  envFiles: readonly string[];
}

export const toBase64 = (bytes: Uint8Array): string => {
  let binary = '';
  for (const byte of bytes) binary += String.fromCharCode(byte);
  return btoa(binary);
};

/** Decodes UTF-8. Undefined if it is invalid. */
export function textOf(bytes: Uint8Array): string | undefined {
  return attempt(() => new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(bytes));
}

const sorted = <T>(entries: [string, T][]): { [key: string]: T } =>
  Object.fromEntries(entries.sort((a, b) => (a[0] < b[0] ? -1 : 1)));

/** Parses the value of --from-file: PATH or KEY=PATH. */
function parseFileSource(source: string): { key?: string; file: string } {
  const at = source.indexOf('=');
  if (at === 0) throw new CliError(`key name for file path ${source.slice(1)} missing`);
  if (at === source.length - 1) throw new CliError(`file path for key name ${source.slice(0, at)} missing`);
  if (at !== source.lastIndexOf('=')) throw new CliError("key names or file paths cannot contain '='");
  if (at < 0) return { file: source };
  return { key: source.slice(0, at), file: source.slice(at + 1) };
}

/** Reads all entries. `owner` ends the error for a duplicate key. */
export async function readDataSources(
  io: KubectlIo,
  sources: DataSources,
  owner: string,
): Promise<Map<string, Uint8Array>> {
  const found = new Map<string, Uint8Array>();
  const add = (key: string, bytes: Uint8Array) => {
    const problems = isConfigMapKey(key);
    if (problems.length > 0)
      throw new CliError(`${JSON.stringify(key)} is not a valid key name for a ConfigMap: ${problems.join(',')}`);
    if (found.has(key))
      throw new CliError(`cannot add key ${JSON.stringify(key)}, another key by that name already exists${owner}`);
    found.set(key, bytes);
  };
  for (const source of sources.files) {
    const { key, file } = parseFileSource(source);
    const path = file.replace(/^\.\//, '').replace(/\/+$/, '');
    const content = await io.files.read(path);
    if (content !== undefined) {
      const baseName = path.slice(path.lastIndexOf('/') + 1);
      add(key ?? baseName, toBytes(content));
      continue;
    }
    const names = await io.files.list(file);
    if (!names) throw new CliError(`error reading ${file}: no such file or directory`);
    for (const name of names) {
      const stat = await io.files.lstat?.(`${file}/${name}`);
      if (stat?.type === 'symlink') continue;
      const data = await io.files.read(`${file}/${name}`);
      if (data !== undefined) add(name, toBytes(data));
    }
  }
  for (const literal of sources.literals) {
    const at = literal.indexOf('=');
    if (at <= 0) throw new CliError(`invalid literal source ${literal}, expected key=value`);
    add(literal.slice(0, at), toBytes(literal.slice(at + 1)));
  }
  for (const file of sources.envFiles) {
    const content = await io.files.read(file.replace(/^\.\//, ''));
    if (content === undefined) throw new CliError(`open ${file}: no such file or directory`);
    const text = typeof content === 'string' ? content : new TextDecoder().decode(content);
    for (const line of text.split('\n')) {
      const trimmed = line.trimStart();
      if (trimmed === '' || trimmed.startsWith('#')) continue;
      const at = trimmed.indexOf('=');
      if (at > 0) add(trimmed.slice(0, at), toBytes(trimmed.slice(at + 1).replace(/\r$/, '')));
    }
  }
  return found;
}

/** Splits entries into a ConfigMap's `data` and `binaryData`. */
export function configMapData(found: Map<string, Uint8Array>): {
  data?: { [key: string]: string };
  binaryData?: { [key: string]: string };
} {
  const texts: [string, string][] = [];
  const binaries: [string, string][] = [];
  for (const [key, bytes] of found) {
    const text = textOf(bytes);
    if (text === undefined) binaries.push([key, toBase64(bytes)]);
    else texts.push([key, text]);
  }
  return {
    ...(texts.length > 0 ? { data: sorted(texts) } : {}),
    ...(binaries.length > 0 ? { binaryData: sorted(binaries) } : {}),
  };
}

export function secretData(found: Map<string, Uint8Array>): { data?: { [key: string]: string } } {
  const entries = [...found].map(([key, bytes]): [string, string] => [key, toBase64(bytes)]);
  return entries.length > 0 ? { data: sorted(entries) } : {};
}

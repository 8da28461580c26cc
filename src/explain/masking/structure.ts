// Walks plain data, and recognizes credentials by where they are in it.

import { isObject } from '../../base/lib/is-object.ts';
import { getOrInsert } from '../../base/lib/maps.ts';
import { isCredential, isLiteral } from './credentials.ts';

type Fields = Record<string, unknown>;

/** The objects in a value, at any depth. */
export function* objectsIn(value: unknown): Generator<Fields> {
  if (isObject(value)) yield value;
  if (isObject(value) || Array.isArray(value)) for (const each of Object.values(value)) yield* objectsIn(each);
}

/** The fields of any object that hold a credential. Most with "key" or "secret" in their names only refer to one. */
const credentialField = /^(?:[\w./-]*(?:passw(?:or)?d|token|api-?key|client-?secret|private-?key)|auth)$/i;
const credentialHeader = /^(?:(?:proxy-)?authorization|cookie|x-[\w-]*auth[\w-]*)$/i;
/** The last name in "spec.containers[web].env[DB_PASSWORD].value" or "data.password". */
const settingInPath = /(?:[eE]nv(?:ironment)?|data)[.[]([\w.-]+?)\]?(?:\.value)?$/;
const valueField = /^(?:value|before|after)$/;
const variableLine = /^(?<name>[\w.-]+)=(?<value>.*)$/s;
const credentialOption = /^--?[\w-]+$/;

/** Whether the field `key` of an object is a credential. `parentKey` is that of the object, or of its list. */
function holdsCredential(fields: Fields, key: string, value: string, parentKey: string): boolean {
  if (valueField.test(key)) {
    // An observation has a `path`, a cause a `field`, and a variable or header a `name`.
    const inPath = settingInPath.exec(String(fields.path ?? fields.field))?.[1];
    const names = [inPath, fields.name].filter((name) => typeof name === 'string');
    return names.some((name) => isCredential({ name, value }) || (credentialHeader.test(name) && isLiteral(value)));
  }
  const isFile = key.includes('.') && value.trim().includes('\n');
  const isSetting = parentKey === 'data' || parentKey === 'environment' || credentialField.test(key);
  return isSetting && !isFile && isCredential({ name: key === 'auth' ? 'password' : key, value });
}

/** For an item of a list that is NAME=VALUE or follows an option: where its credential starts, if it has one. */
function credentialStart(item: string, previous: unknown): number | undefined {
  const { name, value = '' } = variableLine.exec(item)?.groups ?? {};
  if (name && !item.includes('\n') && isCredential({ name, value })) return name.length + 1;
  const followsOption = typeof previous === 'string' && credentialOption.test(previous) && !item.startsWith('-');
  return followsOption && isCredential({ name: previous, value: item }) ? 0 : undefined;
}

/**
 * Copies data. `change` gets each string, and where its credential starts if the structure shows that it has one.
 * For a field, it also gets the key of its object. An object that occurs twice, as the cause of a diagnosis does, is copied once.
 */
export function mapStrings<T>(root: T, change: (text: string, start?: number, parentKey?: string) => string): T {
  const copies = new Map<Fields, Fields>();
  function copy(data: unknown, parentKey: string): unknown {
    if (typeof data === 'string') return change(data);
    if (Array.isArray(data)) {
      return data.map((item, i) =>
        typeof item === 'string' ? change(item, credentialStart(item, data[i - 1])) : copy(item, parentKey),
      );
    }
    if (!isObject(data)) return data;
    const copyField = ([key, value]: [string, unknown]) => {
      if (typeof value !== 'string') return [key, copy(value, key)];
      return [key, change(value, holdsCredential(data, key, value, parentKey) ? 0 : undefined, parentKey)];
    };
    return getOrInsert(copies, data, () => Object.fromEntries(Object.entries(data).map(copyField)));
  }
  return copy(root, '') as T;
}

// configMapGenerator and secretGenerator.

import { basename } from '../../../base/files/path.ts';
import { toBytes } from '../../../base/lib/encoding/bytes.ts';
import { HintedError } from '../cli/errors.ts';
import type { KubeObject } from '../object.ts';
import { configMapData, secretData } from '../resource/data-sources.ts';
import { findItem, type Item, idOf, idText, itemOf, noMatch } from './item.ts';
import type { Loader } from './loader.ts';
import type { GeneratorArgs } from './schema.ts';

const quotedValue = /^(['"])(?<content>.*)\1$/s;

/** A line that starts with a key: it is not blank or a comment. */
const envEntry = /^\s*[^\s#=]/;

function splitPair(text: string): [string, string?] {
  const at = text.indexOf('=');
  return at < 0 ? [text] : [text.slice(0, at), text.slice(at + 1)];
}

async function readData(loader: Loader, { name, env, envs = [], literals = [], files = [] }: GeneratorArgs) {
  const data = new Map<string, Uint8Array>();
  const add = (key: string, value: string | Uint8Array = '') => {
    if (data.has(key)) throw new Error(`configmap ${name} illegally repeats the key \`${key}\``);
    data.set(key, toBytes(value));
  };
  for (const file of env ? [...envs, env] : envs)
    for (const line of (await loader.text(file)).split(/\r?\n/))
      if (envEntry.test(line)) add(...splitPair(line.trimStart()));
  for (const literal of literals) {
    const [key, value] = splitPair(literal);
    if (!key || value === undefined) throw new Error(`invalid literal source ${literal}, expected key=value`);
    add(key, value.replace(quotedValue, '$<content>'));
  }
  for (const source of files) {
    const [key, path] = splitPair(source);
    if (!key || path === '') throw new Error(`invalid file source ${source}, expected [key=]path`);
    const file = path ?? key;
    if (await loader.list(file))
      throw new HintedError(`'${file}' must resolve to a file`, "List each file in 'files'.");
    add(path ? key : basename(key), await loader.bytes(file));
  }
  return data;
}

/** kustomize wraps base64 at 70 columns, and the line breaks count towards the hash. */
const wrapped = (data: Record<string, string> = {}) =>
  Object.fromEntries(
    Object.entries(data).map(([key, text]) => [key, text.length < 70 ? text : text.replace(/.{1,70}/g, '$&\n')]),
  );

/** `{ [field]: union }`, or nothing if the union is empty. */
function union(field: string, ...maps: unknown[]) {
  const entries = maps.flatMap((map) => Object.entries(map ?? {}));
  return entries.length > 0 ? { [field]: Object.fromEntries(entries) } : {};
}

/** Adds an object to `items`, or merges it with or replaces one of them. */
export async function generate(
  items: Item[],
  loader: Loader,
  kind: 'ConfigMap' | 'Secret',
  args: GeneratorArgs,
  common: GeneratorArgs['options'] = {},
): Promise<void> {
  const { name, namespace, behavior, options = {} } = args;
  if (!name) throw new Error(`a ${kind.toLowerCase()} must have a name`);
  const head = { apiVersion: 'v1', kind, metadata: { name, ...(namespace && { namespace }) } };
  const updates = behavior === 'merge' || behavior === 'replace';
  const existing = findItem(items, idOf(head));
  if (updates && !existing)
    throw noMatch(`id ${idText(idOf(head))} does not exist; cannot merge or replace`, items, idOf(head));
  if (!updates && existing) throw new Error(`id ${idText(idOf(head))} exists; behavior must be merge or replace`);

  const found = await readData(loader, args);
  const { data, binaryData } =
    kind === 'Secret' ? { data: wrapped(secretData(found).data), binaryData: {} } : configMapData(found);
  const { metadata }: KubeObject = existing?.object ?? head;
  const base = behavior === 'merge' ? existing?.object : undefined;
  const object: KubeObject = {
    ...head,
    metadata: {
      name: metadata.name,
      ...(metadata.namespace && { namespace: metadata.namespace }),
      ...union('labels', metadata.labels, common.labels, options.labels),
      ...union('annotations', metadata.annotations, common.annotations, options.annotations),
    },
    ...(kind === 'Secret' && { type: args.type || 'Opaque', data: {} }),
    ...union('data', base?.['data'], data),
    ...union('binaryData', base?.['binaryData'], wrapped(binaryData)),
    ...((common.immutable || options.immutable) && { immutable: true }),
  };
  const hashed = !common.disableNameSuffixHash && !options.disableNameSuffixHash;
  if (existing) Object.assign(existing, { object, hashed: existing.hashed && hashed });
  else items.push(itemOf(object, hashed));
}

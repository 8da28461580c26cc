// Reads objects from files, directories and stdin: multi-document YAML or JSON, with Lists flattened.

import { CliError } from '../../../base/command/errors.ts';
import type { Json } from '../../../base/env/env.ts';
import { loadModule } from '../../../base/env/load-module.ts';
import { readLimited } from '../../../base/lib/buffer-limit.ts';
import { toBytes } from '../../../base/lib/encoding/bytes.ts';
import { decodeText } from '../../../base/lib/encoding/unicode.ts';
import { toYaml } from '../../../base/lib/encoding/yaml.ts';
import { joinErrors, messageOf } from '../../../base/lib/errors.ts';
import type { KubectlIo } from '../io.ts';
import { asJson, type KubeObject, type ListObject } from '../object.ts';
import { sortKeys } from '../print/json.ts';
import { parseDocuments } from './documents.ts';

const globCharacter = /[*?[]/;

const jsonObjectStart = /^\s*\{\s*"/;

const currentDirectory = /^\.\/*$/;

/** Prefixes a directory name to select its kustomization's output. */
export const kustomized = 'kustomize:';

export interface FileObject {
  object: KubeObject;
  /** The name in messages: the file, or STDIN. */
  source: string;
}

const decode = (content: string | Uint8Array): string => (typeof content === 'string' ? content : decodeText(content));

/** Makes standard input readable as the file /dev/stdin. */
export const withStdinFile = (io: KubectlIo): KubectlIo => ({
  ...io,
  files: { ...io.files, read: (name) => (name === '/dev/stdin' ? readLimited(io.stdin) : io.files.read(name)) },
});

/** The content of a file, or of stdin for "-". */
export async function readContent(io: KubectlIo, name: string): Promise<string | Uint8Array> {
  if (name === '-') return await readLimited(io.stdin);
  const content = await io.files.read(name.replace(/^\.\//, ''));
  if (content === undefined) throw new CliError(`open ${name}: no such file or directory`);
  return content;
}

export async function readText(io: KubectlIo, name: string): Promise<string> {
  const content = await readContent(io, name);
  return name === '-' ? new TextDecoder().decode(toBytes(content)) : decode(content);
}

export interface SourceText {
  source: string;
  text: string;
  /** The output of kustomize, whose lines are in no file. */
  generated?: boolean;
}

const read = new WeakMap<KubectlIo, SourceText[]>();

/** The manifests that the command of this `io` has read so far. */
export const manifestsRead = (io: KubectlIo): SourceText[] => read.get(io) ?? [];
export const forgetManifests = (io: KubectlIo): boolean => read.delete(io);

/** A manifest on the web. */
async function readUrl(io: KubectlIo, address: string): Promise<string> {
  if (!io.web)
    throw new CliError(`unable to read URL ${JSON.stringify(address)}: only the cluster can be reached from here`);
  const response = await io.web(address, io.signal ? { signal: io.signal } : {}).catch((error: unknown) => {
    throw new CliError(`unable to read URL ${JSON.stringify(address)}: ${messageOf(error)}`);
  });
  const { status, statusText } = response;
  if (!response.ok)
    throw new CliError(
      `unable to read URL ${JSON.stringify(address)}, server reported ${`${status} ${statusText}`.trim()}, status code=${status}`,
    );
  return decode(await readLimited(response.body ?? undefined));
}

async function expand(io: KubectlIo, name: string, recursive: boolean, { globs = true } = {}): Promise<SourceText[]> {
  if (name === '-') return [{ source: 'STDIN', text: decode(await readLimited(io.stdin)) }];
  if (/^https?:\/\//.test(name)) return [{ source: name, text: await readUrl(io, name) }];
  const normalized = name.replace(/^\.\//, '').replace(/\/+$/, '');
  const content = await io.files.read(normalized);
  if (content !== undefined) return [{ source: name, text: decode(content) }];
  const names = await io.files.list(name, { recursive });
  if (!names) {
    let matches: string[] = [];
    if (globs && globCharacter.test(name)) {
      const { expandGlob } = await loadModule(() => import('./glob.ts'));
      matches = await expandGlob(io.files, name);
    }
    if (matches.length > 0)
      return (await Promise.all(matches.map((path) => expand(io, path, recursive, { globs: false })))).flat();
    throw new CliError(`the path ${JSON.stringify(name)} does not exist`);
  }
  const prefix = currentDirectory.test(name) ? '' : `${normalized}/`;
  const inside = names.filter((file) => /\.(json|yaml|yml)$/.test(file)).map((file) => prefix + file);
  if (inside.length === 0) {
    throw new CliError(`error reading [${name}]: recognized file extensions are [.json .yaml .yml]`);
  }
  return await Promise.all(
    inside.sort().map(async (file) => ({ source: file, text: decode((await io.files.read(file)) ?? '') })),
  );
}

/** Splits concatenated JSON objects, as jq prints them. Any other text is returned whole. */
function splitJsonStream(text: string): string[] {
  if (!jsonObjectStart.test(text)) return [text];
  const parts: string[] = [];
  let start = 0;
  let depth = 0;
  let inString = false;
  for (let i = 0; i < text.length; i++) {
    const char = text[i]!;
    if (depth === 0 && !/[\s{]/.test(char)) return [text];
    if (char === '\\') i++;
    else if (char === '"') inString = !inString;
    else if (!inString && char === '{') depth++;
    else if (!inString && char === '}' && --depth === 0) {
      parts.push(text.slice(start, i + 1));
      start = i + 1;
    }
  }
  return depth === 0 ? parts : [text];
}

/** A document that is no Kubernetes object. */
export class NotAnObjectError extends CliError {
  readonly source: string;
  readonly problem: string;

  constructor(source: string, problem: string) {
    super(
      `error validating ${JSON.stringify(source)}: error validating data: ${problem}; if you choose to ignore these errors, turn validation off with --validate=false`,
    );
    this.source = source;
    this.problem = problem;
  }
}

function checkHead(value: Json, source: string): KubeObject {
  const shape = value as { apiVersion?: unknown; kind?: unknown };
  if (typeof value !== 'object' || Array.isArray(value) || value === null) {
    throw new NotAnObjectError(source, 'invalid object to validate');
  }
  const missing = (['apiVersion', 'kind'] as const).filter(
    (key) => typeof shape[key] !== 'string' || shape[key] === '',
  );
  if (missing.length > 0) {
    const list = missing.map((key) => `${key} not set`);
    throw new NotAnObjectError(source, joinErrors(list));
  }
  const object = value as unknown as KubeObject;
  object.metadata ??= {};
  const type = Array.isArray(object.metadata) ? 'array' : (typeof object.metadata).replace('boolean', 'bool');
  if (type !== 'object')
    throw new CliError(
      `unable to decode ${JSON.stringify(source)}: json: cannot unmarshal ${type} into Go struct field metadataOnlyObject.metadata of type v1.ObjectMeta`,
    );
  return object;
}

/** Yields the objects of one manifest, with Lists flattened. Throws at the first invalid one. */
export function* parseObjects(text: string, source: string): Generator<KubeObject> {
  for (const value of splitJsonStream(text).flatMap((part) => parseDocuments(part, source))) {
    const object = checkHead(value, source);
    const isList = object.kind.endsWith('List') && Array.isArray(object['items']);
    const items = isList ? (object as unknown as ListObject).items : [object];
    for (const item of items) yield checkHead(sortKeys(item as unknown as Json), source);
  }
}

/** Reads all objects in the files. Invalid documents are returned as errors, so that the others can proceed. */
export async function readObjects(
  io: KubectlIo,
  names: string[],
  recursive = false,
): Promise<{ objects: FileObject[]; errors: unknown[] }> {
  const objects: FileObject[] = [];
  const errors: unknown[] = [];
  for (const name of names) {
    if (name.startsWith(kustomized)) {
      const folder = name.slice(kustomized.length);
      const { buildKustomization } = await loadModule(() => import('../kustomize/build.ts'));
      const built = await buildKustomization(io, folder);
      for (const object of built) objects.push({ object, source: folder });
      // The CRDs may belong to an add-on, which gets a hint.
      if (built.some(({ kind }) => kind === 'CustomResourceDefinition')) {
        const text = built.map((object) => toYaml(asJson(object))).join('---\n');
        read.set(io, [...manifestsRead(io), { source: folder, text, generated: true }]);
      }
      continue;
    }
    const texts = await expand(io, name, recursive);
    read.set(io, [...manifestsRead(io), ...texts]);
    for (const { source, text } of texts) {
      try {
        for (const object of parseObjects(text, source)) objects.push({ object, source });
      } catch (error) {
        errors.push(error);
      }
    }
  }
  return { objects, errors };
}

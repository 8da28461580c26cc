// Kustomize `replacements`: copies a value from one object to fields of others.
// Invariants: a source matches exactly one object; a missing field is an error unless `create` is set.

import { CliError } from '../../../base/command/errors.ts';
import type { Json } from '../../../base/env/env.ts';
import { clone } from '../object.ts';
import { readConfig, readValues } from './documents.ts';
import { hasId, hasMetadata, type Item, idText } from './item.ts';
import type { Loader } from './loader.ts';
import { type Container, type Place, placesAt, splitPath, valueAt } from './paths.ts';
import { decode, type FieldOptions, type Replacement, replacement, type Selector } from './schema.ts';

const labelOrAnnotationPath = /^metadata\.(labels|annotations)\b/;

const singleToken = /^[-+.\w]+$/;

const isSelected = (item: Item, selector: Selector) => hasId(item, selector) && hasMetadata(item, selector);

function isRejected(item: Item, { labelSelector, annotationSelector, ...id }: Selector): boolean {
  if ((labelSelector || annotationSelector) && hasMetadata(item, { labelSelector, annotationSelector })) return true;
  return Object.values(id).some(Boolean) && hasId(item, id);
}

/** Parses a string as an unquoted YAML scalar. */
function parsePlainScalar(value: Json): Json {
  if (typeof value !== 'string' || !singleToken.test(value)) return value;
  const [read] = readValues(value, 'value') as Json[];
  return read ?? value;
}

/** Converts the value to the field's existing type. Labels and annotations are always strings. */
function coerce(value: Json, before: Json | undefined, isText: boolean): Json {
  if (typeof value === 'object' || typeof before === 'object') return clone(value);
  if (isText) return String(value);
  if (before === undefined) return parsePlainScalar(value);
  if (typeof before === 'string') return String(value);
  const read = parsePlainScalar(value);
  if (typeof read !== typeof before)
    throw new CliError(`yaml: cannot decode !!str \`${value}\` as a !!${typeof before === 'boolean' ? 'bool' : 'int'}`);
  return read;
}

const scalar = (value: Json | undefined): string => {
  if (typeof value === 'object' && value !== null)
    throw new CliError('delimiter option can only be used with scalar nodes');
  return String(value ?? '');
};

function sourceValue(items: readonly Item[], source: NonNullable<Replacement['source']>): Json {
  const found = items.filter((item) => hasId(item, source));
  if (found.length > 1) throw new CliError(`multiple matches for selector ${idText(source)}`);
  const [item] = found;
  if (!item) throw new CliError(`nothing selected by ${idText(source)}`);
  const path = source.fieldPath || 'metadata.name';
  const value = valueAt(item.object, path);
  if (value === undefined || value === null || value === '')
    throw new CliError(`fieldPath \`${path}\` is missing for replacement source ${idText(source)}`);
  const { delimiter, index = 0 } = source.options ?? {};
  if (!delimiter) return value;
  const part = scalar(value).split(delimiter)[index];
  if (part === undefined) throw new CliError(`options.index ${index} is out of bounds for value ${value}`);
  return part;
}

function write({ holder, key }: Place, value: Json, isText: boolean, { delimiter, index = 0 }: FieldOptions): void {
  const before = holder[key];
  if (!delimiter) {
    holder[key] = coerce(value, before, isText);
    return;
  }
  const parts = scalar(before).split(delimiter);
  if (index < 0) parts.unshift(scalar(value));
  else if (index >= parts.length) parts.push(scalar(value));
  else parts[index] = scalar(value);
  holder[key] = coerce(parts.join(delimiter), before, isText);
}

function replace(items: readonly Item[], { source, sourceValue: given, targets }: Replacement): void {
  if ((!source && given === undefined) || !targets)
    throw new CliError('replacements must specify a source and at least one target');
  if (source && given !== undefined) throw new CliError('value and resource selector are mutually exclusive');
  const value = source ? sourceValue(items, source) : (given ?? '');
  for (const { select, reject = [], fieldPaths = ['metadata.name'], options = {} } of targets) {
    if (!select) throw new CliError('target must specify resources to select');
    for (const item of items) {
      if (!isSelected(item, select) || reject.some((each) => isRejected(item, each))) continue;
      for (const path of fieldPaths) {
        const notFoundMessage = `unable to find ${options.create ? 'or create ' : ''}field ${JSON.stringify(path)} in replacement target`;
        const places = placesAt(item.object as unknown as Container, splitPath(path), options.create, notFoundMessage);
        if (places.length === 0) throw new CliError(notFoundMessage);
        const isText = labelOrAnnotationPath.test(path);
        for (const place of places) write(place, value, isText, options);
      }
    }
  }
}

/** An entry with a `path` stands for the replacement, or list of them, in that file. */
export async function applyReplacements(items: Item[], loader: Loader, entries: Replacement[] = []): Promise<void> {
  for (const { path, ...inline } of entries) {
    if (path && (inline.source || inline.targets))
      throw new CliError('cannot specify both path and inline replacement');
    const values = path ? [readConfig(await loader.text(path), path)].flat() : [inline];
    for (const value of values) replace(items, decode(replacement, value ?? {}));
  }
}

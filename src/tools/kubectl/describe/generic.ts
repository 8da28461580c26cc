// `describe` for kinds without a describer: prints every field.

import type { Json } from '../../../base/env/env.ts';
import { formatGoFloat } from '../../../base/lib/encoding/go-float.ts';
import { asJson, type KubeObject } from '../object.ts';
import { writeAnnotations, writeEvents, writeHead, writeLabels } from './common.ts';
import type { DescribeContext } from './writer.ts';

const abbreviations = ['API', 'URL', 'UID', 'OSB', 'GUID'];
const camelCaseWord = /[A-Z]?[a-z0-9_]+|[A-Z]+(?![a-z])|[A-Z]|[^A-Za-z0-9_]+/g;

function capitalize(word: string): string {
  if (abbreviations.includes(word.toUpperCase())) return word.toUpperCase();
  return word.charAt(0).toUpperCase() + word.slice(1);
}

/**
 * Turns "podIPs" into "Pod I Ps", as upstream's smartLabelFor does: capital letters begin words, and known
 * abbreviations stay whole. A name with a digit or a symbol is left as it is.
 */
function labelFor(field: string): string {
  if (/[^A-Za-z-]/.test(field)) return field;
  const words = field.match(camelCaseWord) ?? [field];
  return words.map(capitalize).join(' ');
}

function scalar(value: Json): string {
  if (value === null) return '<nil>';
  return typeof value === 'number' ? formatGoFloat(value) : String(value);
}

function writeFields(
  on: DescribeContext,
  level: number,
  object: { [key: string]: Json },
  skip: string[],
  path: string,
): void {
  for (const key of Object.keys(object).sort()) {
    const value = object[key]!;
    const here = `${path}.${key}`;
    if (skip.includes(here)) continue;
    if (Array.isArray(value)) {
      on.w.write(level, `${labelFor(key)}:\n`);
      for (const item of value) {
        if (Array.isArray(item)) on.w.write(level + 1, `[${item.map(scalar).join(' ')}]\n`);
        else if (typeof item === 'object' && item !== null) writeFields(on, level + 1, item, skip, here);
        else on.w.write(level + 1, `${scalar(item)}\n`);
      }
    } else if (typeof value === 'object' && value !== null) {
      on.w.write(level, `${labelFor(key)}:\n`);
      writeFields(on, level + 1, value, skip, here);
    } else on.w.write(level, `${labelFor(key)}:\t${scalar(value)}\n`);
  }
}

export async function describeGeneric(on: DescribeContext, object: KubeObject): Promise<void> {
  writeHead(on.w, object.metadata);
  writeLabels(on.w, 'Labels', object.metadata.labels);
  writeAnnotations(on.w, object.metadata.annotations);
  const skip = [
    '.metadata.managedFields',
    '.metadata.name',
    '.metadata.namespace',
    '.metadata.labels',
    '.metadata.annotations',
  ];
  writeFields(on, 0, asJson(object) as { [key: string]: Json }, skip, '');
  await writeEvents(on, object);
}

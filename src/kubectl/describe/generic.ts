// `describe` for kinds without a describer: prints every field.

import type { Json } from '../../env/env.ts';
import { formatGoFloat } from '../../lib/encoding/go-float.ts';
import { asJson, type KubeObject } from '../object.ts';
import { writeAnnotations, writeEvents, writeHead, writeLabels } from './common.ts';
import type { DescribeContext } from './writer.ts';

/** "podIPs" -> "Pod I Ps" as upstream's smartLabelFor: capital letters begin words, known abbreviations stay whole;
 * a name with a digit or a sign is left as it is. */
function labelFor(field: string): string {
  if (/[^A-Za-z-]/.test(field)) return field;
  const common = ['API', 'URL', 'UID', 'OSB', 'GUID'];
  const words = field.match(/[A-Z]?[a-z0-9_]+|[A-Z]+(?![a-z])|[A-Z]|[^A-Za-z0-9_]+/g) ?? [field];
  return words
    .map((word) =>
      common.includes(word.toUpperCase())
        ? word.toUpperCase()
        : word === 'Uid'
          ? 'UID'
          : word.charAt(0).toUpperCase() + word.slice(1),
    )
    .join(' ');
}

const scalar = (value: Json): string =>
  value === null ? '<nil>' : typeof value === 'number' ? formatGoFloat(value) : String(value);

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
        if (typeof item === 'object' && item !== null && !Array.isArray(item))
          writeFields(on, level + 1, item, skip, here);
        else
          on.w.write(
            level + 1,
            `${Array.isArray(item) ? `[${item.map((each) => scalar(each)).join(' ')}]` : scalar(item)}\n`,
          );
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

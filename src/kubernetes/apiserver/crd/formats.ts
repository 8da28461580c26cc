// Finds unrecognized formats in CRD schemas (apiextensions-apiserver/pkg/apiserver/validation/formats.go).

import type { CustomResourceDefinition } from '../../api/generated/types.ts';
import { subschemas } from './structural.ts';

const stringFormats = new Set(
  'bsonobjectid uri email hostname ipv4 ipv6 cidr mac uuid uuid3 uuid4 uuid5 isbn isbn10 isbn13 creditcard ssn hexcolor rgbcolor byte password date duration datetime k8sshortname k8slongname'.split(
    ' ',
  ),
);
const numberFormats: Record<string, readonly string[]> = { integer: ['int32', 'int64'], number: ['float', 'double'] };

function isKnown(type: string | undefined, format: string): boolean {
  if (!type || type === 'string') return stringFormats.has(format.replaceAll('-', ''));
  return numberFormats[type]?.includes(format) ?? false;
}

/** One entry per occurrence. A schema shared by all versions counts once. */
export function unknownFormats({ spec }: CustomResourceDefinition): string[] {
  const schemas = (spec.versions ?? []).map(({ schema }) => schema?.openAPIV3Schema);
  const identical = schemas.every((schema) => JSON.stringify(schema) === JSON.stringify(schemas[0]));
  const counted = identical ? schemas.slice(0, 1) : schemas;
  const unknown: string[] = [];
  for (const { type, format } of counted.flatMap(subschemas)) {
    if (format && !isKnown(type, format)) unknown.push(format);
  }
  return unknown;
}

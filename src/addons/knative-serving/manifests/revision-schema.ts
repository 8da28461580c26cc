// The schema of a Revision's spec, derived from the built-in PodSpec and the field mask.

import { findType, type Scalar, type Shape } from '../../../kubernetes/api/schema/schema.ts';
import { type Schema, schema } from '../../shared/crd.ts';
import { fieldMask } from '../api/field-mask.ts';

export const intOrString: Schema = { 'x-kubernetes-int-or-string': true };

const scalars: Partial<Record<Scalar, Schema>> = {
  int32: schema.int32(),
  int64: schema.int64(),
  bool: schema.boolean(),
  quantity: intOrString,
  intOrString,
};

/** Objects behind a feature flag are `opaque`, which keeps the CRDs small. The webhook checks their types. */
function schemaOf(shape: Shape, { opaque = false } = {}): Schema {
  if (shape.kind === 'scalar') return scalars[shape.scalar] ?? schema.string();
  if (shape.kind === 'list') return schema.array(schemaOf(shape.items, { opaque }));
  if (shape.kind === 'map') return schema.map(schemaOf(shape.values, { opaque }));
  return shape.kind === 'any' || opaque ? schema.anyObject() : schema.object(fieldsOf(shape.type));
}

function fieldsOf(type: string): Record<string, Schema> {
  const fields: Record<string, Schema> = {};
  for (const { name, shape } of findType(type)?.fields ?? []) {
    const rule = fieldMask[type] ? fieldMask[type][name] : true;
    if (rule === true) fields[name] = schemaOf(shape);
    else if (rule)
      fields[name] = schema.extend(schemaOf(shape, { opaque: true }), `Requires ${rule} in config-features.`);
  }
  return fields;
}

export const revisionSpec = schema.object(
  {
    ...fieldsOf('PodSpec'),
    containerConcurrency: schema.int64(
      'The most requests that one pod handles at a time; others wait in a queue. 0 means no limit.',
    ),
    timeoutSeconds: schema.int64('How long a request may take. Defaults to 300.'),
    responseStartTimeoutSeconds: schema.int64('How long to wait for the first byte of a response.'),
    idleTimeoutSeconds: schema.int64('How long a response may go without sending data.'),
  },
  'A subset of a pod spec (see kubectl explain pod.spec), with limits for requests.',
);

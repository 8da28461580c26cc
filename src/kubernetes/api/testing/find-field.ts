import { elementShape, type FieldSchema, findType } from '../schema/schema.ts';

/** Follows names through objects, lists and maps: findField('Pod', 'spec', 'containers', 'image'). */
export function findField(type: string, ...names: string[]): FieldSchema | undefined {
  let at = findType(type);
  let field: FieldSchema | undefined;
  for (const name of names) {
    field = at?.byName.get(name);
    if (!field) return undefined;
    const shape = elementShape(field.shape);
    at = shape.kind === 'object' ? findType(shape.type) : undefined;
  }
  return field;
}

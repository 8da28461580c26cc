// Kustomize `vars`: substitutes $(NAME) in the fields that upstream supports, after all names are final.

import { CliError } from '../../../base/command/errors.ts';
import type { Json } from '../../../base/env/env.ts';
import { expand } from '../../../kubernetes/kubelet/containers/expansion.ts';
import { groupVersion } from '../object.ts';
import { fieldsOf } from './field-specs.ts';
import { hasId, type Item } from './item.ts';
import { placesAt, valueAt } from './paths.ts';
import type { FieldSpec, Var } from './schema.ts';

const listIndex = /\[(?<index>\d+)\]/g;
/** A text that is one $(NAME) and nothing else. The value that replaces it keeps its type. */
const soleReference = /^\$\((?<name>[^()]+)\)$/;

/** A var and its object, resolved before that object was renamed. */
export interface BoundVar {
  name: string;
  /** The var as it appears in messages. */
  text: string;
  item: Item | undefined;
  path: string;
}

export function bindVar(items: readonly Item[], { name = '', objref = {}, fieldref }: Var): BoundVar {
  const { group, version } = objref.apiVersion ? groupVersion(objref.apiVersion) : objref;
  const found = items.filter(
    (item) => version && objref.kind && objref.name && hasId(item, { ...objref, group, version }),
  );
  if (found.length > 1)
    throw new CliError(`found ${found.length} resId matches for var ${name} (unable to disambiguate)`);
  const path = fieldref?.fieldPath || 'metadata.name';
  const text = `{${name} ${objref.kind || '[noKind]'}.${version || '[noVer]'}.${group || '[noGrp]'} {${path}}}`;
  return { name, text, item: found[0], path };
}

/** Substitutes the values. Returns the unused vars. */
export function resolveVars(items: readonly Item[], vars: readonly BoundVar[], specs: FieldSpec[]): string[] {
  const values = new Map<string, Json>();
  for (const { name, text, item, path } of vars) {
    if (values.has(name)) throw new CliError(`var '${name}' already encountered`);
    if (!item) throw new CliError(`var '${text}' cannot be mapped to a field in the set of known resources`);
    const value = valueAt(item.object, path.replace(listIndex, '.$<index>'));
    if (value === undefined) throw new CliError(`field specified in var '${name}' not found in corresponding resource`);
    values.set(name, value);
  }
  const unused = new Set(values.keys());
  if (values.size === 0) return [];
  const lookup = (name: string) => {
    unused.delete(name);
    const value = values.get(name);
    return value === undefined ? undefined : String(value);
  };
  const substitute = (text: string): Json => {
    const soleName = soleReference.exec(text)?.groups?.['name'] ?? '';
    const value = values.get(soleName);
    if (value === undefined) return expand(text, lookup);
    unused.delete(soleName);
    return value;
  };
  for (const { object } of items)
    for (const field of fieldsOf(object, specs))
      for (const { holder, key } of [field, ...placesAt(field.holder, [String(field.key), '*'])]) {
        const text = holder[key];
        if (typeof text === 'string' && text.includes('$')) holder[key] = substitute(text);
      }
  return [...unused];
}

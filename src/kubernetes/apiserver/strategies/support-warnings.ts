// Warns about kinds (on create) and fields (on first use) that this cluster stores but does not implement. They are
// listed in src/kubernetes/api/support.

import { type FieldPath, path } from '../../api/field-error.ts';
import { type UnusedField, unusedFields } from '../../api/support/fields.ts';
import { annotationPrefix, readIngressAnnotations } from '../../api/support/ingress-annotations.ts';
import { kindSupport } from '../../api/support/kinds.ts';
import { notActedOn } from '../../api/support/warnings.ts';
import type { KubeObject } from '../object.ts';
import type { Strategy } from '../registry/strategy.ts';
import { templatePath } from './pod-warnings.ts';

interface Row extends UnusedField {
  steps: readonly string[];
}

/** A kind's unimplemented fields, and the path of its pod template if it has one. */
function rowsOf(resource: string): { at: readonly string[]; rows: Row[] } {
  const at = templatePath(resource);
  const of = at ? 'pods' : resource;
  const rows = unusedFields.filter((row) => row.of === of).map((row) => ({ ...row, steps: row.field.split('.') }));
  return { at: at ?? [], rows };
}

type Fields = Record<string, unknown>;

/** Calls `found` for every value that matches the path `steps`. */
function walk(value: unknown, steps: readonly string[], at: FieldPath, found: (at: FieldPath, value: unknown) => void) {
  if (value === undefined || value === null) return;
  const [step, ...rest] = steps;
  if (step === undefined) return found(at, value);
  if (!step.endsWith('[]')) return walk((value as Fields)[step], rest, at.child(step), found);
  const name = step.slice(0, -'[]'.length);
  const lists = name === 'containers' ? ['initContainers', 'containers'] : [name];
  for (const list of lists)
    for (const [i, item] of ((value as Fields)[list] as unknown[] | undefined)?.entries() ?? [])
      walk(item, rest, at.child(list).index(i), found);
}

function fieldWarnings({ at, rows }: ReturnType<typeof rowsOf>, object: KubeObject): string[] {
  let pod: unknown = object;
  for (const step of at) pod = (pod as Fields | undefined)?.[step];
  const out: string[] = [];
  for (const { steps, values, missing } of rows) {
    walk(pod, steps, path(...at), (where, value) => {
      if (!values || values.includes(value as string)) out.push(`${where}: ${notActedOn}: ${missing}`);
    });
  }
  return out;
}

function annotationWarnings({ metadata }: KubeObject): string[] {
  const { ignored } = readIngressAnnotations(metadata.annotations);
  return ignored.map(({ name, hasOtherValues, denies }) => {
    const why = hasOtherValues
      ? 'its ingress controller does not support this value'
      : 'its ingress controller does not support it';
    const consequence = denies ? ', and denies all requests' : '';
    return `${path('metadata', 'annotations').key(annotationPrefix + name)}: ${notActedOn}: ${why}${consequence}`;
  });
}

/** Adds these warnings to the strategy of a resource ("plural.group"). */
export function withSupportWarnings(resource: string, strategy: Strategy): Strategy {
  const support = Object.values(kindSupport).find((area) => area[resource])?.[resource];
  const fields = rowsOf(resource);
  const { warnings } = strategy;
  const isIngress = resource === 'ingresses.networking.k8s.io';
  if (!support?.missing && fields.rows.length === 0 && !isIngress) return strategy;
  const warningsOf = isIngress ? annotationWarnings : (object: KubeObject) => fieldWarnings(fields, object);
  return {
    ...strategy,
    warnings(object, old) {
      const out = warnings?.call(strategy, object, old) ?? [];
      if (!old && support?.missing) out.push(`${object.kind} is ${notActedOn}: ${support.missing}`);
      // A status update reuses the old spec object, so there is nothing new to check.
      const isUnchanged = old && old['spec'] === object['spec'] && !isIngress;
      const found = isUnchanged ? [] : warningsOf(object);
      if (found.length === 0) return out;
      const known = new Set(old && warningsOf(old));
      return [...out, ...found.filter((text) => !known.has(text))];
    },
  };
}

// Judges the schema of a CRD by dry runs, so that OpenAPI keywords and CEL rules count alike. Use it inside `criterion`.

import { backgroundHeader } from '../../src/kubernetes/api/endpoints/background.ts';
import type { Look } from '../../src/lessons/check.ts';
import { must } from './criteria.ts';

/** The status with which the API server rejects an invalid object. */
const unprocessableEntity = 422;

type Spec = Record<string, string | number | undefined>;

interface Collection {
  apiVersion: string;
  kind: string;
  plural: string;
  namespace: string;
}

/** The object that the API server would store, or undefined if it is invalid. */
async function dryRun(look: Look, { apiVersion, kind, plural, namespace }: Collection, spec: Spec | undefined) {
  const response = await look.fetch(`/apis/${apiVersion}/namespaces/${namespace}/${plural}?dryRun=All`, {
    method: 'POST',
    headers: { 'content-type': 'application/json', [backgroundHeader]: '[]' },
    body: JSON.stringify({ apiVersion, kind, metadata: { generateName: 'check-' }, spec }),
  });
  const text = await response.text();
  must(
    response.ok || response.status === unprocessableEntity,
    `Creating a ${kind} in ${namespace} returns ${response.status}.`,
  );
  return response.ok ? (JSON.parse(text) as { spec?: Spec }) : undefined;
}

/** Asserts that the valid specs are stored without pruning, and that the invalid ones, keyed by their flaw, are rejected. */
export async function validates(
  look: Look,
  collection: Collection,
  valid: readonly Spec[],
  invalid: Record<string, Spec | undefined>,
): Promise<void> {
  const { kind } = collection;
  for (const spec of valid) {
    const stored = await dryRun(look, collection, spec);
    must(stored, `A ${kind} with the spec ${JSON.stringify(spec)} is rejected.`);
    const pruned = Object.keys(spec).find((field) => stored.spec?.[field] !== spec[field]);
    must(!pruned, `spec.${pruned} of a ${kind} is not stored, because the schema does not list it.`);
  }
  for (const [flaw, spec] of Object.entries(invalid))
    must(!(await dryRun(look, collection, spec)), `A ${kind} with ${flaw} is accepted.`);
}

// Warnings about custom resources and fields that an add-on does not act on. They come from a
// ValidatingAdmissionPolicy, so they do not depend on whose CRDs are installed or on a running pod.

import type { Validation } from '../../kubernetes/api/generated/types.ts';
import { notActedOn, plainWarningsAnnotation } from '../../kubernetes/api/support/warnings.ts';
import { validatingAdmissionPolicies } from '../../kubernetes/client/resources.ts';
import type { Manifest } from '../addon.ts';
import { manifest } from './manifests.ts';

export interface Unsupported {
  of: { group: string; resource: string; kind: string };
  /** Such as `spec.rules[].filters[].type`, where `[]` is any item of a list. Without it, the whole kind. */
  field?: string;
  /** The unsupported values of the field. Default: all. */
  values?: readonly (string | boolean)[];
  /** Ends the sentence "stored and not acted on in this cluster: ...". */
  missing: string;
}

/** A CEL expression: whether the path exists in `parent`, with one of the values. */
function isSet(parent: string, [step, ...rest]: string[], values: Unsupported['values']): string {
  if (step === undefined) return values ? `${parent} in ${JSON.stringify(values)}` : 'true';
  const key = JSON.stringify(step.replace('[]', ''));
  const child = `${parent}[${key}]`;
  // Each nesting level needs its own variable name.
  const item = `item${rest.length}`;
  const inner = step.endsWith('[]')
    ? `${child}.exists(${item}, ${isSet(item, rest, values)})`
    : isSet(child, rest, values);
  return `${key} in ${parent} && ${inner}`;
}

/** Fails, and so warns, when the object is created or the field comes into use. */
function validationOf({ of, field, values, missing }: Unsupported): Validation {
  const used = (object: string) => isSet(`dyn(${object})`, field?.split('.') ?? [], values);
  const otherKind = `request.kind.group != "${of.group}" || request.kind.kind != "${of.kind}"`;
  return {
    expression: `${otherKind} || !(${used('object')}) || (request.operation == "UPDATE" && ${used('oldObject')})`,
    message: `${field ? `${field}:` : `${of.kind} is`} ${notActedOn}: ${missing}`,
  };
}

export function unsupportedManifests(addon: string, rows: readonly Unsupported[]): Manifest[] {
  const name = `${addon}.unsupported.drydock.dev`;
  const resourceRules = [...new Set(rows.map(({ of }) => of.group))].map((group) => ({
    apiGroups: [group],
    apiVersions: ['*'],
    operations: ['CREATE', 'UPDATE'],
    resources: [...new Set(rows.flatMap(({ of }) => (of.group === group ? of.resource : [])))],
  }));
  const policy = manifest(validatingAdmissionPolicies, {
    metadata: { name },
    spec: { failurePolicy: 'Ignore', matchConstraints: { resourceRules }, validations: rows.map(validationOf) },
  });
  const binding = {
    apiVersion: policy.apiVersion,
    kind: 'ValidatingAdmissionPolicyBinding',
    metadata: { name, annotations: { [plainWarningsAnnotation]: 'true' } },
    spec: { policyName: name, validationActions: ['Warn'] },
  };
  return [policy, binding];
}

// Validates the rules and selectors of webhooks and policies (pkg/apis/admissionregistration/validation).

import {
  duplicate,
  type FieldErrorList,
  type FieldPath,
  invalid,
  notSupported,
  required,
} from '../../api/field-error.ts';
import type { LabelSelector, MatchResources } from '../../api/generated/types.ts';
import { isValidPathSegmentName } from '../../api/paths.ts';
import { validateLabelSelector } from '../../api/validation/index.ts';
import type { Rule } from './matching.ts';

const operations = ['*', 'CONNECT', 'CREATE', 'DELETE', 'UPDATE'];
const scopes = ['*', 'Cluster', 'Namespaced'];

export function oneOf(
  errors: FieldErrorList,
  at: FieldPath,
  value: string | undefined,
  valid: readonly string[],
): void {
  if (value === undefined) errors.push(required(at));
  else if (!valid.includes(value)) errors.push(notSupported(at, value, valid));
}

export function validateRules(errors: FieldErrorList, rules: readonly Rule[] | undefined, at: FieldPath): void {
  for (const [i, rule] of (rules ?? []).entries()) validateRule(errors, rule, at.index(i));
}

function validateRule(errors: FieldErrorList, rule: Rule, at: FieldPath): void {
  validateResourceNames(errors, rule.resourceNames ?? [], at.child('resourceNames'));

  validateWildcardList(errors, rule.operations ?? [], at.child('operations'), 'operations');
  for (const [i, operation] of (rule.operations ?? []).entries()) {
    if (!operations.includes(operation))
      errors.push(notSupported(at.child('operations').index(i), operation, operations));
  }

  validateWildcardList(errors, rule.apiGroups ?? [], at.child('apiGroups'), 'API groups');

  validateWildcardList(errors, rule.apiVersions ?? [], at.child('apiVersions'), 'API versions');
  for (const [i, version] of (rule.apiVersions ?? []).entries()) {
    if (version === '') errors.push(required(at.child('apiVersions').index(i)));
  }

  validateResources(errors, rule.resources ?? [], at.child('resources'));
  if (rule.scope !== undefined) oneOf(errors, at.child('scope'), rule.scope, scopes);
}

function validateResourceNames(errors: FieldErrorList, names: readonly string[], at: FieldPath): void {
  for (const [i, name] of names.entries()) {
    for (const problem of isValidPathSegmentName(name)) errors.push(invalid(at.index(i), name, problem));
    if (names.indexOf(name) < i) errors.push(duplicate(at.index(i), name));
  }
}

/** The list must not be empty, and "*" must not be combined with other values. */
function validateWildcardList(errors: FieldErrorList, values: readonly string[], at: FieldPath, noun: string): void {
  if (values.length === 0) errors.push(required(at));
  if (values.length > 1 && values.includes('*'))
    errors.push(invalid(at, values, `if '*' is present, must not specify other ${noun}`));
}

function validateResources(errors: FieldErrorList, resources: readonly string[], at: FieldPath): void {
  if (resources.length === 0) errors.push(required(at));
  const seen = new Set<string>();
  // As upstream, only the last entry without a subresource counts.
  let hasNamedResource = false;
  for (const [i, text] of resources.entries()) {
    if (text === '') {
      errors.push(required(at.index(i)));
      continue;
    }
    const slash = text.indexOf('/');
    if (slash < 0) {
      hasNamedResource = text !== '*';
      continue;
    }
    const [resource, sub] = [text.slice(0, slash), text.slice(slash + 1)];
    for (const wildcard of [`${resource}/*`, `*/${sub}`])
      if (seen.has(wildcard))
        errors.push(invalid(at.index(i), text, `if '${wildcard}' is present, must not specify ${text}`));
    if (sub === '*' || resource === '*') seen.add(text);
  }
  if (resources.length > 1 && resources.includes('*/*'))
    errors.push(invalid(at, resources, "if '*/*' is present, must not specify other resources"));
  if (resources.includes('*') && hasNamedResource)
    errors.push(invalid(at, resources, "if '*' is present, must not specify other resources without subresources"));
}

export function validateSelectors(
  errors: FieldErrorList,
  { namespaceSelector, objectSelector }: { namespaceSelector?: LabelSelector; objectSelector?: LabelSelector },
  at: FieldPath,
): void {
  validateLabelSelector(errors, namespaceSelector, at.child('namespaceSelector'));
  validateLabelSelector(errors, objectSelector, at.child('objectSelector'));
}

export function validateMatch(errors: FieldErrorList, match: MatchResources, at: FieldPath): void {
  oneOf(errors, at.child('matchPolicy'), match.matchPolicy, ['Equivalent', 'Exact']);
  for (const name of ['namespaceSelector', 'objectSelector'] as const) {
    if (!match[name]) errors.push(required(at.child(name)));
    validateLabelSelector(errors, match[name], at.child(name));
  }
  validateRules(errors, match.resourceRules, at.child('resourceRules'));
  validateRules(errors, match.excludeResourceRules, at.child('excludeResourceRules'));
}

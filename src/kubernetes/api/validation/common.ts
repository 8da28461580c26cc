// Checks that many kinds share: metadata, labels, selectors, numbers (apimachinery/pkg/api/validation,
// pkg/apis/core/validation).

import { isObject } from '../../../base/lib/is-object.ts';
import {
  duplicate,
  type FieldErrorList,
  type FieldPath,
  forbidden,
  invalid,
  notSupported,
  path,
  required,
  tooLong,
} from '../field-error.ts';
import type { LabelSelector, ObjectMeta, OwnerReference } from '../generated/types.ts';
import {
  isDns1123Label,
  isDns1123Subdomain,
  isQualifiedName,
  isValidLabelValue,
  type NameCheck,
  regexError,
} from '../names.ts';
import { isValidPathSegmentName } from '../paths.ts';
import { tryParseQuantity } from '../quantity.ts';
import { parseGroupVersion } from '../resources.ts';
import { isIpAddressName } from './ip.ts';

export const immutableMessage = 'field is immutable';
export const nonNegativeMessage = 'must be greater than or equal to 0';
export const metadataPath = path('metadata');
export const specPath = path('spec');
export const statusPath = path('status');

export const check = (errors: FieldErrorList, at: FieldPath, value: string, test: NameCheck): void => {
  for (const message of test(value)) errors.push(invalid(at, value, message));
};

export function nonNegative(errors: FieldErrorList, at: FieldPath, value: number | undefined): void {
  if (value !== undefined && value < 0) errors.push(invalid(at, value, nonNegativeMessage));
}

export function oneOf(
  errors: FieldErrorList,
  at: FieldPath,
  value: string | undefined,
  valid: readonly string[],
): void {
  if (value !== undefined && !valid.includes(value)) errors.push(notSupported(at, value, valid));
}

/** The value is required, and must be one of the supported values. */
export function requiredOneOf(
  errors: FieldErrorList,
  at: FieldPath,
  value: string | undefined,
  valid: readonly string[],
  detail = '',
): void {
  if (!value) errors.push(required(at, detail));
  else oneOf(errors, at, value, valid);
}

const isUnset = (value: unknown): boolean =>
  value === undefined || value === null || (Array.isArray(value) && value.length === 0);

/**
 * Whether two values mean the same: absent, null and an empty list do, as do 1Gi and 1073741824 in a resource list
 * (apiequality.Semantic.DeepEqual).
 */
export function semanticEqual(a: unknown, b: unknown): boolean {
  if (a === b) return true;
  if (isUnset(a) || isUnset(b)) return isUnset(a) && isUnset(b);
  if (typeof a !== 'object' || typeof b !== 'object') return false;
  if (Array.isArray(a))
    return Array.isArray(b) && a.length === b.length && a.every((item, i) => semanticEqual(item, b[i]));
  if (Array.isArray(b)) return false;
  const left = a as Record<string, unknown>;
  const right = b as Record<string, unknown>;
  for (const key in left) {
    if (semanticEqual(left[key], right[key])) continue;
    if (!resourceLists.has(key) || !sameAmounts(left[key], right[key])) return false;
  }
  for (const key in right) {
    if (!(key in left) && !isUnset(right[key])) return false;
  }
  return true;
}

const resourceLists = new Set(['requests', 'limits', 'overhead']);

function sameAmounts(a: unknown, b: unknown): boolean {
  const amounts = (list: object) =>
    Object.fromEntries(Object.entries(list).map(([name, value]) => [name, tryParseQuantity(value)?.nanos ?? value]));
  return isObject(a) && isObject(b) && semanticEqual(amounts(a), amounts(b));
}

export function immutable(errors: FieldErrorList, at: FieldPath, value: unknown, old: unknown): void {
  if (!semanticEqual(value, old)) errors.push(invalid(at, value ?? null, immutableMessage));
}

export function validateLabels(
  errors: FieldErrorList,
  labels: Record<string, string> | undefined,
  at: FieldPath,
): void {
  for (const [key, value] of Object.entries(labels ?? {})) {
    check(errors, at, key, isQualifiedName);
    check(errors, at, value, isValidLabelValue);
  }
}

const maxAnnotationsSize = 256 * 1024;

export function validateAnnotations(
  errors: FieldErrorList,
  annotations: Record<string, string> | undefined,
  at: FieldPath,
): void {
  let size = 0;
  for (const [key, value] of Object.entries(annotations ?? {})) {
    for (const message of isQualifiedName(key.toLowerCase())) errors.push(invalid(at, key, message));
    size += key.length + value.length;
  }
  if (size > maxAnnotationsSize) errors.push(tooLong(at, maxAnnotationsSize));
}

function validateOwners(errors: FieldErrorList, owners: readonly OwnerReference[] | undefined, at: FieldPath): void {
  let controller: OwnerReference | undefined;
  for (const owner of owners ?? []) {
    const { apiVersion, kind } = owner;
    if (!parseGroupVersion(apiVersion)?.version)
      errors.push(invalid(at.child('apiVersion'), apiVersion ?? '', 'version must not be empty'));
    for (const field of ['kind', 'name', 'uid'] as const) {
      if (!owner[field]) errors.push(invalid(at.child(field), '', 'must not be empty'));
    }
    if (kind === 'Event' && (apiVersion === 'v1' || apiVersion === 'events.k8s.io/v1')) {
      const groupAndVersion = apiVersion === 'v1' ? '/v1' : apiVersion;
      errors.push(invalid(at, owner, `${groupAndVersion}, Kind=Event is disallowed from being an owner`));
    }
    if (!owner.controller) continue;
    if (controller) {
      errors.push(
        invalid(
          at,
          owners,
          `Only one reference can have Controller set to true. Found "true" in references for ${controller.kind}/${controller.name} and ${owner.kind}/${owner.name}`,
        ),
      );
    }
    controller ??= owner;
  }
}

const standardFinalizers = ['kubernetes', 'orphan', 'foregroundDeletion'];

export function validateFinalizers(
  errors: FieldErrorList,
  finalizers: readonly string[] | undefined,
  at: FieldPath,
  allowUnqualified = false,
): void {
  for (const [i, finalizer] of (finalizers ?? []).entries()) {
    check(errors, at, finalizer, isQualifiedName);
    if (!allowUnqualified && !finalizer.includes('/') && !standardFinalizers.includes(finalizer)) {
      errors.push(
        invalid(at.index(i), finalizer, 'name is neither a standard finalizer name nor is it fully qualified'),
      );
    }
  }
  if (finalizers?.includes('orphan') && finalizers.includes('foregroundDeletion'))
    errors.push(invalid(at, finalizers, 'finalizer orphan and foregroundDeletion cannot be both set'));
}

/** The name check of each kind. Default: DNS subdomain. */
const nameChecks: Record<string, NameCheck> = {
  Namespace: isDns1123Label,
  Service: isDns1123Label,
  IPAddress: isIpAddressName,
  CoreV1Event: isValidPathSegmentName,
  Role: isValidPathSegmentName,
  ClusterRole: isValidPathSegmentName,
  RoleBinding: isValidPathSegmentName,
  ClusterRoleBinding: isValidPathSegmentName,
  StatefulSet: isDns1123Label,
  CertificateSigningRequest: isValidPathSegmentName,
  PodDisruptionBudget: isValidPathSegmentName,
  APIService: isValidPathSegmentName,
};

/** Types whose finalizers need no domain. Custom resources have the empty type. */
const anyFinalizerTypes =
  /^(|CustomResourceDefinition|APIService|PodDisruptionBudget|Lease|RuntimeClass|CoreV1Event|(Validating|Mutating)\w+)$/;

export function validateMeta(metadata: ObjectMeta, type: string, namespaced: boolean): FieldErrorList {
  const errors: FieldErrorList = [];
  const nameCheck = nameChecks[type] ?? isDns1123Subdomain;
  if (metadata.generateName) {
    // A trailing dash is valid, because a generated suffix will follow it. It is replaced by a letter for the check.
    const prefix = metadata.generateName.endsWith('-')
      ? `${metadata.generateName.slice(0, -1)}a`
      : metadata.generateName;
    for (const message of nameCheck(prefix))
      errors.push(invalid(metadataPath.child('generateName'), metadata.generateName, message));
  }
  if (!metadata.name) errors.push(required(metadataPath.child('name'), 'name or generateName is required'));
  else check(errors, metadataPath.child('name'), metadata.name, nameCheck);
  if (namespaced) {
    if (!metadata.namespace) errors.push(required(metadataPath.child('namespace')));
    else check(errors, metadataPath.child('namespace'), metadata.namespace, isDns1123Label);
  } else if (metadata.namespace) {
    errors.push(forbidden(metadataPath.child('namespace'), 'not allowed on this type'));
  }
  if ((metadata.generation ?? 0) < 0)
    errors.push(invalid(metadataPath.child('generation'), metadata.generation, nonNegativeMessage));
  validateLabels(errors, metadata.labels, metadataPath.child('labels'));
  validateAnnotations(errors, metadata.annotations, metadataPath.child('annotations'));
  validateOwners(errors, metadata.ownerReferences, metadataPath.child('ownerReferences'));
  validateFinalizers(errors, metadata.finalizers, metadataPath.child('finalizers'), anyFinalizerTypes.test(type));
  return errors;
}

export function validateMetaUpdate(metadata: ObjectMeta, old: ObjectMeta): FieldErrorList {
  const errors: FieldErrorList = [];
  for (const name of [
    'name',
    'namespace',
    'uid',
    'creationTimestamp',
    'deletionTimestamp',
    'deletionGracePeriodSeconds',
  ] as const) {
    if (metadata[name] !== undefined || old[name] !== undefined)
      immutable(errors, metadataPath.child(name), metadata[name], old[name]);
  }
  if (old.deletionTimestamp) {
    const added = (metadata.finalizers ?? []).filter((finalizer) => !old.finalizers?.includes(finalizer));
    if (added.length > 0) {
      const quoted = added.map((finalizer) => JSON.stringify(finalizer)).join(', ');
      const message = `no new finalizers can be added if the object is being deleted, found new finalizers []string{${quoted}}`;
      errors.push(forbidden(metadataPath.child('finalizers'), message));
    }
  }
  return errors;
}

/** Checks that a requirement has values if and only if its operator takes them. False for any other operator. */
export function checkSetOperator(errors: FieldErrorList, at: FieldPath, operator = '', values?: string[]): boolean {
  const takesValues = operator === 'In' || operator === 'NotIn';
  if (!takesValues && operator !== 'Exists' && operator !== 'DoesNotExist') return false;
  if (takesValues && !values?.length)
    errors.push(required(at.child('values'), "must be specified when `operator` is 'In' or 'NotIn'"));
  if (!takesValues && values?.length)
    errors.push(forbidden(at.child('values'), "may not be specified when `operator` is 'Exists' or 'DoesNotExist'"));
  return true;
}

export function validateLabelSelector(
  errors: FieldErrorList,
  selector: LabelSelector | undefined,
  at: FieldPath,
): void {
  if (!selector) return;
  validateLabels(errors, selector.matchLabels, at.child('matchLabels'));
  for (const [i, { key, operator, values }] of (selector.matchExpressions ?? []).entries()) {
    const where = at.child('matchExpressions').index(i);
    if (!checkSetOperator(errors, where, operator, values))
      errors.push(invalid(where.child('operator'), operator, 'not a valid selector operator'));
    check(errors, where.child('key'), key, isQualifiedName);
    for (const [j, value] of (values ?? []).entries())
      check(errors, where.child('values').index(j), value, isValidLabelValue);
  }
}

const httpPathPattern = /^[A-Za-z0-9/\-._~%!$&'()*+,;=:]+$/;

/** A domain, a slash, a path (IsDomainPrefixedPath): "acme.io/foo". */
export function domainPrefixedPath(errors: FieldErrorList, at: FieldPath, value: string): void {
  if (value === '') {
    errors.push(required(at));
    return;
  }
  const slash = value.indexOf('/');
  const host = slash < 0 ? '' : value.slice(0, slash);
  const rest = value.slice(slash + 1);
  if (host === '' || rest === '') {
    errors.push(invalid(at, value, 'must be a domain-prefixed path (such as "acme.io/foo")'));
    return;
  }
  for (const message of isDns1123Subdomain(host)) errors.push(invalid(at, host, message));
  if (!httpPathPattern.test(rest))
    errors.push(invalid(at, rest, regexError('Invalid path', "[A-Za-z0-9/\\-._~%!$&'()*+,;=:]+")));
}

/** Reports duplicate names. */
export function unique(errors: FieldErrorList, seen: Set<string>, at: FieldPath, value: string): void {
  if (seen.has(value)) errors.push(duplicate(at, value));
  seen.add(value);
}

// Validates a CRD's names, versions, columns, subresources and conversion. Schemas are validated in schema-rules.ts and
// structural-rules.ts (apiextensions-apiserver/pkg/apis/apiextensions/validation).

import { deepEqual } from '../../../base/lib/deep-equal.ts';
import { type FieldErrorList, type FieldPath, invalid, notSupported, path, required } from '../../api/field-error.ts';
import type {
  CustomResourceDefinition,
  CustomResourceDefinitionNames,
  CustomResourceDefinitionVersion,
  JSONSchemaProps,
} from '../../api/generated/types.ts';
import { isDns1035Label, isDns1123Subdomain } from '../../api/names.ts';
import { isEstablished, validateConversion } from './conversion-validation.ts';
import { schemaErrors } from './schema-rules.ts';
import { maxSelectable, validateColumn, validateSelectable, validateSubresources } from './version-parts.ts';

/** Checks a DNS label, if it is set. */
function checkLabel(errors: FieldErrorList, at: FieldPath, text: string | undefined): void {
  if (!text) return;
  const problems = isDns1035Label(text);
  if (problems.length > 0) errors.push(invalid(at, text, problems.join(',')));
}

function checkKindName(errors: FieldErrorList, at: FieldPath, kind: string | undefined): void {
  if (!kind) return;
  const problems = isDns1035Label(kind.toLowerCase());
  if (problems.length > 0)
    errors.push(invalid(at, kind, `may have mixed case, but should otherwise match: ${problems.join(',')}`));
}

/** `old` is undefined on create. */
export function validateDefinition(
  definition: CustomResourceDefinition,
  old: CustomResourceDefinition | undefined,
): FieldErrorList {
  const { spec, metadata } = definition;
  const { names } = spec;
  const errors: FieldErrorList = [];
  const at = path('spec');
  if (!old && metadata.name !== `${names.plural}.${spec.group}`)
    errors.push(invalid(path('metadata', 'name'), metadata.name, 'must be spec.names.plural+"."+spec.group'));
  validateGroup(errors, at.child('group'), spec.group);
  if (!spec.scope) errors.push(required(at.child('scope')));
  else if (spec.scope !== 'Namespaced' && spec.scope !== 'Cluster')
    errors.push(notSupported(at.child('scope'), spec.scope, ['Cluster', 'Namespaced']));
  for (const [i, version] of (spec.versions ?? []).entries()) {
    if (!version.schema?.openAPIV3Schema)
      errors.push(required(at.child('versions').index(i).child('schema', 'openAPIV3Schema')));
  }
  validateVersions(errors, at, definition, old);
  if (spec.preserveUnknownFields && spec.conversion && spec.conversion.strategy !== 'None') {
    errors.push(
      invalid(
        at.child('conversion', 'strategy'),
        spec.conversion.strategy,
        'must be None if spec.preserveUnknownFields is true',
      ),
    );
  }
  validateConversion(errors, at.child('conversion'), spec.conversion, old);
  if (old) validateImmutableFields(errors, at, definition, old);
  validateStatusNames(errors, definition);
  validateStoredVersions(errors, definition);
  validateApproval(errors, definition, old);
  if (spec.preserveUnknownFields && !old?.spec.preserveUnknownFields) {
    errors.push(
      invalid(
        at.child('preserveUnknownFields'),
        true,
        'cannot set to true, set x-kubernetes-preserve-unknown-fields to true in spec.versions[*].schema instead',
      ),
    );
  }
  return errors;
}

export function validateDefinitionStatus(definition: CustomResourceDefinition): FieldErrorList {
  const errors: FieldErrorList = [];
  validateStatusNames(errors, definition);
  return errors;
}

function validateStatusNames(errors: FieldErrorList, { status }: CustomResourceDefinition): void {
  if (status?.acceptedNames) validateNames(errors, path('status', 'acceptedNames'), status.acceptedNames);
}

/** The fields that determine how objects are stored are immutable. */
function validateImmutableFields(
  errors: FieldErrorList,
  at: FieldPath,
  { spec }: CustomResourceDefinition,
  old: CustomResourceDefinition,
): void {
  const checkUnchanged = (where: FieldPath, value: unknown, before: unknown) => {
    if (value !== before) errors.push(invalid(where, value, 'field is immutable'));
  };
  if (isEstablished(old)) {
    checkUnchanged(at.child('scope'), spec.scope, old.spec.scope);
    checkUnchanged(at.child('names', 'kind'), spec.names.kind, old.spec.names.kind);
  }
  checkUnchanged(at.child('group'), spec.group, old.spec.group);
  checkUnchanged(at.child('names', 'plural'), spec.names.plural, old.spec.names.plural);
}

function validateGroup(errors: FieldErrorList, at: FieldPath, group: string): void {
  if (!group) {
    errors.push(required(at));
    return;
  }
  const problems = isDns1123Subdomain(group);
  if (problems.length > 0) errors.push(invalid(at, group, problems.join(',')));
  else if (!group.includes('.')) errors.push(invalid(at, group, 'should be a domain with at least one dot'));
}

type Part = 'schema' | 'subresources' | 'additionalPrinterColumns' | 'selectableFields';

/** A part that is identical in all versions is validated once, as a top-level field of the spec. */
const isShared = (versions: readonly CustomResourceDefinitionVersion[], part: Part): boolean =>
  versions.every((version) => deepEqual(version[part] ?? null, versions[0]?.[part] ?? null));

function validateVersions(
  errors: FieldErrorList,
  at: FieldPath,
  { spec }: CustomResourceDefinition,
  old: CustomResourceDefinition | undefined,
): void {
  const versions = spec.versions ?? [];
  const [first] = versions;
  const shared = {
    schema: isShared(versions, 'schema'),
    subresources: isShared(versions, 'subresources'),
    additionalPrinterColumns: isShared(versions, 'additionalPrinterColumns'),
    selectableFields: isShared(versions, 'selectableFields'),
  };
  const oldVersionOf = ({ name }: CustomResourceDefinitionVersion) =>
    old?.spec.versions.find((version) => version.name === name);
  for (const [i, version] of versions.entries()) {
    const here = at.child('versions').index(i);
    checkLabel(errors, here.child('name'), version.name);
    for (const problem of deprecationProblems(version))
      errors.push(invalid(here.child('deprecationWarning'), version.deprecationWarning, problem));
    const unsharedParts = { ...version };
    for (const part of Object.keys(shared) as Part[]) {
      if (shared[part]) delete unsharedParts[part];
    }
    const hasStatus = version.subresources?.status !== undefined;
    validateParts(errors, here, here.child('schema'), unsharedParts, version, oldVersionOf(version), hasStatus);
  }

  if (new Set(versions.map(({ name }) => name)).size < versions.length)
    errors.push(invalid(at.child('versions'), shownVersions(versions, shared), 'must contain unique version names'));
  if (versions.filter(({ storage }) => storage).length !== 1) {
    errors.push(
      invalid(
        at.child('versions'),
        shownVersions(versions, shared),
        'must have exactly one version marked as storage version',
      ),
    );
  }
  if (first) checkLabel(errors, at.child('version'), first.name);
  for (const field of ['plural', 'singular', 'kind', 'listKind'] as const) {
    if (!spec.names[field]) errors.push(required(at.child('names', field)));
  }
  validateNames(errors, at.child('names'), spec.names);

  if (!first) return;
  const sharedParts = { ...first };
  for (const part of Object.keys(shared) as Part[]) {
    if (!shared[part]) delete sharedParts[part];
  }
  const hasStatus = versions.some(({ subresources }) => subresources?.status !== undefined);
  validateParts(errors, at, at.child('validation'), sharedParts, first, oldVersionOf(first), hasStatus);
}

/** Versions as upstream prints them in errors: the internal type, without the shared parts. */
const shownVersions = (versions: readonly CustomResourceDefinitionVersion[], shared: Record<Part, boolean>) =>
  versions.map((version) => ({
    Name: version.name,
    Served: version.served,
    Storage: version.storage,
    Deprecated: version.deprecated ?? false,
    DeprecationWarning: version.deprecationWarning ?? null,
    Schema: shared.schema ? null : (version.schema ?? null),
    Subresources: shared.subresources ? null : (version.subresources ?? null),
    AdditionalPrinterColumns: shared.additionalPrinterColumns ? null : (version.additionalPrinterColumns ?? null),
    SelectableFields: shared.selectableFields ? null : (version.selectableFields ?? null),
  }));

const unprintableCharacter = /[^\p{L}\p{M}\p{N}\p{P}\p{S} ]/u;

function deprecationProblems({ deprecated, deprecationWarning: text }: CustomResourceDefinitionVersion): string[] {
  if (text === undefined) return [];
  if (!deprecated) return ['can only be set for deprecated versions'];
  const problems: string[] = [];
  if (new TextEncoder().encode(text).length > 256) problems.push('must be <= 256 characters long');
  if (text === '') problems.push('must not be an empty string');
  const unprintable = unprintableCharacter.exec(text);
  if (unprintable) {
    const index = new TextEncoder().encode(text.slice(0, unprintable.index)).length;
    problems.push(`must only contain printable UTF-8 characters; non-printable character found at index ${index}`);
  }
  return problems;
}

/** `part` holds the fields to validate at this path; `whole` is the complete version. */
function validateParts(
  errors: FieldErrorList,
  at: FieldPath,
  schemaAt: FieldPath,
  part: Partial<CustomResourceDefinitionVersion>,
  whole: CustomResourceDefinitionVersion,
  before: CustomResourceDefinitionVersion | undefined,
  hasStatus: boolean,
): void {
  const root = part.schema?.openAPIV3Schema as JSONSchemaProps | undefined;
  if (root && !(before && deepEqual(before.schema, part.schema)))
    errors.push(...schemaErrors(root, schemaAt.child('openAPIV3Schema'), hasStatus));
  validateSubresources(errors, at.child('subresources'), part.subresources);
  for (const [i, column] of (part.additionalPrinterColumns ?? []).entries())
    validateColumn(errors, at.child('additionalPrinterColumns').index(i), column);
  const { selectableFields: fields } = part;
  const schema = whole.schema?.openAPIV3Schema as JSONSchemaProps | undefined;
  const isExcessUnchanged =
    (before?.selectableFields ?? []).length > maxSelectable && deepEqual(before?.selectableFields, fields);
  if (schema && fields) validateSelectable(errors, at.child('selectableFields'), fields, schema, isExcessUnchanged);
}

function validateNames(errors: FieldErrorList, at: FieldPath, names: CustomResourceDefinitionNames): void {
  checkLabel(errors, at.child('plural'), names.plural);
  checkLabel(errors, at.child('singular'), names.singular);
  checkKindName(errors, at.child('kind'), names.kind);
  checkKindName(errors, at.child('listKind'), names.listKind);
  for (const [i, name] of (names.shortNames ?? []).entries()) checkLabel(errors, at.child('shortNames').index(i), name);
  if (names.kind && names.kind === names.listKind)
    errors.push(invalid(at.child('listKind'), names.listKind, 'kind and listKind may not be the same'));
  for (const [i, name] of (names.categories ?? []).entries()) checkLabel(errors, at.child('categories').index(i), name);
}

const urlPattern = /^[a-zA-Z][a-zA-Z0-9+.-]*:\/\/[^/]+/;
const protectedGroup = /(^|\.)(k8s|kubernetes)\.io$/;
const approval = 'api-approved.kubernetes.io';

function approvalState(given: string | undefined): 'missing' | 'bypassed' | 'approved' | 'invalid' {
  if (!given) return 'missing';
  if (given.startsWith('unapproved')) return 'bypassed';
  return urlPattern.test(given) ? 'approved' : 'invalid';
}

/** Groups under k8s.io and kubernetes.io require the API approval annotation. */
function validateApproval(
  errors: FieldErrorList,
  { metadata, spec }: CustomResourceDefinition,
  old: CustomResourceDefinition | undefined,
): void {
  if (!protectedGroup.test(spec.group)) return;
  const given = metadata.annotations?.[approval];
  if (old && approvalState(old.metadata.annotations?.[approval]) === approvalState(given)) return;
  const at = path('metadata', 'annotations').key(approval);
  if (!given) {
    errors.push(
      required(
        at,
        'protected groups must have approval annotation "api-approved.kubernetes.io", see https://github.com/kubernetes/enhancements/pull/1111',
      ),
    );
  } else if (approvalState(given) === 'invalid') {
    errors.push(
      invalid(
        at,
        given,
        'protected groups must have approval annotation "api-approved.kubernetes.io" with either a URL or a reason starting with "unapproved", see https://github.com/kubernetes/enhancements/pull/1111',
      ),
    );
  }
}

function validateStoredVersions(errors: FieldErrorList, { spec, status }: CustomResourceDefinition): void {
  const stored = status?.storedVersions ?? [];
  const at = path('status', 'storedVersions');
  if (stored.length === 0) {
    errors.push(invalid(at, null, 'must have at least one stored version'));
    return;
  }
  const versions = spec.versions ?? [];
  for (const { name, storage } of versions) {
    if (storage && !stored.includes(name)) errors.push(invalid(at, stored, `must have the storage version ${name}`));
  }
  for (const [i, name] of stored.entries()) {
    if (!versions.some((version) => version.name === name)) {
      errors.push(
        invalid(
          at.index(i),
          name,
          `missing from spec.versions; ${name} was previously a storage version, and must remain in spec.versions until a storage migration ensures no data remains persisted in ${name} and removes ${name} from status.storedVersions`,
        ),
      );
    }
  }
}

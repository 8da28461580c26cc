// Validates access reviews (pkg/apis/authorization/validation).

import { type FieldErrorList, type FieldPath, invalid, path, required } from '../../api/field-error.ts';
import type { LabelSelectorRequirement, NonResourceAttributes, ResourceAttributes } from '../../api/generated/types.ts';
import { isQualifiedName } from '../../api/names.ts';
import { checkSetOperator } from '../../api/validation/common.ts';
import type { KubeObject } from '../object.ts';

export interface AccessSpec {
  resourceAttributes?: ResourceAttributes;
  nonResourceAttributes?: NonResourceAttributes;
  user?: string;
  uid?: string;
  groups?: string[];
  extra?: Record<string, string[]>;
}

const at = path('spec');

export function reviewErrors(
  kind: 'SubjectAccessReview' | 'LocalSubjectAccessReview' | 'SelfSubjectAccessReview',
  review: KubeObject,
  namespace: string,
): FieldErrorList {
  const errors: FieldErrorList = [];
  const spec = (review['spec'] ?? {}) as AccessSpec;
  const { resourceAttributes: resource, nonResourceAttributes: nonResource } = spec;
  if (resource && nonResource)
    errors.push(
      invalid(
        at.child('nonResourceAttributes'),
        { Path: nonResource.path ?? '', Verb: nonResource.verb ?? '' },
        'cannot be specified in combination with resourceAttributes',
      ),
    );
  if (!resource && !nonResource)
    errors.push(
      invalid(
        at.child('resourceAttributes'),
        null,
        'exactly one of nonResourceAttributes or resourceAttributes must be specified',
      ),
    );
  if (kind !== 'SelfSubjectAccessReview' && !spec.user && !spec.groups?.length)
    errors.push(invalid(at.child('user'), '', 'at least one of user or group must be specified'));
  selectorErrors(errors, resource?.fieldSelector, at.child('resourceAttributes', 'fieldSelector'), 'field');
  selectorErrors(errors, resource?.labelSelector, at.child('resourceAttributes', 'labelSelector'), 'label');
  const local = kind === 'LocalSubjectAccessReview';
  metadataErrors(errors, review, local);
  if (!local) return errors;
  if (resource && (resource.namespace ?? '') !== namespace)
    errors.push(
      invalid(at.child('resourceAttributes', 'namespace'), resource.namespace ?? '', 'must match metadata.namespace'),
    );
  if (nonResource)
    errors.push(
      invalid(
        at.child('nonResourceAttributes'),
        { Path: nonResource.path ?? '', Verb: nonResource.verb ?? '' },
        'disallowed on this kind of request',
      ),
    );
  return errors;
}

/** Reviews are not stored, so their metadata must be empty. */
function metadataErrors(errors: FieldErrorList, { metadata }: KubeObject, local: boolean): void {
  const entries = Object.entries(metadata).filter(([, value]) => value !== '' && value !== undefined && value !== null);
  const forbiddenFields = entries.filter(([field]) => field !== 'managedFields' && !(local && field === 'namespace'));
  if (forbiddenFields.length > 0)
    errors.push(
      invalid(
        path('metadata'),
        Object.fromEntries(entries),
        local ? 'must be empty except for namespace' : 'must be empty',
      ),
    );
}

interface Selector {
  rawSelector?: string;
  requirements?: Pick<LabelSelectorRequirement, 'key' | 'operator' | 'values'>[];
}

/** Unknown operators are allowed, because the client may be newer than the server. */
function selectorErrors(
  errors: FieldErrorList,
  selector: Selector | undefined,
  where: FieldPath,
  type: 'field' | 'label',
): void {
  if (!selector) return;
  const { rawSelector = '', requirements = [] } = selector;
  if (rawSelector !== '' && requirements.length > 0)
    errors.push(invalid(where.child('rawSelector'), rawSelector, 'may not specified at the same time as requirements'));
  if (rawSelector === '' && requirements.length === 0)
    errors.push(
      required(where.child('requirements'), `when ${where} is specified, requirements or rawSelector is required`),
    );
  for (const [i, { key = '', operator, values = [] }] of requirements.entries()) {
    const here = where.child('requirements').index(i);
    if (type === 'field' && key === '') errors.push(required(here.child('key'), 'must be specified'));
    checkSetOperator(errors, here, operator, values);
    if (type === 'label')
      for (const message of isQualifiedName(key)) errors.push(invalid(here.child('key'), key, message));
  }
}

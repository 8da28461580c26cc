// Keeps stored objects usable after validation has become stricter: an error that an object had when it was stored
// does not block a write. A new object, or a new error in a stored one, is refused.

import { restoreHeader } from '../../api/endpoints/restore.ts';
import { type FieldError, type FieldErrorList, renderError } from '../../api/field-error.ts';
import type { RequestContext } from '../request/context.ts';
import type { ResourceInfo } from './resource.ts';

const runtimeClassToleration = /^scheduling\.tolerations\[\d+\]$/;
const celExpression = /\.(rule|expression|\w+Expression)$/;

/** What earlier releases stored: duplicate tolerations, and CEL with literals that no longer compile. */
const mayBeStored = ({ type, field }: FieldError): boolean =>
  (type === 'FieldValueDuplicate' && runtimeClassToleration.test(field)) ||
  (type === 'FieldValueInvalid' && celExpression.test(field));

/** The errors of a write, without those of the stored object that it updates or copies. */
export function withoutStoredErrors(
  errors: FieldErrorList,
  resource: ResourceInfo,
  context: RequestContext,
  validateOld: () => FieldErrorList = () => [],
): FieldErrorList {
  if (resource.custom || !errors.some(mayBeStored)) return errors;
  const stored = copiesStoredObject(resource, context) ? errors : validateOld();
  const ignored = new Set(stored.filter(mayBeStored).map(renderError));
  return errors.filter((error) => !ignored.has(renderError(error)));
}

function copiesStoredObject({ kind }: ResourceInfo, { request, user }: RequestContext): boolean {
  const isFromTemplate = kind === 'ResourceClaim' && user.name === 'system:kube-controller-manager';
  return isFromTemplate || (request.headers.has(restoreHeader) && user.groups.includes('system:masters'));
}

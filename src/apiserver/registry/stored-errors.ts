// Keeps stored objects usable after validation has become stricter: an error that an object had when it was stored
// does not block a write. A new object, or a new error in a stored one, is refused.

import { restoreHeader } from '../../api/endpoints/restore.ts';
import { type FieldErrorList, renderError } from '../../api/field-error.ts';
import type { RequestContext } from '../request/context.ts';
import type { ResourceInfo } from './resource.ts';

/** The API groups in which earlier releases stored what is refused now: duplicate tolerations, and CEL literals. */
const stricterGroups = ['node.k8s.io', 'admissionregistration.k8s.io', 'apiextensions.k8s.io', 'resource.k8s.io'];

/** The errors of an update, without those that the stored object has. */
export function updateErrors(
  { group }: ResourceInfo,
  errors: FieldErrorList,
  validateStored: () => FieldErrorList,
): FieldErrorList {
  if (errors.length === 0 || !stricterGroups.includes(group)) return errors;
  const stored = new Set(validateStored().map(renderError));
  return errors.filter((error) => !stored.has(renderError(error)));
}

/** The errors of a new object. A copy of a stored one needs only valid metadata, from which its key is built. */
export function createErrors(resource: ResourceInfo, errors: FieldErrorList, context: RequestContext): FieldErrorList {
  if (!stricterGroups.includes(resource.group) || !copiesStoredObject(resource, context)) return errors;
  return errors.filter(({ field }) => field.startsWith('metadata'));
}

function copiesStoredObject({ kind }: ResourceInfo, { request, user }: RequestContext): boolean {
  const isFromTemplate = kind === 'ResourceClaim' && user.name === 'system:kube-controller-manager';
  return isFromTemplate || (request.headers.has(restoreHeader) && user.groups.includes('system:masters'));
}

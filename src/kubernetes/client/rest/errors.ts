// Predicates on ApiError (src/kubernetes/api/status.ts), which wraps a failed request's Status. Upstream:
// k8s.io/apimachinery/pkg/api/errors.
//
// A request without a response rejects with fetch's TypeError instead. The outcome of a write is then unknown.

import { ApiError } from '../../api/status.ts';

export {
  ApiError,
  ignoreAlreadyExists,
  ignoreNotFound,
  isAlreadyExists,
  isConflict,
  isForbidden,
  isInvalid,
  isNotFound,
} from '../../api/status.ts';

/** 410: the requested resourceVersion has been compacted, so the client must relist. */
export function isExpired(error: unknown): boolean {
  return error instanceof ApiError && (error.reason === 'Expired' || error.reason === 'Gone' || error.code === 410);
}

/** Whether the Status has a cause of this type, such as "NamespaceTerminating". */
export function hasStatusCause(error: unknown, type: string): boolean {
  return error instanceof ApiError && (error.status.details?.causes ?? []).some((cause) => cause.reason === type);
}

/** 504 with cause ResourceVersionTooLarge: this server has not yet seen the requested revision. */
export function isTooLargeResourceVersion(error: unknown): boolean {
  return hasStatusCause(error, 'ResourceVersionTooLarge');
}

/** Whether a retry may succeed: the server failed, is overloaded or did not respond. */
export const isTransient = (error: unknown): boolean =>
  error instanceof ApiError
    ? error.code >= 500 || error.code === 429
    : error instanceof TypeError || error instanceof DOMException;

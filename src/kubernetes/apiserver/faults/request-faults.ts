// The faults that can be injected into a client's request, and how each is applied.

import { ResponseLostError } from '../../../base/lib/http/fetch-errors.ts';
import {
  type ApiError,
  newConflict,
  newExpired,
  newForbidden,
  newInternalError,
  newNotFound,
  newServiceUnavailable,
  newTimeout,
  newTooManyRequests,
  newUnauthorized,
  optimisticLockMessage,
} from '../../api/status.ts';
import type { RequestInfo } from '../request/request-info.ts';
import type { WatchFault } from './watch-faults.ts';

export type RequestFault =
  /** The request has no effect, and fails with this status code. Default: 500. */
  | { fault: 'error'; code?: ErrorCode }
  /** The request has no effect, and fails as if another client had just changed the object. */
  | { fault: 'conflict' }
  /** The request takes effect, and the connection is dropped before the response. */
  | { fault: 'lostResponse' };

/** Decides the faults of an API server's clients. `user` is the name after any impersonation. */
export interface RequestFaultPolicy {
  /** Called once for each authenticated request. */
  request(user: string, info: RequestInfo): Promise<RequestFault | undefined> | undefined;
  /** Called for each chunk of events, also on watches that were opened before the policy was set. */
  watch(user: string, info: RequestInfo): WatchFault | undefined;
}

const message = 'injected fault';

export const injectedErrors = {
  401: () => newUnauthorized(),
  403: (info) => newForbidden(info, info.name, message),
  404: (info) => newNotFound(info, info.name),
  410: () => newExpired(message),
  429: () => newTooManyRequests(message),
  500: () => newInternalError(message),
  503: () => newServiceUnavailable(message),
  504: () => newTimeout(message),
} satisfies Record<number, (info: RequestInfo) => ApiError>;

type ErrorCode = keyof typeof injectedErrors;

/** The error to respond with instead of serving the request. Undefined if it is to be served. */
export function errorOf(fault: RequestFault, info: RequestInfo): ApiError | undefined {
  if (fault.fault === 'error') return injectedErrors[fault.code ?? 500](info);
  return fault.fault === 'conflict' ? newConflict(info, info.name, optimisticLockMessage) : undefined;
}

/** Discards a response. Every transport drops the connection when a handler throws this error. */
export function loseResponse(response: Response): never {
  response.body?.cancel().catch(() => {});
  throw new ResponseLostError();
}

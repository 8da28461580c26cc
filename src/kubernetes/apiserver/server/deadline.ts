// Enforces the query parameter `timeout` (apiserver/pkg/endpoints/filters/request_deadline.go and
// pkg/server/filters/timeout.go). It runs on the cluster's clock, so no request expires while the cluster is paused.

import { newTimeout } from '../../api/status.ts';
import type { RequestContext } from '../request/context.ts';
import { timeoutOf } from '../request/query.ts';

/** Rejects with Timeout if `serve` takes too long. A write that has passed admission may still be stored. */
export function withDeadline(context: RequestContext, serve: () => Promise<Response>): Promise<Response> {
  const timeout = timeoutOf(context.url.searchParams);
  if (timeout <= 0) return serve();
  const deadline = new AbortController();
  context.deadline = deadline.signal;
  return new Promise((resolve, reject) => {
    const cancel = context.env.clock.after(timeout, () => {
      deadline.abort(newTimeout('request did not complete within the allotted timeout'));
      reject(deadline.signal.reason);
    });
    serve().then(resolve, reject).finally(cancel);
  });
}

// Per-request state: the user, request info, trace span, warnings and audit annotations.

import type { Env } from '../../../base/env/env.ts';
import type { TraceContext } from '../../../base/env/trace.ts';
import type { RequestFacts } from '../../../base/env/trace-payloads/payloads.ts';
import type { RequestAudit } from '../audit/request-audit.ts';
import type { Flow } from '../flowcontrol/classifier.ts';
import type { KubeObject } from '../object.ts';
import type { Entry } from '../storage/entry.ts';
import type { RequestInfo } from './request-info.ts';

export interface UserInfo {
  name: string;
  uid: string;
  groups: string[];
  extra: Record<string, string[]>;
}

export interface RequestContext {
  env: Env;
  request: Request;
  url: URL;
  info: RequestInfo;
  user: UserInfo;
  /** The server span of this request. */
  span: TraceContext;
  /** The client's span, from traceparent. */
  parentSpanId: string | undefined;
  /** Warning headers for the response (RFC 7234, code 299). */
  warnings: Set<string>;
  /** Aborts when the request's `timeout` has passed. */
  deadline?: AbortSignal;
  /** The flow control classification. Unset before authentication and for long-running requests. */
  flow?: Flow;
  /** Set once the request has passed authorization. */
  authorized?: boolean;
  /** Set if an injected fault loses the response. */
  losesResponse?: boolean;
  audit?: RequestAudit | undefined;
  /** Audit annotations. */
  annotations?: Map<string, string>;
  /** Filled in while the request is served, if it is traced. */
  facts?: RequestFacts;
  /** Called after each update that the request stored. */
  onUpdate?(old: KubeObject, stored: Entry): void;
  /** Set for the editor's reads and dry runs, which must not reach etcd, a webhook or the trace. */
  background?: { assumed: readonly KubeObject[] };
}

/** The API server's identity for its own writes, such as bootstrapping. */
export const loopbackUser: UserInfo = {
  name: 'system:apiserver',
  uid: '',
  groups: ['system:authenticated', 'system:masters'],
  extra: {},
};

/** Attributes a status write that is a side effect of a request to the API server instead of the client. */
export const ownStatusWrite = (context: RequestContext): RequestContext => ({
  ...context,
  user: loopbackUser,
  info: { ...context.info, verb: 'update', subresource: 'status' },
});

// The handler chain: authentication, authorization, dispatch (apiserver/pkg/server/config.go,
// DefaultBuildHandlerChain).
//
// Invariant: every error becomes a Status response. It throws only if an injected fault loses the response.

import { randomUuid } from '../../../base/env/random.ts';
import { parseTraceparent } from '../../../base/env/trace.ts';
import { since } from '../../../base/lib/async/date-steps.ts';
import { setHeader } from '../../../base/lib/http/buffered-http.ts';
import { requestTargetError } from '../../api/endpoints/request-target.ts';
import { storageGenerationHeader } from '../../api/endpoints/storage-prefix.ts';
import { newBadRequest } from '../../api/status.ts';
import { formatMicroTime } from '../../api/time.ts';
import { passOnToRemote } from '../apiregistration/aggregator.ts';
import { anonymous } from '../auth/authenticator.ts';
import { attributesOf, demand } from '../auth/authorizer.ts';
import { impersonate } from '../auth/impersonation.ts';
import { errorOf, loseResponse } from '../faults/request-faults.ts';
import { detectBackground } from '../request/background.ts';
import type { RequestContext } from '../request/context.ts';
import { type Negotiated, negotiate } from '../request/negotiate.ts';
import { lacksProtobuf, loadProtobuf, protobuf } from '../request/protobuf/load.ts';
import { parseRequestInfo, type RequestInfo } from '../request/request-info.ts';
import { asApiError, errorResponse } from '../request/respond.ts';
import { loadYaml, usesYaml, yaml } from '../request/yaml.ts';
import type { Core } from './core.ts';
import { withDeadline } from './deadline.ts';
import { serveResource } from './dispatch.ts';
import { servePath } from './paths.ts';

const longRunning = new Set(['exec', 'attach', 'portforward', 'proxy', 'log']);
const isLongRunning = ({ verb, subresource }: RequestInfo) => verb === 'watch' || longRunning.has(subresource);
const maxFactLength = 300;
const invalidEscape = /%(?![0-9a-fA-F]{2})/;
const controlCharacter = /\p{Cc}/u;

/** Serves one request. */
export async function handle(core: Core, request: Request): Promise<Response> {
  const { env } = core;
  const url = new URL(request.url);
  const info = parseRequestInfo(request.method, url);
  const parent = parseTraceparent(request.headers.get('traceparent'));
  const context: RequestContext = {
    env,
    request,
    url,
    info,
    user: anonymous,
    span: env.trace.span(parent),
    parentSpanId: parent?.spanId,
    warnings: new Set(),
    annotations: new Map(),
  };
  if (env.trace.wants('request')) {
    const fieldManager = url.searchParams.get('fieldManager')?.slice(0, maxFactLength);
    const userAgent = request.headers.get('user-agent') ?? '';
    const session = request.headers.get('kubectl-session')?.slice(0, maxFactLength);
    context.facts = {
      method: request.method,
      userAgent,
      ...(fieldManager && { fieldManager }),
      ...(session && { session }),
    };
  }
  // A client-supplied ID is used verbatim (filters/audit_init.go).
  const auditId = request.headers.get('audit-id') || randomUuid(env.random);
  const began = env.clock.now();
  core.metrics.begin(context);
  context.audit = core.auditLog?.begin(context, auditId);
  let response: Response;
  try {
    if (usesYaml(request)) await loadYaml();
    if (lacksProtobuf(request)) await loadProtobuf();
    response = await (isLongRunning(info) ? serve(core, context) : withDeadline(context, () => serve(core, context)));
  } catch (error) {
    response = errorResponse(error, errorForm(core, context));
    if (context.facts) {
      const { reason = '', message = '' } = asApiError(error).status;
      Object.assign(context.facts, { reason, message: message.slice(0, maxFactLength) });
    }
  }
  core.metrics.end(core, context, response.status, since(env.clock, began));
  response = context.audit?.responded(response, isLongRunning(info)) ?? response;
  if (context.warnings.size > 0) warn(response, context.warnings);
  if (env.trace.wants('request') && !context.background) audit(core, context, response, auditId, began);
  setHeader(response, 'audit-id', auditId);
  if (core.config.storageGeneration !== undefined && info.verb === 'watch')
    setHeader(response, storageGenerationHeader, String(core.config.storageGeneration));
  if (response.status === 401 || response.status === 403) setHeader(response, 'x-content-type-options', 'nosniff');
  if (context.flow) {
    setHeader(response, 'x-kubernetes-pf-flowschema-uid', context.flow.schema);
    setHeader(response, 'x-kubernetes-pf-prioritylevel-uid', context.flow.level);
  }
  return context.losesResponse ? loseResponse(response) : response;
}

// The total character limit for warnings, and the limit for each once the total is exceeded (filters/warning.go).
const maxTotalWarningLength = 4096;
const maxWarningLength = 256;

/** Adds UTF-8 encoded Warning headers, dropping any with control characters (recorder.AddWarning). */
function warn(response: Response, warnings: ReadonlySet<string>): void {
  const texts = [...warnings].filter((text) => !controlCharacter.test(text)).map((text) => [...text]);
  const totalLength = texts.reduce((sum, { length }) => sum + length, 0);
  const limit = totalLength > maxTotalWarningLength ? maxWarningLength : maxTotalWarningLength;
  let left = maxTotalWarningLength;
  for (const text of texts) {
    if (left <= 0) return;
    const shown = text.slice(0, limit);
    left -= shown.length;
    const escaped = shown.join('').replace(/["\\]/g, '\\$&');
    const bytes = String.fromCharCode(...new TextEncoder().encode(escaped));
    response.headers.append('warning', `299 - "${bytes}"`);
  }
}

/** The negotiated encoding for errors, or undefined if none is acceptable. */
function errorForm({ catalog }: Core, { request, url, info }: RequestContext): Negotiated | undefined {
  const custom = info.isResource && catalog.find(info.group, info.version, info.resource)?.resource.custom === true;
  try {
    const form = negotiate(request, url, [], !custom);
    // These throw if the serializer was not loaded.
    if (form.encoding === 'yaml') yaml();
    if (form.encoding === 'protobuf') protobuf();
    return form;
  } catch {
    return undefined;
  }
}

async function serve(core: Core, context: RequestContext): Promise<Response> {
  const { info, request } = context;
  context.user = await core.authenticator.authenticate(request);
  detectBackground(context);
  context.audit?.authenticated();
  await impersonate(core, context);
  // The editor's background requests are not the user's, and must not use up a fault.
  const deciding = context.background ? undefined : core.config.faults?.()?.request(context.user.name, info);
  const fault = deciding && (await deciding);
  if (fault) {
    context.annotations?.set('drydock.dev/injected-fault', fault.fault);
    const error = errorOf(fault, info);
    if (error) throw error;
    context.losesResponse = true;
  }
  if (!longRunning.has(info.subresource)) context.flow = core.flows.classify(context.user, info);
  if (invalidEscape.test(info.path)) throw newBadRequest(`invalid URL escape in ${JSON.stringify(info.path)}`);
  const misrouted = requestTargetError(request.method, request.url);
  if (misrouted) throw misrouted;
  const attributes = attributesOf(context.user, info, context.url.searchParams);
  context.audit?.authorizing(attributes);
  try {
    demand(core.authorizer, attributes);
  } catch (error) {
    core.failures.denied(context, attributes);
    throw error;
  }
  context.authorized = true;
  // Admission and strategies write other objects with copies of the context.
  context.onUpdate = (old, stored) => {
    if (old.metadata.name === info.name) core.failures.updated(context, old, stored);
  };
  const remoteResponse = passOnToRemote(core, context);
  if (remoteResponse) return remoteResponse;
  return info.isResource ? serveResource(core, context) : servePath(core, context);
}

/** The audit event of one request, at level Metadata (audit.k8s.io/v1 Event). */
function audit({ env }: Core, context: RequestContext, response: Response, auditID: string, began: number): void {
  const { info, request, url, user, span, parentSpanId } = context;
  const objectRef = info.isResource && {
    resource: info.resource,
    ...(info.namespace && { namespace: info.namespace }),
    ...(info.name && { name: info.name }),
    ...(info.group && { apiGroup: info.group }),
    apiVersion: info.version,
    ...(info.subresource && { subresource: info.subresource }),
  };
  env.trace.record({
    gate: 'request',
    context: span,
    ...(parentSpanId !== undefined && { parentSpanId }),
    intents: [{ type: 'request', method: request.method, path: url.pathname }],
    detail: {
      auditID,
      stage: isLongRunning(info) ? 'ResponseStarted' : 'ResponseComplete',
      verb: info.verb,
      requestURI: url.pathname + url.search,
      user: user.name,
      groups: user.groups,
      userAgent: request.headers.get('user-agent') ?? '',
      ...(objectRef && { objectRef }),
      responseStatus: response.status,
      requestReceivedTimestamp: formatMicroTime(began),
      milliseconds: since(env.clock, began),
      ...(context.facts && { facts: context.facts }),
      ...(context.annotations?.size && { annotations: Object.fromEntries(context.annotations) }),
    },
  });
}

// The audit events of one request, one for each stage (apiserver/pkg/endpoints/filters/audit.go).

import { attempt } from '../../../base/lib/errors.ts';
import { contentOf } from '../../../base/lib/http/buffered-http.ts';
import { channelStreamType } from '../../../base/lib/http/channel-stream.ts';
import type { Status } from '../../api/generated/types.ts';
import { formatMicroTime } from '../../api/time.ts';
import type { Answer } from '../admission/webhooks/call.ts';
import type { AuthorizationAttributes } from '../auth/authorizer.ts';
import { defaults } from '../config.ts';
import type { KubeObject } from '../object.ts';
import { bodyText, type Content } from '../request/body.ts';
import type { RequestContext, UserInfo } from '../request/context.ts';
import { convertedFrom } from '../request/respond.ts';
import type { Core } from '../server/core.ts';
import { ruleFor } from './policy.ts';

/** Larger bodies are left out. This is upstream's default with --audit-log-truncate-enabled. */
const maxBodyLength = 100 * 1024;

const switchingProtocols = 101;

const overlongUserAgent = /^(?<kept>.{1024}).+/;
const ipAddresses = /[\da-f]*[.:][\da-f.:]+/gi;

const nonEmpty = (fields: object) => Object.fromEntries(Object.entries(fields).filter(([, value]) => value));

function userOf({ name, uid, groups, extra }: UserInfo) {
  const hasExtra = Object.keys(extra).length > 0;
  return nonEmpty({ username: name, uid, groups, extra: hasExtra ? extra : undefined });
}

function dropManagedFields(object: Partial<KubeObject> | undefined): void {
  delete object?.metadata?.managedFields;
  const isCollection = /(List|^Table)$/.test(object?.kind ?? '');
  const children = object?.['items'] ?? object?.['rows'];
  if (!isCollection || !Array.isArray(children)) return;
  for (const child of children) dropManagedFields(child?.object ?? child);
}

/** The structured fields that the legacy format prints. */
export interface AuditEvent extends Record<string, unknown> {
  user?: { username?: string; groups?: string[] };
  impersonatedUser?: AuditEvent['user'];
  sourceIPs?: string[];
  objectRef?: { namespace?: string };
  responseStatus?: { code: number };
}

export type RequestAudit = ReturnType<typeof auditRequest>;

export function auditRequest(core: Core, context: RequestContext, auditID: string, write: (event: AuditEvent) => void) {
  const { request, url, info, annotations = new Map<string, string>() } = context;
  const { resource, namespace, name, group, version, subresource, verb } = info;
  const userAgent = request.headers.get('user-agent')?.replace(overlongUserAgent, '$<kept>...TRUNCATED');
  const forwarded = request.headers.get('x-forwarded-for')?.match(ipAddresses) ?? [];
  // The keys are in upstream's order. `decoded` fills in uid and resourceVersion from the request's object.
  const ref = { resource, namespace, name, uid: '', apiGroup: group, apiVersion: version, resourceVersion: '' };
  const requestReceivedTimestamp = formatMicroTime(core.env.clock.now());
  const results: { responseStatus?: object; requestObject?: KubeObject; responseObject?: KubeObject } = {};
  let rule = ruleFor(core.config.audit!.policy, info);
  let user: UserInfo | undefined;

  function log(stage: string): void {
    if (rule.level === 'None' || rule.omitStages?.includes(stage)) return;
    const omitsPatches = rule.level === 'Metadata';
    const shown = [...annotations].filter(([key]) => !(omitsPatches && key.startsWith('patch.webhook.')));
    shown.sort(([a], [b]) => (a < b ? -1 : 1));
    const isImpersonating = user !== undefined && user !== context.user;
    const { responseStatus, ...bodies } = results;
    const event = {
      kind: 'Event',
      apiVersion: 'audit.k8s.io/v1',
      level: rule.level,
      auditID,
      stage,
      requestURI: url.pathname + url.search,
      verb,
      user: user ? userOf(user) : {},
      impersonatedUser: isImpersonating ? userOf(context.user) : undefined,
      // Requests carry no address, so all come from the load balancer.
      sourceIPs: [...forwarded, defaults.advertiseAddress],
      userAgent,
      objectRef: info.isResource ? nonEmpty({ ...ref, subresource }) : undefined,
      responseStatus,
      ...bodies,
      requestReceivedTimestamp,
      stageTimestamp: formatMicroTime(core.env.clock.now()),
      annotations: shown.length > 0 ? Object.fromEntries(shown) : undefined,
    };
    write(nonEmpty(event));
  }

  function recordBody(
    field: 'requestObject' | 'responseObject',
    json: Content | undefined,
    { isPatch = false } = {},
  ): void {
    if (!rule.level.startsWith('Request') || results[field]) return;
    if (json === undefined || json.length > maxBodyLength) annotations.set('audit.k8s.io/truncated', 'true');
    else results[field] = attempt(() => JSON.parse(bodyText(json)));
    if (rule.omitManagedFields && !isPatch) dropManagedFields(results[field]);
  }

  return {
    /** The policy applies to this user, not to one that it impersonates. */
    authenticated(): void {
      user = context.user;
      rule = context.background ? { level: 'None' } : ruleFor(core.config.audit!.policy, info, user);
      log('RequestReceived');
    },
    authorizing(attributes: AuthorizationAttributes): void {
      const { decision, reason } = core.authorizer.authorize(attributes);
      annotations.set('authorization.k8s.io/decision', decision === 'allow' ? decision : 'forbid');
      annotations.set('authorization.k8s.io/reason', reason);
    },
    /** Takes the request's object with its defaults, before admission. */
    decoded(object: Partial<KubeObject>): void {
      for (const key of ['namespace', 'name', 'uid', 'resourceVersion'] as const)
        ref[key] ||= object.metadata?.[key] ?? '';
      if (rule.level.startsWith('Request')) recordBody('requestObject', JSON.stringify(object));
    },
    patched: (patch: Content) => recordBody('requestObject', patch, { isPatch: true }),
    webhookCalled(
      round: number,
      index: number,
      names: Record<string, string>,
      mutated: boolean,
      answer?: Answer,
    ): void {
      const key = `webhook.admission.k8s.io/round_${round}_index_${index}`;
      const patch = attempt(() => JSON.parse(answer?.patch ?? ''));
      annotations.set(`mutation.${key}`, JSON.stringify({ ...names, mutated }));
      if (patch?.length) annotations.set(`patch.${key}`, JSON.stringify({ ...names, patch, patchType: 'JSONPatch' }));
      if (!answer) annotations.set(`failed-open.mutation.${key}`, names['webhook']!);
    },
    /** Returns the response to send. A stream is wrapped, to notice its end. */
    responded(response: Response, isLongRunning: boolean): Response {
      if (rule.level === 'None') return response;
      const json = convertedFrom.get(response) ?? contentOf(response);
      const mayBeStatus = !response.ok || verb === 'delete' || (verb === 'create' && subresource);
      const body = json && mayBeStatus ? attempt(() => JSON.parse(bodyText(json))) : undefined;
      const { status, message, reason, details }: Status = body?.kind === 'Status' ? body : {};
      const code = response.headers.get('content-type') === channelStreamType ? switchingProtocols : response.status;
      results.responseStatus = { metadata: {}, status, message, reason, details, code };
      const hasObject = status || (info.path.startsWith('/api') && !isLongRunning);
      if (rule.level === 'RequestResponse' && hasObject) recordBody('responseObject', json);
      if (isLongRunning || !user) log('ResponseStarted');
      const isDeprecated = context.authorized && core.catalog.find(group, version, resource)?.resource.deprecation;
      if (isDeprecated) annotations.set('k8s.io/deprecated', 'true');

      const complete = () => {
        if (user) log('ResponseComplete');
      };
      if (isLongRunning && !json && response.body) {
        const stream = new TransformStream();
        response.body.pipeTo(stream.writable).then(complete, complete);
        return new Response(stream.readable, response);
      }
      complete();
      return response;
    },
  };
}

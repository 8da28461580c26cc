// Applies AuthorizationPolicies to requests and TCP connections, and records the decisions.

import { type HttpRequest, pathOf } from '../../../base/lib/http/message.ts';
import type { Exchange } from '../../routing/exchange.ts';
import { LocalReply } from '../../routing/local-reply.ts';
import type { RequestRecord } from '../../routing/request-record.ts';
import type { Attributes } from '../api/security/attributes.ts';
import { authorize } from '../api/security/authorize.ts';
import type { SecurityConfig } from '../api/security/config.ts';
import type { Downstream, ProxyContext } from '../proxy/hooks.ts';

const connectionAttributes = ({ tls, source, destination, serverName }: Downstream): Attributes => ({
  principal: tls?.peer?.verified ? tls.peer.uris[0]?.match(/^spiffe:\/\/(.+)/)?.[1] : undefined,
  sourceIp: source.ip,
  destinationIp: destination.ip,
  destinationPort: destination.port,
  serverName,
});

function headerOf({ method, target, headers }: HttpRequest, name: string): string | undefined {
  if (name === ':method') return method;
  if (name === ':path') return target;
  if (name === ':scheme') return headers.get('x-forwarded-proto');
  const bytes = headers.get(name === ':authority' ? 'host' : name);
  return bytes && new TextDecoder().decode(Uint8Array.from(bytes, (byte) => byte.charCodeAt(0)));
}

/** Returns Envoy's response code details if the request is denied. */
function evaluate(
  context: ProxyContext,
  config: SecurityConfig,
  request: Attributes,
  record: RequestRecord,
): string | undefined {
  const isOutbound = record.direction === 'outbound';
  const policies = isOutbound ? config.outboundAuthorization : config.authorization;
  const { allowed, policyId, reasons, shadow } = authorize(policies, request);
  if (isOutbound && allowed) return undefined;
  for (const reason of reasons) record.decisions.push({ type: 'authorization', ...reason });
  const side = record.direction === 'gateway' || isOutbound ? 'outbound' : 'inbound';
  const prefix = request.http ? `http.${side}_0.0.0.0_${request.destinationPort}.rbac` : 'tcp.rbac';
  const result = (isAllowed: boolean) => (isAllowed ? 'allowed' : 'denied');
  if (policies.length > 0) context.count(`${prefix}.${result(allowed)}`);
  for (const verdict of shadow)
    context.count(`${prefix}.istio_dry_run_${verdict.action.toLowerCase()}_shadow_${result(verdict.allowed)}`);
  return allowed ? undefined : `rbac_access_denied_matched_policy[${policyId}]`;
}

/** Throws a LocalReply if the request is denied. */
export function authorizeRequest(
  context: ProxyContext,
  config: SecurityConfig,
  { request, record, claims }: Exchange,
  downstream: Downstream,
  remoteIp: string | undefined,
): void {
  const http = {
    method: request.method,
    path: pathOf(request),
    claims,
    header: (name: string) => headerOf(request, name),
  };
  const denied = evaluate(context, config, { ...connectionAttributes(downstream), remoteIp, http }, record);
  if (denied) throw new LocalReply(403, 'RBAC: access denied', denied);
}

export function authorizeConnection(
  context: ProxyContext,
  config: SecurityConfig,
  downstream: Downstream,
  record: RequestRecord,
  http2: boolean,
): boolean {
  const [provider] = config.jwtProviders;
  if (http2 && provider && downstream.direction !== 'outbound') {
    const message = 'Denied: this proxy does not parse HTTP/2, so it cannot verify tokens in it. Use HTTP/1.1.';
    record.decisions.push({ type: 'jwt', message, source: provider.source, rejected: true });
    record.terminationDetails = 'jwt_authn_access_denied{HTTP/2_is_not_supported}';
    return false;
  }
  const denied = evaluate(context, config, connectionAttributes(downstream), record);
  if (denied) record.terminationDetails = denied;
  return !denied;
}

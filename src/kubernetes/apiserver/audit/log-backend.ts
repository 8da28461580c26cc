// Formats audit events as lines, and hands them to `config.writeAudit` every 100 ms or 128 KiB.

import type { RequestContext } from '../request/context.ts';
import type { Core } from '../server/core.ts';
import { type AuditEvent, auditRequest } from './request-audit.ts';

const flushDelayMs = 100;
const maxBatchLength = 128 * 1024;

function legacyLine(event: AuditEvent): string {
  const { auditID, stage, verb, user = {}, impersonatedUser, requestURI, userAgent = '' } = event;
  const { requestReceivedTimestamp, sourceIPs, objectRef, responseStatus } = event;
  const quotedList = (groups?: string[]) => groups && JSON.stringify(groups).slice(1, -1);
  const fields = Object.entries({
    id: auditID,
    stage,
    ip: sourceIPs?.[0],
    method: verb,
    user: user.username,
    groups: quotedList(user.groups),
    as: impersonatedUser?.username ?? '<self>',
    asgroups: quotedList(impersonatedUser?.groups) ?? '<lookup>',
    'user-agent': userAgent,
    namespace: objectRef?.namespace,
    uri: requestURI,
    response: `${responseStatus?.code ?? '<deferred>'}`,
  }).map(([name, value = '<none>']) => `${name}=${JSON.stringify(value)}`);
  return `${requestReceivedTimestamp} AUDIT: ${fields.join(' ')}`;
}

export function logBackend(core: Core) {
  let batch = '';
  const flush = () => {
    if (batch) core.config.writeAudit?.(batch);
    batch = '';
  };
  const write = (event: AuditEvent) => {
    if (!batch) core.env.clock.after(flushDelayMs, flush);
    batch += `${core.config.audit?.format === 'legacy' ? legacyLine(event) : JSON.stringify(event)}\n`;
    if (batch.length > maxBatchLength) flush();
  };
  return { flush, begin: (context: RequestContext, id: string) => auditRequest(core, context, id, write) };
}

// Formats audit events as lines, and hands them to `config.writeAudit` every 100 ms or 128 KiB.

import type { RequestContext } from '../request/context.ts';
import type { Core } from '../server/core.ts';
import { type AuditEvent, auditRequest } from './request-audit.ts';

function legacyLine({ auditID: id, stage, verb, user = {}, impersonatedUser: as, ...event }: AuditEvent): string {
  const { requestURI: uri, userAgent = '', requestReceivedTimestamp, sourceIPs, objectRef, responseStatus } = event;
  const list = (groups?: string[]) => groups && JSON.stringify(groups).slice(1, -1);
  const fields = Object.entries({
    ...{ id, stage, ip: sourceIPs?.[0], method: verb, user: user.username, groups: list(user.groups) },
    ...{ as: as?.username ?? '<self>', asgroups: list(as?.groups) ?? '<lookup>', 'user-agent': userAgent },
    ...{ namespace: objectRef?.namespace, uri, response: `${responseStatus?.code ?? '<deferred>'}` },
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
    if (!batch) core.env.clock.after(100, flush);
    batch += `${core.config.audit?.format === 'legacy' ? legacyLine(event) : JSON.stringify(event)}\n`;
    if (batch.length > 2 ** 17) flush();
  };
  return { flush, begin: (context: RequestContext, id: string) => auditRequest(core, context, id, write) };
}

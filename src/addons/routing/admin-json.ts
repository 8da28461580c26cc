// JSON responses of a proxy's admin port.

import { type HttpResponse, textResponse } from '../../base/lib/http/message.ts';

const redact = (key: string, value: unknown) => (key === 'privateKey' ? '[redacted]' : value);

export const adminJson = (value: unknown): HttpResponse =>
  textResponse(200, `${JSON.stringify(value, redact, 2)}\n`, { 'content-type': 'application/json' });

// Responses that a proxy generates itself.

import { HttpError } from '../../base/lib/http/message.ts';
import type { ResponseFlag } from './request-record.ts';

/** Thrown to make the proxy itself respond. The message is the body. */
export class LocalReply extends HttpError {
  readonly details: string;
  readonly flag: ResponseFlag | undefined;

  constructor(status: number, body: string, details: string, flag?: ResponseFlag) {
    super(status, body);
    this.details = details;
    this.flag = flag;
  }
}

export function resetReply(reason: string, flag: ResponseFlag, retried = false): LocalReply {
  const prefix = `upstream connect error or disconnect/reset before headers. ${retried ? 'retried and the latest ' : ''}`;
  const details = `upstream_reset_before_response_started{${reason.replaceAll(' ', '_')}}`;
  return new LocalReply(flag === 'UPE' ? 502 : 503, `${prefix}reset reason: ${reason}`, details, flag);
}

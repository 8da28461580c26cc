// Istio rejects HTTP/1.0, and Drydock accepts it. A proxy cannot record Events, so it has istiod record the warning.

import { readJson } from '../../../base/lib/http/body.ts';
import { HttpError, type HttpResponse, textResponse } from '../../../base/lib/http/message.ts';
import type { ServerRequest } from '../../../base/lib/http/server.ts';
import type { Pod } from '../../../kubernetes/api/generated/types.ts';
import { portabilityReason } from '../../../kubernetes/api/portability.ts';
import type { AddonContext } from '../../shared/run-controllers.ts';

const maxBodyBytes = 1024;
const ipAndPort = /^[\d.]+:\d+$/;

export async function warnOfHttp10(
  { recorder }: AddonContext,
  pod: Pod | undefined,
  request: ServerRequest,
): Promise<HttpResponse> {
  if (!pod) throw new HttpError(404, 'the pod has no configuration');
  const body = await readJson<{ direction?: string; destination?: string } | null>(request, maxBodyBytes);
  // By this address, the diagnosis of a Service finds the Events of its callers.
  const to = ipAndPort.test(`${body?.destination}`) ? ` to ${body?.destination}` : '';
  const what =
    body?.direction === 'outbound'
      ? `This pod sent an HTTP/1.0 request${to}`
      : 'A client sent this pod an HTTP/1.0 request';
  recorder.event(
    pod,
    'Warning',
    portabilityReason,
    `${what}. Real Istio responds with 426 Upgrade Required on a port that is declared as HTTP. Make the client use HTTP/1.1: in nginx, add "proxy_http_version 1.1;" beside proxy_pass.`,
  );
  return textResponse(204);
}

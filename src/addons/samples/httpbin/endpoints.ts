// httpbin's endpoints: they describe the request in JSON, or respond as its path asks.

import { sleep } from '../../../base/env/clock.ts';
import { type Random, randomInt, randomUuid } from '../../../base/env/random.ts';
import { parseDuration } from '../../../base/lib/go-duration.ts';
import { readText } from '../../../base/lib/http/body.ts';
import { type HttpResponse, pathOf, queryOf, textResponse } from '../../../base/lib/http/message.ts';
import type { ServerRequest } from '../../../base/lib/http/server.ts';
import { pushTo } from '../../../base/lib/maps.ts';
import type { ContainerHost } from '../../../kubernetes/cri/hosted-container.ts';
import { parseJson } from '../shared/client.ts';
import { asGoHeaders } from '../shared/headers.ts';
import { html, pageResponse } from '../shared/html.ts';
import { pickWeighted } from '../shared/weighted.ts';

const maxDelayMs = 10_000;
const maxBytes = 100 * 1024;
const maxRequestBytes = 2 ** 20;
const methodPaths = ['get', 'post', 'put', 'patch', 'delete', 'head'];
const index = `Endpoints: /get /post /put /patch /delete /head /anything /headers /ip /user-agent /hostname /uuid /html
/status/CODE /status/CODE:WEIGHT,CODE:WEIGHT /delay/SECONDS /redirect/TIMES /bytes/COUNT /response-headers?NAME=VALUE
`;

export interface Httpbin {
  host: ContainerHost;
  random: Random;
  /** The Go implementation prints the values of headers and parameters as arrays, the Python one as strings. */
  implementation: 'go' | 'python';
}

export async function respond(
  { host, random, implementation }: Httpbin,
  request: ServerRequest,
): Promise<HttpResponse> {
  const { method, headers, target } = request;
  const isGo = implementation === 'go';
  const [, endpoint = '', argument = ''] = pathOf(request).split('/');
  const data = await readText(request, maxRequestBytes);
  const origin = headers.get('x-forwarded-for')?.split(',')[0] ?? request.info.source.ip;
  const json = (value: object) =>
    textResponse(200, `${JSON.stringify(value, null, 2)}\n`, {
      'content-type': isGo ? 'application/json; charset=utf-8' : 'application/json',
    });
  const invalid = (what: string) => textResponse(400, `Invalid ${what}\n`);
  const parameters = (all: URLSearchParams) => {
    const grouped = new Map<string, string[]>();
    for (const [name, value] of all) pushTo(grouped, name, value);
    return Object.fromEntries(
      [...grouped].map(([name, values]) => [name, isGo || values.length > 1 ? values : values[0]]),
    );
  };
  const fields = Object.fromEntries(
    Object.entries(asGoHeaders(headers)).map(([name, values]) => [name, isGo ? values : values.join(',')]),
  );
  const echo = () => {
    const url = `${headers.get('x-forwarded-proto') ?? 'http'}://${headers.get('host') ?? ''}${target}`;
    const form = new URLSearchParams(headers.get('content-type')?.includes('x-www-form-urlencoded') ? data : '');
    const body = endpoint === 'get' && !data ? {} : { data, form: parameters(form), json: parseJson(data) ?? null };
    return json({ args: parameters(queryOf(request)), headers: fields, method, origin, url, ...body });
  };

  if (methodPaths.includes(endpoint)) {
    const allow = endpoint.toUpperCase();
    const isAllowed = method === allow || (method === 'HEAD' && allow === 'GET');
    return isAllowed ? echo() : textResponse(405, 'Method Not Allowed\n', { allow });
  }
  switch (endpoint) {
    case 'anything':
      return echo();
    case 'headers':
      return json({ headers: fields });
    case 'ip':
      return json({ origin });
    case 'user-agent':
      return json({ 'user-agent': headers.get('user-agent') ?? '' });
    case 'hostname':
      return json({ hostname: host.env.HOSTNAME });
    case 'uuid':
      return json({ uuid: randomUuid(random) });
    case 'html':
      return pageResponse(200, 'httpbin', html`<strong>httpbin</strong>`, html`<pre>${index}</pre>`);
    case 'status': {
      const status = pickWeighted(random, argument) ?? '';
      return /^[2-5]\d\d$/.test(status) ? statusResponse(Number(status)) : invalid('status code');
    }
    case 'delay': {
      const delay = parseDuration(argument) ?? parseDuration(`${argument}s`);
      if (delay === undefined || delay < 0) return invalid('duration');
      await sleep(host.clock, Math.min(delay, maxDelayMs), request.signal);
      return echo();
    }
    case 'redirect':
      if (!/^[1-9]\d*$/.test(argument)) return invalid('redirect count');
      return textResponse(302, '', { location: argument === '1' ? '/get' : `/redirect/${Number(argument) - 1}` });
    case 'bytes': {
      if (!/^\d+$/.test(argument)) return invalid('byte count');
      const body = Uint8Array.from({ length: Math.min(Number(argument), maxBytes) }, () => randomInt(random, 256));
      return { ...textResponse(200, '', { 'content-type': 'application/octet-stream' }), body };
    }
    case 'response-headers': {
      const response = json(parameters(queryOf(request)));
      for (const [name, value] of queryOf(request)) response.headers.append(name, value);
      return response;
    }
    default:
      return textResponse(endpoint ? 404 : 200, index);
  }
}

function statusResponse(status: number): HttpResponse {
  if (status === 418)
    return textResponse(418, "I'm a teapot!", { 'x-more-info': 'http://tools.ietf.org/html/rfc2324' });
  return textResponse(status, '', [301, 302, 303, 307, 308].includes(status) ? { location: '/redirect/1' } : {});
}

// What the client got, as a step of the request and as evidence.

import { statusText } from '../../base/lib/http/status-text.ts';
import { type RecordObservation, record } from '../observation.ts';
import { type Exchange, redirectTarget } from './model.ts';

const excerptLength = 100;
const maxBodyLength = 300;
const titleOrMessage = /<title>(?<title>[^<]*)|"message": ?"(?<message>(?:\\.|[^"])*)/i;
const markup = /<(?<hidden>style|script)\b.*?(?:<\/\k<hidden>>|$)|<[!/a-z][^>]*>/gis;

const shortened = (text: string, length: number) => (text.length > length ? `${text.slice(0, length)}…` : text);

const statusLine = (status: number) => `${status} ${statusText(status)}`.trim();

/** The title of an HTML page, the message of a JSON error, or the first line. */
function excerptOf(body = ''): string {
  const { title, message } = titleOrMessage.exec(body)?.groups ?? {};
  const text = title || message || body;
  const line = text.trim().split('\n')[0]?.replaceAll('\\"', '"') ?? '';
  const isMarkupOrJson = line.startsWith('<') || line.startsWith('{');
  return isMarkupOrJson ? '' : shortened(line, excerptLength);
}

export function describeResponse(exchange: Exchange, { status, body }: NonNullable<Exchange['response']>): string {
  const line = statusLine(status);
  const redirect = redirectTarget(exchange);
  if (redirect) return `${line}, to ${redirect}`;
  const excerpt = status < 400 ? '' : excerptOf(body);
  if (!excerpt) return line;
  return excerpt.startsWith(`${status} `) ? excerpt : `${line}: ${excerpt}`;
}

/** The start of the response's body on one line, without the tags of an HTML page. */
export function bodyText({ response }: Exchange): string {
  const body = response?.body?.trim() ?? '';
  const text = body.startsWith('<') ? body.replace(markup, ' ') : body;
  return shortened(text.replace(/\s+/g, ' ').trim(), maxBodyLength);
}

/** The response's status and the start of its body, or the client's error. */
export function outcomeRecord(exchange: Exchange): RecordObservation {
  const { method, url, response, failure } = exchange;
  if (!response) return record(undefined, `${method} ${url} failed: ${failure?.message || 'no response'}`);
  const redirect = redirectTarget(exchange);
  const status = statusLine(response.status);
  // An error page repeats the status in its title and its heading.
  const body = bodyText(exchange).replaceAll(`${status} `, '');
  const content = redirect ? `Location: ${redirect}` : body;
  const got = `${method} ${url} got ${status}`;
  return record(undefined, content ? `${got}: ${content}` : got);
}

// hey's command line.

import { flagList } from '../../../base/command/flags.ts';
import { parseGoFlags, parseNumber, UsageError } from '../../../base/command/go-flags.ts';
import { base64OfBytes } from '../../../base/lib/encoding/base64.ts';
import { toBytes } from '../../../base/lib/encoding/bytes.ts';
import { parseDuration } from '../../../base/lib/go-duration.ts';
import { HttpHeaders } from '../../../base/lib/http/message.ts';

const maxWorkers = 1000;
const headerLine = /^(?<name>[\w-]+):\s*(?<value>.+)/;
const userAndPassword = /.:\S./;
const urlScheme = /^(?<scheme>[a-z][a-z\d+.-]*):/i;
const emptyHost = /^https?:\/{3}/i;
const httpToken = /^[\w!#$%&'*+.^`|~-]+$/;

export const usage = `Usage: hey [options...] <url>

Sends HTTP load to a URL in the cluster. This is Drydock's implementation of hey.

Options:
  -n     Total requests (default 200). Must be at least -c.
  -c     Concurrent workers (default 50, at most ${maxWorkers}).
  -q     Requests per second for each worker (default unlimited).
  -z     Run for a duration such as 30s or 2m, instead of -n requests.
  -t     Request timeout in seconds (default 20; 0 disables it).
  -o     "csv" prints one row per response instead of the summary.
  -m     Method (default GET).
  -H     Header, such as "Accept: text/plain". Repeatable.
  -host  Host header.
  -A     Accept header.
  -T     Content-Type header (default text/html).
  -U     User-Agent header.
  -a     Basic authentication, as username:password.
  -d     Request body.
  -D     File that contains the request body.

  -disable-compression  Do not request gzip.
  -disable-keepalive    Open a new connection for every request.
  -disable-redirects    Do not follow redirects.
`;

export const heyFlags = flagList(`h2 disable-compression disable-keepalive disable-redirects
  n= c= q= z= t= o= m= H= h= host= A= T= U= a= d= D= x= cpus=`);

function headersOf({ text, all, isOn }: ReturnType<typeof parseGoFlags>): HttpHeaders {
  const malformed = (input: string) => new UsageError(`could not parse the provided input; input = ${input}`);
  const headers = new HttpHeaders({ 'content-type': text('T') ?? 'text/html' });
  if (!isOn('disable-compression')) headers.set('accept-encoding', 'gzip');
  if (isOn('disable-keepalive')) headers.set('connection', 'close');
  for (const header of all('H')) {
    const { name, value } = headerLine.exec(header)?.groups ?? {};
    if (!name || !value) throw malformed(header);
    headers.set(name, value);
  }
  headers.delete('host');
  for (const [flag, name] of Object.entries({ A: 'accept', U: 'user-agent', host: 'host' })) {
    const value = text(flag);
    if (value) headers.set(name, value);
  }
  headers.set('user-agent', `${headers.get('user-agent') ?? ''} hey/0.0.1`.trim());
  const credentials = text('a');
  if (credentials && !userAndPassword.test(credentials)) throw malformed(credentials);
  if (credentials) headers.set('authorization', `Basic ${base64OfBytes(toBytes(credentials))}`);
  for (const [name, value] of headers)
    if (/[\r\n\0]/.test(value)) throw new UsageError(`net/http: invalid header field value for "${name}"`);
  return headers;
}

function parseUrl(text: string): URL {
  if (!/^https?:\/\//i.test(text)) {
    const scheme = urlScheme.exec(text)?.groups?.scheme ?? '';
    throw new UsageError(`unsupported protocol scheme "${scheme}": the URL must start with http:// or https://`);
  }
  if (!URL.canParse(text) || emptyHost.test(text))
    throw new UsageError(`parse ${JSON.stringify(text)}: invalid host or port`);
  return new URL(text);
}

export type Options = ReturnType<typeof parseOptions>;

/** Times are in milliseconds, and 0 means no limit. Throws UsageError. */
export function parseOptions(args: readonly string[]) {
  const flags = parseGoFlags(args, heyFlags);
  const { text, number, isOn } = flags;
  const requests = number('n', '200');
  const workers = number('c', '50');
  const rate = number('q', '0', parseNumber);
  const duration = Math.max(0, number('z', '0', parseDuration));
  const timeout = Math.max(0, number('t', '20') * 1000);
  const method = (text('m') || 'GET').toUpperCase();
  const [url, ...ignored] = flags.rest;
  if (url === undefined) throw new UsageError('');
  if (duration && workers < 1) throw new UsageError('-c cannot be smaller than 1.');
  if (!duration && Math.min(requests, workers) < 1) throw new UsageError('-n and -c cannot be smaller than 1.');
  if (!duration && requests < workers) throw new UsageError('-n cannot be less than -c.');
  if (workers > maxWorkers) throw new UsageError(`-c cannot be greater than ${maxWorkers} in this terminal.`);
  if (text('h')) throw new UsageError("Flag '-h' is deprecated, please use '-H' instead.");
  if (text('x')) throw new UsageError('-x is not supported in this terminal.');
  if (text('o') && text('o') !== 'csv') throw new UsageError('-o supports only "csv".');
  if (!httpToken.test(method)) throw new UsageError(`net/http: invalid method ${JSON.stringify(method)}`);

  const warnings: string[] = [];
  if (ignored.length > 0) warnings.push(`arguments after the URL are ignored: ${ignored.join(' ')}`);
  if (flags.all('H').some((header) => /^host:/i.test(header)))
    warnings.push('-H cannot set the Host header: use -host');
  if (isOn('h2')) warnings.push('-h2 has no effect in this terminal, which uses HTTP/1.1');
  if (text('cpus')) warnings.push('-cpus has no effect in this terminal');
  return {
    url: parseUrl(url),
    method,
    headers: headersOf(flags),
    body: toBytes(text('d') ?? ''),
    bodyFile: text('D'),
    workers,
    requestsPerWorker: duration ? Number.POSITIVE_INFINITY : Math.floor(requests / workers),
    interval: rate > 0 ? 1000 / rate : 0,
    duration,
    timeout,
    followRedirects: !isOn('disable-redirects'),
    csv: text('o') === 'csv',
    warnings,
  };
}

// The command line of `fortio load` and `fortio curl`.

import { flagList } from '../../../base/command/flags.ts';
import { parseGoFlags, parseNumber, UsageError } from '../../../base/command/go-flags.ts';
import { parseDuration } from '../../../base/lib/go-duration.ts';
import { HttpHeaders } from '../../../base/lib/http/message.ts';
import { parseHttpUrl } from '../shared/client.ts';

const maxConnections = 256;
const defaultTimeoutMs = 3000;
const headerField = /^(?<name>[\w-]+):\s*(?<value>.*)$/;

export const usage = `Drydock's implementation of fortio, for plain HTTP/1.1.

  fortio load [flags] URL           Send load, and report latencies and status codes
  fortio curl [flags] URL           Send one request, and print the response
  fortio server [-http-port 8080]   Echo requests; accepts ?status=503:10 and ?delay=1s:50 (percentages)

  -c         Connections (default 4, at most ${maxConnections})
  -qps       Total requests per second (default 8; 0 is unlimited)
  -t         Duration (default 5s; 0 runs until interrupted)
  -n         Number of requests, instead of a duration
  -timeout   Request timeout (default 3s)
  -p         Percentiles (default 50,75,90,99,99.9)
  -H         Header, such as "end-user: ada". Repeatable
  -X, -payload, -content-type, -keepalive=false, -allow-initial-errors, -quiet, -loglevel`;

const specs = flagList(
  'quiet curl keepalive allow-initial-errors c= qps= t= n= timeout= p= H= X= payload= content-type= loglevel=',
);

export type Options = ReturnType<typeof parseOptions>;

export function parseOptions(args: readonly string[]) {
  const { rest, text, all, isOn, number } = parseGoFlags(args, specs);
  if (rest.length !== 1) throw new UsageError('Error: expected one URL, after the flags');
  const connections = number('c', '4');
  if (connections < 1 || connections > maxConnections) throw new UsageError(`-c must be from 1 to ${maxConnections}`);
  const percentiles = (text('p') ?? '50,75,90,99,99.9').split(',').map(Number);
  if (!percentiles.every((each) => each > 0 && each <= 100)) throw new UsageError('-p must be a list of percentages');
  const calls = Math.max(0, number('n', '0'));
  const [body, contentType] = [text('payload'), text('content-type')];
  const headers = new HttpHeaders({ 'user-agent': 'fortio.org/fortio-drydock' });
  if (contentType) headers.set('content-type', contentType);
  if (text('keepalive') && !isOn('keepalive')) headers.set('connection', 'close');
  for (const header of all('H')) {
    const { name, value = '' } = headerField.exec(header)?.groups ?? {};
    if (!name) throw new UsageError(`invalid extra header '${header}', expecting Key: Value`);
    headers.set(name, value);
  }
  return {
    url: parseHttpUrl(rest[0]!),
    request: { method: text('X') ?? (body || contentType ? 'POST' : 'GET'), headers, body },
    connections: Math.min(connections, calls || connections),
    calls,
    duration: calls ? 0 : Math.max(0, number('t', '5s', parseDuration)),
    qps: Math.max(0, number('qps', '8', parseNumber)),
    timeout: Math.max(0, number('timeout', '0', parseDuration)) || defaultTimeoutMs,
    percentiles,
    curl: isOn('curl'),
    allowInitialErrors: isOn('allow-initial-errors'),
    logsWarnings: !isOn('quiet') && !/^(error|critical|fatal)$/i.test(text('loglevel') ?? ''),
  };
}

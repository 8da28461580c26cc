// Stand-ins for go-httpbin and for the Python httpbin under gunicorn: their command lines and request logs.

import { monotonic } from '../../../base/lib/async/date-steps.ts';
import { toBytes } from '../../../base/lib/encoding/bytes.ts';
import { isStream } from '../../../base/lib/http/body.ts';
import { textResponse } from '../../../base/lib/http/message.ts';
import { type ServerRequest, serveHttp } from '../../../base/lib/http/server.ts';
import type { ContainerHost } from '../../../kubernetes/cri/hosted-container.ts';
import type { Program } from '../../addon.ts';
import { type Httpbin, respond } from './endpoints.ts';

type LogFormat = (request: ServerRequest, response: { status: number; size: number; duration: number }) => string;

const flagPattern = /^--?(?<name>\w[\w-]*)(?:=(?<value>.*))?$/;
const addressPattern = /^(?<ip>.*):(?<port>\d+)$/;
const wildcardAddresses = ['', '0.0.0.0', '::', '[::]'];

function logLevel(status: number): string {
  if (status >= 500) return 'ERROR';
  return status >= 400 ? 'WARN' : 'INFO';
}

export const runGoHttpbin: Program = async ({ random, clock }, host) => {
  const flags = readFlags(host, ['port', 'host', 'use-real-hostname']);
  const ip = flags.get('host') ?? host.env.HOST ?? '0.0.0.0';
  const port = flags.get('port') ?? host.env.PORT ?? 8080;
  const address = `${ip}:${port}`;
  await serve({ host, random, implementation: 'go' }, address, (request, { status, size, duration }) => {
    const { method, target, headers, info } = request;
    const message = `${status} ${method} ${target} ${duration.toFixed(1)}ms`;
    return [
      `time=${new Date(clock.now()).toISOString()} level=${logLevel(status)}`,
      `msg=${JSON.stringify(message)} status=${status} method=${method} uri=${target} size_bytes=${size}`,
      `user_agent=${JSON.stringify(headers.get('user-agent') ?? '')} client_ip=${info.source.ip}`,
    ].join(' ');
  });
};

export const runGunicorn: Program = async ({ random, clock }, host) => {
  const flags = readFlags(host, ['b', 'bind', 'port', 'access-logfile', 'k']);
  const address = flags.get('b') ?? flags.get('bind') ?? `0.0.0.0:${flags.get('port') ?? 80}`;
  await serve({ host, random, implementation: 'python' }, address, (request, { status, size }) => {
    const { method, target, version, headers, info } = request;
    const [, day, month, year, time] = new Date(clock.now()).toUTCString().split(' ');
    return [
      `${info.source.ip} - - [${day}/${month}/${year}:${time} +0000] "${method} ${target} ${version}" ${status} ${size}`,
      ...['referer', 'user-agent'].map((name) => JSON.stringify(headers.get(name) ?? '-')),
    ].join(' ');
  });
};

/** Warns about other flags, so that manifests with the originals' tuning flags still start. */
function readFlags({ command, log }: ContainerHost, known: string[]): Map<string, string | undefined> {
  const flags = new Map<string, string | undefined>();
  for (const [index, arg] of command.entries()) {
    const { name, value } = flagPattern.exec(arg)?.groups ?? {};
    if (!name) continue;
    if (known.includes(name)) flags.set(name, value ?? command[index + 1]);
    else log(`Warning: ${arg} has no effect in Drydock`);
  }
  return flags;
}

async function serve(httpbin: Httpbin, bind: string, logLine: LogFormat): Promise<void> {
  const { host } = httpbin;
  const { ip = '', port } = addressPattern.exec(bind)?.groups ?? {};
  if (!port) throw new Error(`invalid listen address ${JSON.stringify(bind)}: expected HOST:PORT`);
  const address = wildcardAddresses.includes(ip) ? undefined : (await host.resolve(ip))[0];
  async function handle(request: ServerRequest) {
    const start = monotonic(host.clock);
    const response = request.method === 'OPTIONS' ? preflight(request) : await respond(httpbin, request);
    const { status, headers, body = '' } = response;
    headers.set('access-control-allow-credentials', 'true');
    headers.set('access-control-allow-origin', request.headers.get('origin') ?? '*');
    const size = isStream(body) ? 0 : toBytes(body).length;
    host.log(logLine(request, { status, size, duration: monotonic(host.clock) - start }));
    return response;
  }
  const server = await serveHttp(host, Number(port), handle, { address });
  host.onTerminate(() => server.drain());
  host.log(`Listening on port ${port}`);
}

const preflight = ({ headers }: ServerRequest) =>
  textResponse(200, '', {
    'access-control-allow-methods': 'GET, POST, HEAD, PUT, DELETE, PATCH, OPTIONS',
    'access-control-allow-headers': headers.get('access-control-request-headers') ?? '',
  });

// A subset of curl for `kubectl exec` on hollow nodes, which cannot run the real one.

import { Flags, flagList } from '../../base/command/flags.ts';
import type { FlagError } from '../../base/command/scan.ts';
import { timeoutSignal } from '../../base/env/clock.ts';
import { monotonic } from '../../base/lib/async/date-steps.ts';
import { toBytes } from '../../base/lib/encoding/bytes.ts';
import { messageOf } from '../../base/lib/errors.ts';
import { discard, forEachChunk, isStream, observeStream } from '../../base/lib/http/body.ts';
import { ConnectError, ProtocolError, ResetError } from '../../base/lib/http/client.ts';
import { HttpHeaders } from '../../base/lib/http/message.ts';
import type { ContainerHost } from '../../kubernetes/cri/hosted-container.ts';
import type { Program } from '../addon.ts';
import { parseHttpUrl, UrlClient } from './shared/client.ts';
import { exitAfter, print } from './shared/command.ts';
import { formatHead } from './shared/headers.ts';

const specs = flagList(`s|silent S|show-error f|fail i|include I|head v|verbose
  X|request= H|header= d|data= o|output= D|dump-header= w|write-out= m|max-time=`);
/** One day. It also applies if no timeout is given. */
const maxTimeoutMs = 86_400_000;
const variableOrEscape = /%\w*\{[\w-]+\}|\\[nt]/g;
/** Splits a header into its name and value. */
const atFirstColon = /:\s*(.*)/s;

const exitCodes = {
  unsupportedProtocol: 1,
  failedInit: 2,
  couldNotResolveHost: 6,
  couldNotConnect: 7,
  partialFile: 18,
  httpReturnedError: 22,
  operationTimedOut: 28,
  badFunctionArgument: 43,
  gotNothing: 52,
  receiveError: 56,
};

export const runCurl: Program = async (_, host) => exitAfter(host, curl(host, host.command.slice(1)));

/** `pilot-agent request METHOD PATH` sends a request to the admin port of Istio's proxy. */
export const runPilotAgent: Program = async (_, host) => {
  const [, subcommand, method, path] = host.command;
  if (subcommand !== 'request' || !method || !path) throw new Error('usage: pilot-agent request METHOD PATH');
  exitAfter(host, curl(host, ['-sSf', '-X', method, `127.0.0.1:15000/${path.replace(/^\//, '')}`]));
};

async function curl(host: ContainerHost, args: string[]): Promise<number> {
  let options: Options;
  try {
    options = parseOptions(args);
  } catch (error) {
    host.log(`curl: ${messageOf(error)}`);
    return exitCodes.failedInit;
  }
  let code = 0;
  for (const target of options.targets) code = await transfer(host, target, options);
  return code;
}

function unsupported(what: string): Error {
  const supported = specs.map(({ short }) => short).join(' -');
  return new Error(`${what} needs a Linux node. On a hollow node, curl has only -${supported}`);
}

function onError({ problem, flag }: FlagError): never {
  throw problem === 'missing' ? new Error(`option ${flag}: requires parameter`) : unsupported(`option ${flag}`);
}

type Options = ReturnType<typeof parseOptions>;

function parseOptions(args: string[]) {
  const flags = new Flags(specs);
  const urls = flags.parse(args, { style: 'getopt', onError }).args.map(parseHttpUrl);
  if (urls.length === 0) throw new Error('(2) no URL specified');
  const last = (name: string) => flags.list(name).at(-1);
  const body = flags.changed('data') ? flags.list('data').join('&') : undefined;
  const outputs = flags.list('output');
  const writesFile = [...outputs, last('dump-header') ?? '-'].some((name) => !['-', '/dev/null'].includes(name));
  if (writesFile || body?.startsWith('@')) throw unsupported('access to files');
  const seconds = Number(last('max-time') ?? 0);
  if (Number.isNaN(seconds) || seconds < 0) throw new Error('option -m: expected a proper numerical parameter');

  const headers = new HttpHeaders({ 'user-agent': 'curl/8.14.1', accept: '*/*' });
  if (body !== undefined) headers.set('content-type', 'application/x-www-form-urlencoded');
  const fields = flags.list('header').map((field) => field.split(atFirstColon));
  for (const [name = ''] of fields) headers.delete(name);
  for (const [name, value] of fields) if (name && value) headers.append(name, value);

  let impliedMethod = body === undefined ? 'GET' : 'POST';
  if (flags.changed('head')) impliedMethod = 'HEAD';
  const method = last('request') ?? impliedMethod;
  // Each -o belongs to the URL with the same index.
  const targets = urls.map((url, index) => {
    const printsBody = outputs[index] !== '/dev/null';
    const printsHead =
      last('dump-header') === '-' || (printsBody && (flags.changed('head') || flags.changed('include')));
    return { url, printsBody, printsHead };
  });
  return {
    targets,
    request: { method, headers, body },
    timeout: Math.min(seconds * 1000 || maxTimeoutMs, maxTimeoutMs),
    printsErrors: !flags.changed('silent') || flags.changed('show-error'),
    verbose: flags.changed('verbose'),
    fail: flags.changed('fail'),
    writeOut: last('write-out') ?? '',
  };
}

interface Failure {
  exitCode: number;
  message: string;
}

async function transfer(host: ContainerHost, target: Options['targets'][number], options: Options): Promise<number> {
  const { url, printsBody, printsHead } = target;
  const start = monotonic(host.clock);
  const { signal, cancel } = timeoutSignal(host.clock, options.timeout, host.signal);
  let wasReset = false;
  const onEnd = (outcome: string) => {
    wasReset = outcome === 'failed';
  };
  const client = new UrlClient(host, ({ readable, writable }) => ({
    readable: observeStream(readable, { onEnd }),
    writable,
  }));
  let status = 0;
  let size = 0;
  let failure: Failure | undefined;
  const write = async (chunk: Uint8Array) => {
    size += chunk.length;
    if (printsBody) await print(host, 'stdout', chunk);
  };
  try {
    if (options.verbose) host.log(`> ${options.request.method} ${url.pathname}${url.search} HTTP/1.1`);
    const response = await client.request(url, { ...options.request, signal });
    status = response.status;
    if (options.verbose) await print(host, 'stderr', formatHead(response).replace(/.*\r\n/g, '< $&'));
    if (printsHead) await print(host, 'stdout', formatHead(response));
    if (options.fail && status >= 400) {
      discard(response);
      failure = { exitCode: exitCodes.httpReturnedError, message: `The requested URL returned error: ${status}` };
    } else if (isStream(response.body)) {
      await forEachChunk(response.body, write);
    } else {
      await write(toBytes(response.body ?? ''));
    }
  } catch (error) {
    if (signal.aborted) {
      failure = {
        exitCode: exitCodes.operationTimedOut,
        message: `Operation timed out after ${options.timeout} milliseconds`,
      };
    } else if (wasReset) {
      failure = { exitCode: exitCodes.receiveError, message: 'Recv failure: Connection reset by peer' };
    } else if (status) {
      failure = { exitCode: exitCodes.partialFile, message: 'transfer closed with outstanding read data remaining' };
    } else {
      failure = requestFailure(error, url);
    }
  } finally {
    cancel();
  }
  if (failure && options.printsErrors) host.log(`curl: (${failure.exitCode}) ${failure.message}`);

  const code = String(status).padStart(3, '0');
  const variables: Record<string, string> = {
    '%{http_code}': code,
    '%{response_code}': code,
    '%{size_download}': String(size),
    '%{time_total}': ((monotonic(host.clock) - start) / 1000).toFixed(6),
    '\\n': '\n',
    '\\t': '\t',
  };
  const expand = (name: string) => {
    if (!variables[name]) host.log(`curl: the --write-out variable ${name} needs a Linux node`);
    return variables[name] ?? '';
  };
  await print(host, 'stdout', options.writeOut.replace(variableOrEscape, expand));
  return failure?.exitCode ?? 0;
}

function requestFailure(error: unknown, { hostname, port }: URL): Failure {
  if (error instanceof ResetError) return { exitCode: exitCodes.gotNothing, message: 'Empty reply from server' };
  if (error instanceof ProtocolError)
    return { exitCode: exitCodes.unsupportedProtocol, message: 'Received HTTP/0.9 when not allowed' };
  if (!(error instanceof ConnectError)) return { exitCode: exitCodes.badFunctionArgument, message: messageOf(error) };
  if (error.message.startsWith('lookup '))
    return { exitCode: exitCodes.couldNotResolveHost, message: `Could not resolve host: ${hostname}` };
  return {
    exitCode: error.timedOut ? exitCodes.operationTimedOut : exitCodes.couldNotConnect,
    message: `Failed to connect to ${hostname} port ${port || 80}: ${error.message}`,
  };
}

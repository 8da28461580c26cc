// curl, for cluster URLs and, where egress is available, the internet.

import { timeoutSignal } from '../../../base/env/clock.ts';
import { FileError } from '../../../base/files/file-system.ts';
import { since } from '../../../base/lib/async/date-steps.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import { statusText } from '../../../base/lib/http/status-text.ts';
import { visitorHeader } from '../../../kubernetes/api/endpoints/visitor.ts';
import { waitForControllers } from '../../../tools/kubectl/recent-writes.ts';
import { chunksOf } from '../../../tools/kubectl/rest/client.ts';
import { expandEscapes } from '../../builtins/escapes.ts';
import { type CommandContext, err, out, type ShellCommand } from '../../command.ts';
import { fileWriter } from '../../filesystem.ts';
import { throttle } from '../../interpreter/limits.ts';
import { collector } from '../../interpreter/streams.ts';
import { describeFailure, identifyAttempt } from '../why/failed-commands.ts';
import { bodyFailure, CurlError, curlErrorText, isRefusal } from './errors.ts';
import { whyNotListening } from './not-listening.ts';
import { type CommandLine, curlFlags, curlUsage, type Request, readCommandLine, requestsOf } from './options.ts';
import { cookiesOf, redirectOf } from './request.ts';
import { type Attempt, identify, malformedUrlExitCode, methodOf, send, startOfBody } from './send.ts';

const exitCodes = {
  usage: 2,
  unresolvedHost: 6,
  httpError: 22,
  writeError: 23,
  timeout: 28,
  tooManyRedirects: 47,
  interrupted: 130,
};
const maxRedirects = 50;

const copyOf = (request: Request): Request => ({ ...request, headers: new Headers(request.headers) });

/** Exit codes for a malformed URL and for the terminal's own files. */
const localErrors = [malformedUrlExitCode, exitCodes.writeError];

const isAddedByProxy = (name: string, { headers }: Response): boolean =>
  headers.has(visitorHeader) && [visitorHeader, 'audit-id'].includes(name);

const headLines = (response: Response): string =>
  [
    `HTTP/1.1 ${response.status} ${response.statusText || statusText(response.status)}`,
    ...[...response.headers]
      .filter(([name]) => !isAddedByProxy(name, response))
      .map(([name, value]) => `${name}: ${value}`),
    ...cookiesOf(response).map((cookie) => `set-cookie: ${cookie}`),
  ].join('\r\n');

async function* bodyOf(response: Response, signal: AbortSignal | undefined) {
  try {
    yield* chunksOf(response, signal);
  } catch (error) {
    throw bodyFailure(error);
  }
  signal?.throwIfAborted();
}

/** The request and response heads, as --verbose prints them. */
function formatExchange(request: Request, url: URL, response: Response): string {
  const host = request.headers.get('host') ?? url.host;
  const lines = [`> ${methodOf(request)} ${url.pathname}${url.search} HTTP/1.1`, `> host: ${host}`];
  for (const [name, value] of request.headers) {
    if (name !== 'authorization' && name !== 'host') lines.push(`> ${name}: ${value}`);
  }
  lines.push('>');
  for (const line of headLines(response).split('\r\n')) lines.push(`< ${line}`);
  lines.push('<');
  return `${lines.join('\n')}\n`;
}

function applyRedirect(request: Request, status: number, from: URL, to: string): void {
  // Only 307 and 308 resend the body.
  if (status < 307) {
    request.data = [];
    request.form = undefined;
    request.headers.delete('content-type');
  }
  if (new URL(to).host !== from.host) {
    for (const name of ['authorization', 'cookie', 'host']) request.headers.delete(name);
  }
  request.url = to;
}

/** Converts timeouts and file errors to curl's errors. */
function failureOf(error: unknown, signal?: AbortSignal): unknown {
  const timedOut = signal?.aborted || (error instanceof DOMException && error.name === 'TimeoutError');
  if (timedOut) return new CurlError(exitCodes.timeout, 'Operation timed out');
  if (error instanceof FileError) {
    return new CurlError(exitCodes.writeError, `Failure writing output to ${error.message}`);
  }
  return error;
}

/** Resolves with the exit code. `dumpedHeads` has the response heads of the call so far, for --dump-header. */
async function transfer(request: Request, run: CommandContext, dumpedHeads: string[]): Promise<number> {
  const timers: (() => void)[] = [];
  const quiet = request.silent && !request.showErrors;
  // Closes a connection that a failure left open.
  const finished = new AbortController();
  let signal = AbortSignal.any(run.signal ? [finished.signal, run.signal] : [finished.signal]);
  let startTime = 0;
  let details: CurlError['details'] | undefined;
  const attempts: Attempt[] = [];
  const sendNext = async (request: Request) => {
    const attempt: Attempt = { request: copyOf(request), time: run.io.clock.now() };
    attempts.push(attempt);
    const sent = await send(request, run, signal, (route) => {
      attempt.route = route;
    });
    attempt.response = { status: sent.response.status };
    return sent;
  };
  /** The variables of --write-out, which is also printed after a failed transfer. */
  const values = { http_code: '000', size_download: 0, num_redirects: 0, exitcode: 0, errormsg: '' };

  try {
    await waitForControllers({ ...run.io, signal });
    if (request.seconds > 0) {
      const timer = timeoutSignal(run.io.clock, request.seconds * 1000);
      timers.push(timer.cancel);
      signal = AbortSignal.any([signal, timer.signal]);
    }
    startTime = run.io.clock.now();
    Object.assign(values, { url: request.url, url_effective: request.url, method: methodOf(request) });

    let { response, url } = await sendNext(request);
    const recordResponse = () => {
      Object.assign(values, {
        http_code: String(response.status),
        url_effective: url.href,
        redirect_url: redirectOf(response, url),
        content_type: response.headers.get('content-type'),
      });
      if (request.verbose) err(run, formatExchange(request, url, response));
      const head = `${headLines(response)}\r\n\r\n`;
      dumpedHeads.push(head);
      if (request.head || request.include || request.headerFile === '-') out(run, head);
    };
    recordResponse();
    for (let to = redirectOf(response, url); request.follow && to; to = redirectOf(response, url)) {
      values.num_redirects++;
      if (values.num_redirects > maxRedirects) {
        throw new CurlError(exitCodes.tooManyRedirects, `Maximum (${maxRedirects}) redirects followed`);
      }
      await response.body?.cancel();
      applyRedirect(request, response.status, url, to);
      ({ response, url } = await sendNext(request));
      recordResponse();
    }

    const write = fileWriter(run, () => new CurlError(exitCodes.writeError, 'Failure writing output to destination'));
    if (request.headerFile && !['-', '/dev/null'].includes(request.headerFile)) {
      await write(request.headerFile, dumpedHeads.join(''), { parents: request.createsDirectories });
    }
    const jar = (await request.cookies?.file()) ?? '';
    if (request.cookieFile === '-') {
      out(run, jar);
    } else if (request.cookieFile) {
      // As upstream, a jar that cannot be written does not fail the transfer.
      await write(request.cookieFile, jar).catch(() => {});
    }

    const file = request.remoteName ? (url.pathname.split('/').at(-1) ?? '') : request.output;
    const sink = file === undefined || file === '-' ? undefined : collector();
    if (request.fail && response.status >= 400) {
      throw new CurlError(exitCodes.httpError, `The requested URL returned error: ${response.status}`);
    }
    if (!request.head) {
      for await (const chunk of bodyOf(response, signal)) {
        const { response: recorded } = attempts.at(-1)!;
        if (recorded && recorded.status >= 400) recorded.body ??= startOfBody(chunk);
        values.size_download += chunk.length;
        if (!sink) out(run, chunk);
        else if (file !== '/dev/null') sink.write(chunk);
      }
    }
    if (sink && file !== '/dev/null') await write(file ?? '', sink.bytes(), { parents: request.createsDirectories });
    return 0;
  } catch (error) {
    if (run.signal?.aborted) return exitCodes.interrupted;
    const failure = failureOf(error, signal);
    const message = curlErrorText(failure);
    if (!quiet || message.includes('\n')) err(run, `curl: ${message}\n`);
    values.errormsg = messageOf(failure).split('\n')[0]!;
    values.exitcode = failure instanceof CurlError ? failure.code : exitCodes.unresolvedHost;
    details = failure instanceof CurlError ? failure.details : undefined;
    const { route, response } = attempts.at(-1) ?? {};
    const cause = route && !response && isRefusal(failure) ? await whyNotListening(route, run.io, signal) : undefined;
    if (cause) run.io.hint?.(cause);
    return values.exitcode;
  } finally {
    for (const cancel of timers) cancel();

    const first = attempts[0];
    const last = attempts.at(-1);
    const hasError = values.exitcode !== 0 && !localErrors.includes(values.exitcode);
    if (first && last && (hasError || Number(values.http_code) >= 400)) {
      if (hasError && values.exitcode !== exitCodes.httpError) {
        last.error = new CurlError(values.exitcode, values.errormsg, details);
      }
      describeFailure(run, { from: 'curl', request: first.request, last });
      identifyAttempt(run, identify(first.request));
    } else if (first && !run.command?.detail) {
      identifyAttempt(run, identify(first.request));
    }
    if (values.exitcode !== 0) finished.abort();

    if (request.write && !run.signal?.aborted) {
      const time_total = (since(run.io.clock, startTime) / 1000).toFixed(6);
      const all = new Map(Object.entries({ ...values, response_code: values.http_code, time_total }));
      const text = expandEscapes(request.write).replace(/%\{(\w+)\}/g, (_, name: string) =>
        String(all.get(name) ?? ''),
      );
      out(run, text);
    }
  }
}

/** Like curl, it continues after a failure, and exits with the code of the last transfer. */
async function transferAll(line: CommandLine, run: CommandContext): Promise<number> {
  const dumpedHeads: string[] = [];
  let code = 0;
  for (const request of requestsOf(line)) {
    // Requests that fail at once would never yield to Ctrl-C.
    await throttle(run);
    if (run.signal?.aborted) return exitCodes.interrupted;
    code = await transfer(request, run, dumpedHeads);
    if (code !== 0 && line.switches.has('fail-early')) break;
  }
  return code;
}

export const curl: ShellCommand = async (args, run) => {
  // wget may be retrying after a failure.
  describeFailure(run, undefined);
  try {
    const line = await readCommandLine(args, run);
    if (line.switches.has('help')) {
      out(run, curlUsage);
      return 0;
    }
    if (line.urls.length === 0 && args.some((arg) => arg === '--version' || arg === '-V')) {
      out(run, 'curl 8.14.1 (compatible; Drydock) mbedTLS\nProtocols: http https\n');
      return 0;
    }
    if (line.urls.length === 0) {
      throw new CurlError(
        exitCodes.usage,
        "no URL specified\ncurl: try 'curl --help' or 'curl --manual' for more information",
      );
    }
    const hasSpareOutput = line.outputs.length > line.urls.length;
    if (hasSpareOutput && !line.shared.silent) err(run, 'Warning: Got more output options than URLs\n');
    return await transferAll(line, run);
  } catch (error) {
    if (run.signal?.aborted) return exitCodes.interrupted;
    const failure = failureOf(error);
    err(run, `curl: ${curlErrorText(failure)}\n`);
    return failure instanceof CurlError ? failure.code : exitCodes.usage;
  }
};

curl.tree = { use: 'curl URL', style: 'getopt', flags: curlFlags };

// Records the shell's last failed request, which a bare `why` explains. It loads with the shell, so it must stay small.

import { parseClientError } from '../../../explain/diagnose/network/client-errors.ts';
import type { KubectlIo, OutputSource } from '../../../kubectl/io.ts';
import { runKubectl } from '../../../kubectl/run.ts';
import type { CommandContext } from '../../command.ts';
import type { Attempt } from '../curl/curl.ts';
import type { Request } from '../curl/options.ts';

/** `args` are kubectl's, or a tool's name and subcommand. */
type Source =
  | { from: 'curl'; request: Request; last: Attempt; node: CommandContext['io']['node'] }
  | { from: 'pod'; args: string[]; speaker: OutputSource; output: string; started: number }
  | { from: 'api'; args: string[]; message: string }
  // With `blamesOutage`, an outage of the control plane is reported as the cause. Otherwise it is only mentioned.
  | { from: 'tool'; args: string[]; error: unknown; blamesOutage?: boolean }
  // A failed kubectl command that reported no failed request. It supersedes older requests.
  | { from: 'command'; args: string[]; speaker: OutputSource | undefined };

export type FailedRequest = Source & { time: number };

export interface FailedRequests {
  last?: FailedRequest | undefined;
  /** A later curl in a pod that exited with 0, which it also does for an error status. */
  unverified?: FailedRequest | undefined;
}

/** Characters of output that are kept. */
const tailLength = 8000;
const apiError =
  /^(?:Error from server|The (?:connection to the server|.* is invalid)|Unable to connect to the server|error: .*(?:forbidden|logged in|resource type|no matches for kind|already exists|not found|is invalid|webhook|denied))/m;
/** An error status in a message of wget or `curl -f`, or in a status line. */
export const httpError =
  /^(?:wget: server returned error: |curl: \(22\) .*: | *)(?:HTTP\/[\d.]+ |(?<=: ))(?<status>[45]\d\d)\b/;
/** The codes 2 and 3 are usage errors, for which curl sends nothing. */
const curlFailure = /^curl: \((?![23]\))\d+\)/;
const clientCall = /\b(?:curl|wget) /;
/** With 126 and 127, the command did not run. */
const notExecutableCode = 126;

export function recordFailure(run: CommandContext, source: Source, slot: keyof FailedRequests = 'last'): void {
  if (run.internal || run.signal?.aborted) return;
  const { failedRequests } = run.state.machine;
  failedRequests.unverified = undefined;
  failedRequests[slot] = { ...source, time: run.io.clock.now() };
}

/** A key that is equal for repetitions of a request. */
export function identify(sent: Request | string[]): string {
  if (Array.isArray(sent)) return JSON.stringify(sent);
  const hasBody = sent.form || sent.data.length > 0;
  const method = sent.method ?? (hasBody ? 'POST' : 'GET');
  const normalizedUrl = sent.url.replace(/^http:\/\/|\/$/g, '');
  return JSON.stringify([method, normalizedUrl, sent.headers.get('host')]);
}

/** Forgets the failure of the same request. `sent` is curl's request or kubectl's arguments. */
export function recordSuccess(run: CommandContext, sent: Request | string[]): void {
  const { failedRequests } = run.state.machine;
  const { last } = failedRequests;
  if (run.internal || !last) return;
  const failed = last.from === 'curl' ? last.request : last.args;
  if (identify(failed) === identify(sent)) failedRequests.last = undefined;
}

/**
 * Whether a line of a container's output reports a failed request. NXDOMAIN does not count, because nslookup also
 * prints it during a lookup that succeeds.
 */
export function isFailureLine(line: string): boolean {
  if (httpError.test(line) || curlFailure.test(line)) return true;
  const error = parseClientError(line);
  return error !== undefined && error.of !== 'nxdomain';
}

export async function runRecordedKubectl(args: string[], io: KubectlIo, run: CommandContext): Promise<number> {
  let source: OutputSource | undefined;
  let output = '';
  const started = run.io.clock.now();
  const tee = (stream: 'stdout' | 'stderr') => (data: string | Uint8Array) => {
    if (source || stream === 'stderr') {
      const text = typeof data === 'string' ? data : new TextDecoder().decode(data.subarray(-tailLength));
      output = (output + text).slice(-tailLength);
    }
    io[stream](data);
  };
  const code = await runKubectl(args, {
    ...io,
    stdout: tee('stdout'),
    stderr: tee('stderr'),
    quoting(next) {
      source = next ?? source;
      io.quoting?.(next);
    },
  });

  if (code === 0) recordSuccess(run, args);
  const remoteCommand = args.slice(args.indexOf('--')).join(' ');
  const ranClient = code < notExecutableCode && clientCall.test(remoteCommand);
  if (source && output.split('\n').some(isFailureLine)) {
    recordFailure(run, { from: 'pod', args, speaker: source, output, started });
  } else if (code !== 0 && apiError.test(output)) {
    recordFailure(run, { from: 'api', args, message: output.slice(output.search(apiError)) });
  } else if (source && ranClient) {
    const slot = code === 0 ? 'unverified' : 'last';
    recordFailure(run, { from: 'pod', args, speaker: source, output, started }, slot);
  } else if (code !== 0 && (source || /^error/im.test(output))) {
    // `auth can-i` and `diff` answer with their exit code, and print no error.
    recordFailure(run, { from: 'command', args, speaker: source });
  }
  return code;
}

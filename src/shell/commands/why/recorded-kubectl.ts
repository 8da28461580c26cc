// Runs kubectl, and notices a request that fails in a container. It loads with the shell, so it must stay small.

import { parseClientError } from '../../../explain/diagnose/network/client-errors.ts';
import type { KubectlIo, OutputSource } from '../../../tools/kubectl/io.ts';
import { runKubectl } from '../../../tools/kubectl/run.ts';
import { appendToTail, type CommandContext } from '../../command.ts';
import { describeFailure } from './failed-commands.ts';

/** An error status in a message of wget or `curl -f`, or in a status line. */
export const httpError =
  /^(?:wget: server returned error: |curl: \(22\) .*: | *)(?:HTTP\/[\d.]+ |(?<=: ))(?<status>[45]\d\d)\b/;
/** The codes 2 and 3 are usage errors, for which curl sends nothing. */
const curlFailure = /^curl: \((?![23]\))\d+\)/;
const clientCall = /\b(?:curl|wget) /;
/** With 126 and 127, the command did not run. */
const notExecutableCode = 126;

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
  let speaker: OutputSource | undefined;
  let output = '';
  const tee = (stream: 'stdout' | 'stderr') => (data: string | Uint8Array) => {
    if (speaker) output = appendToTail(output, data);
    io[stream](data);
  };
  const code = await runKubectl(args, {
    ...io,
    stdout: tee('stdout'),
    stderr: tee('stderr'),
    quoting(next) {
      speaker = next ?? speaker;
      io.quoting?.(next);
    },
  });
  if (!speaker) return code;

  const remoteCommand = args.slice(args.indexOf('--')).join(' ');
  const ranClient = code < notExecutableCode && clientCall.test(remoteCommand);
  const printedFailure = output.split('\n').some(isFailureLine);
  if (printedFailure || ranClient) {
    describeFailure(run, { from: 'pod', speaker, output, isUnverified: code === 0 && !printedFailure });
  } else if (code !== 0) {
    describeFailure(run, { from: 'container', output });
  }
  return code;
}

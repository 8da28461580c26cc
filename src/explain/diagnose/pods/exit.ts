// Describes a container's exit from its exit code, its log and the command line that really ran.

import type { ContainerStateTerminated } from '../../../api/generated/types.ts';
import { argsOf, type ClusterReader, inspectContainer } from '../../cluster-reader.ts';
import { code, type Finding, finding, formatDuration, namespaceFlag } from '../../explanation.ts';
import { peersOf, recentDialFault } from '../network/dial.ts';
import { argvMistake, argvOf, imageMistake, printableArgv } from './command-line.ts';
import type { ContainerOf } from './container.ts';
import { followError } from './error-origin.ts';
import { errorInLog, isCheckable } from './log-errors.ts';
import { completed, lookupSucceeds } from './process.ts';
import { periodBefore } from './slowness.ts';
import { clientDelay } from './timeouts.ts';
import { isException } from './traceback.ts';
import { withoutSecrets } from './variables.ts';

/** Conventions only: a program may exit with any code. */
const exitCodes: Record<number, string> = {
  126: 'not executable',
  127: 'command not found',
  130: 'SIGINT',
  137: 'SIGKILL',
  139: 'a segmentation fault',
  143: 'SIGTERM',
};

/** The exit codes with which curl and `timeout` report a timeout. */
const timeoutCodes = [28, 124];

const gunicornBootFailure = /Worker failed to boot|App failed to load/;
const gunicornLogLength = 150;
const errorWord = /\b(?:error|fatal|emerg|invalid|unrecognized|unknown)\b/i;

/** The termination message if there is one, or else the end of the log. */
async function finalOutput(
  reader: ClusterReader,
  { pod, spec }: ContainerOf,
  end: ContainerStateTerminated,
  previous: boolean,
): Promise<string[] | undefined> {
  const lines = end.message ? end.message.trim().split('\n') : await reader.logTail(pod, spec.name, previous);
  if (!lines?.some((each) => gunicornBootFailure.test(each))) return lines;
  // After a worker's exception, gunicorn's master logs one of its own.
  const longer = await reader.logTail(pod, spec.name, previous, gunicornLogLength);
  return longer?.filter((each) => !each.includes('HaltServer')) ?? lines;
}

async function commandMistake(reader: ClusterReader, { pod, spec }: ContainerOf): Promise<Finding | undefined> {
  const actual = await inspectContainer(reader, pod, spec.name);
  // Without a command, the container's name stands in for the image's unknown entrypoint.
  if (!actual) return argvMistake(spec.command ? argvOf(spec) : [spec.name, ...argvOf(spec)]);
  const argv = printableArgv(spec, actual.argv);
  return imageMistake(spec, { ...actual, argv }) ?? argvMistake(argv);
}

function lineToQuote(lines: readonly string[], exitCode: number): string | undefined {
  if (exitCode === 0) return lines.at(-1);
  return lines.findLast(isException) ?? lines.findLast((each) => errorWord.test(each)) ?? lines.at(-1);
}

interface Exit {
  exitCode: number;
  endedAt: number;
  lines: readonly string[];
  /** The line that the diagnosis quotes. */
  line: string | undefined;
}

/** For an exit that neither the command line nor a recognized error explains. */
async function likelyCause(
  reader: ClusterReader,
  { pod, spec }: ContainerOf,
  { exitCode, endedAt, lines, line }: Exit,
): Promise<Finding | undefined> {
  if (exitCode === 0) return completed(reader, pod, spec);
  const network = lookupSucceeds(spec, lines) ?? (await recentDialFault(reader, pod));
  if (network) return network;
  if (line && !isCheckable(line)) {
    const origin = await followError(reader, pod, spec, lines, line);
    if (origin) return origin;
  }
  if (timeoutCodes.includes(exitCode)) {
    const peers = await peersOf(reader, pod);
    const delay = await clientDelay(reader, peers, pod, periodBefore(endedAt, line), line);
    if (delay) return delay;
  }
  if (!/connection refused/i.test(line ?? '')) return undefined;
  return finding(
    'Likely cause: the server was not listening on that address at the time.',
    'Check host and port. If the server starts later, retry or wait in an init container.',
    `kubectl get services,endpointslices${namespaceFlag(pod.metadata.namespace)}`,
  );
}

function describeExitCode(end: ContainerStateTerminated): string {
  const ran = Date.parse(end.finishedAt ?? '') - Date.parse(end.startedAt ?? '');
  const usually = exitCodes[end.exitCode];
  let text = `exited with code ${end.exitCode}`;
  if (!Number.isNaN(ran)) text += ` after ${formatDuration(ran)}`;
  if (usually) text += ` (usually ${usually})`;
  return text;
}

/** `text` follows the container's name: "exited with code 1 after 2 s; ...". */
export async function describeExit(
  reader: ClusterReader,
  of: ContainerOf,
  end: ContainerStateTerminated,
  previous: boolean,
): Promise<Finding> {
  const { pod, spec } = of;
  const endedAt = Date.parse(end.finishedAt ?? '') || reader.now;
  const { exitCode } = end;
  const output = await finalOutput(reader, of, end, previous);
  const lines = output ?? [];
  const mistake = await commandMistake(reader, of);
  const error = exitCode === 0 ? undefined : await errorInLog(reader, pod, spec, lines, () => endedAt);
  const line = error?.line ?? lineToQuote(lines, exitCode);

  let summary = describeExitCode(end);
  if (line) {
    const lead = line === lines.at(-1) ? 'its last line was' : 'it logged';
    const redacted = await withoutSecrets(reader, pod, spec, line);
    summary += `; ${lead} ${code(redacted)}`;
  } else if (output) {
    summary += ' and logged nothing';
  }

  const causes: Finding[] = [];
  if (mistake) causes.push(mistake);
  if (error && error.fix.text !== mistake?.fix.text) causes.push(error);
  if (causes.length === 0) {
    const cause = await likelyCause(reader, of, { exitCode, endedAt, lines, line });
    if (cause) causes.push(cause);
  }
  return {
    text: [`${summary}.`, ...causes.map(({ text }) => text)].join(' '),
    fix: causes[0]?.fix ?? {
      text: 'Read its log, then fix its command, arguments or configuration.',
      command: `kubectl logs ${argsOf(pod)} -c ${spec.name}${previous ? ' --previous' : ''}`,
    },
  };
}

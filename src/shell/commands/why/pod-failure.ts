// Explains a request that failed in a pod, from the container's command and output.

import { onlyOutput } from '../../../explain/causes/render.ts';
import { type ClusterReader, find } from '../../../explain/cluster-reader.ts';
import { parseClientError } from '../../../explain/diagnose/network/client-errors.ts';
import { connectionFinding } from '../../../explain/diagnose/network/connection.ts';
import { interruption } from '../../../explain/request/backend.ts';
import type { Exchange, Failure, RequestExplanation } from '../../../explain/request/model.ts';
import { reasonNotToRepeat } from '../../../explain/request/repetition.ts';
import type { Pod } from '../../../kubernetes/api/generated/types.ts';
import type { CommandContext } from '../../command.ts';
import { readRequest } from '../curl/options.ts';
import { type ClientCommand, clientCommands } from './client-command.ts';
import { exchangeOf, failureOf, parseCurlError } from './exchange.ts';
import { type ExplainedRequest, notRepeated, repeated } from './explained-request.ts';
import { cannotConnect, podOf } from './from-pod.ts';
import { flagsIn } from './kubectl-flags.ts';
import { liveReader } from './reader.ts';
import { httpError, isFailureLine } from './recorded-kubectl.ts';
import { contextOf, explainExchanges, type FailedIn, onlyGet, recentMs, sendAndExplain } from './requests.ts';

/** The time that `kubectl exec` may add to a request. */
const execMs = 5000;
const terminalControl = /\x1b\[[\d;?]*[A-Za-z]|\r/g;
/** The output of nc, ping and nslookup. */
const nonHttpOutput = /^(?:nc|ping|nslookup|\d+ packets|\*\*|;;)/;
const maxContextLines = 20;

/** Stands in for a pod that is gone, as after `kubectl run --rm`. */
function formerPod({ words, speaker: { namespace, pod: name } }: FailedIn<'pod'>): Pod {
  const given = flagsIn(words, 'l|labels=').at(-1)?.value ?? `run=${name}`;
  const labels = Object.fromEntries(given.split(',').map((pair) => pair.split('=')));
  return { apiVersion: 'v1', kind: 'Pod', metadata: { namespace, name, labels }, spec: { containers: [] } };
}

function outcomeOf(line: string): Pick<Exchange, 'response' | 'failure'> {
  const status = Number(httpError.exec(line)?.groups?.status);
  if (status) return { response: { status } };
  if (line.startsWith('curl: ')) return { failure: failureOf(parseCurlError(line.slice('curl: '.length))) };

  const { of } = parseClientError(line) ?? {};
  let layer: Failure['layer'] = 'connect';
  if (of === 'name') layer = 'dns';
  else if (of === 'reset' || of === 'silence' || !line) layer = 'response';
  return { failure: { layer, message: line || 'The command printed no error', unanswered: of === 'silence' } };
}

/** The pod's command, the last line of its output that reports a failure (or ''), and the lines before that one. */
function parseOutput({ words, speaker, output }: FailedIn<'pod'>) {
  const lines = output.replace(terminalControl, '').split('\n');
  const at = lines.findLastIndex(isFailureLine);
  const line = lines[at] ?? '';
  const before = lines.slice(0, Math.max(at, 0));
  const command = words.includes('--') ? words.slice(words.indexOf('--') + 1) : speaker.command;
  const calls = clientCommands(command, before.join('\n'));
  return { command, calls, line, before, clientError: parseClientError(line) };
}

type ParsedOutput = ReturnType<typeof parseOutput>;

/** The call of curl or wget for the host that the error names, or else the last one. */
function failedCall({ calls, line, clientError }: ParsedOutput): ClientCommand | undefined {
  if (nonHttpOutput.test(line)) return undefined;
  const host = clientError?.host;
  return calls.findLast((each) => host && each?.url.includes(host)) ?? calls.at(-1);
}

async function reasonNotToRepeatIn(
  pod: Pod,
  args: string[],
  exchange: Exchange & { duration: number },
  run: CommandContext,
): Promise<string | undefined> {
  // Only `kubectl exec` without a terminal ends with its request, and it adds some time of its own.
  const isTimed = args.includes('exec') && flagsIn(args, 'i|stdin t|tty').length === 0;
  const duration = isTimed ? exchange.duration - execMs : 0;
  const reason = await reasonNotToRepeat(await contextOf(exchange, run, pod), duration);
  // wget's timeout does not say whether it had connected.
  if (reason && exchange.failure?.unanswered && (await cannotConnect(exchange, pod, run))) return undefined;
  return reason;
}

/** Explains a failure whose request could not be recovered from the command. */
async function explainOutput(
  reader: ClusterReader,
  failed: FailedIn<'pod'>,
  parsed: ParsedOutput,
): Promise<ExplainedRequest> {
  const { namespace, pod: name } = failed.speaker;
  const { command, line, before, clientError } = parsed;
  const context = { namespace, pod: name, before: [command.join(' '), ...before.slice(-maxContextLines)] };
  const found = clientError && (await connectionFinding(reader, { ...context, clientError, time: failed.time }));
  const { failure, response } = outcomeOf(line);
  const from = { kind: 'Pod', namespace, name };
  const why: RequestExplanation = {
    state: 'failed',
    steps: [{ layer: failure?.layer ?? 'response', text: failure?.message ?? `${response?.status}`, failed: true }],
    sentence: found ? '' : 'The destination of that request could not be determined from the command.',
    findings: found ? [found] : [],
    conclusion: found ? undefined : onlyOutput,
    facts: found ? [] : [`To name it: why URL --from ${name} -n ${namespace}`],
    path: [from],
  };
  return { request: { command: command.join(' '), from }, why };
}

/** With `onlyIfFailing`, undefined unless the request is repeated and fails. */
export async function explainInPod(failed: FailedIn<'pod'>, run: CommandContext, { onlyIfFailing = false } = {}) {
  const { namespace, pod: name } = failed.speaker;
  const parsed = parseOutput(failed);
  const call = failedCall(parsed);
  const reader = liveReader(run.io);
  const existing = await find<Pod>(reader, { kind: 'Pod', namespace, name });
  // If either fails, the request is not repeated.
  const running = existing && (await podOf(existing, run).catch(() => undefined));
  const request = call && (await readRequest(call.url, call.options, run).catch(() => undefined));
  if (!request) return onlyIfFailing ? undefined : explainOutput(reader, failed, parsed);

  const caller = existing ?? formerPod(failed);
  const started = Math.max(failed.started, failed.time - recentMs);
  const exchange = {
    ...exchangeOf({ ...request, method: call.method }, started),
    ...outcomeOf(parsed.line),
    duration: failed.time - started,
    hasOtherRequests: parsed.calls.length > 1,
  };

  let reason: string | undefined;
  if (!call.isRepeatable) reason = onlyGet;
  else if (!running) reason = `the pod ${name} no longer runs`;
  else reason = await reasonNotToRepeatIn(running, failed.words, exchange, run);

  if (running && !reason) {
    const explained = await sendAndExplain(request, run, running, namespace);
    if (onlyIfFailing) return explained.why.state === 'failed' ? explained : undefined;
    if (explained.why.steps.length > 0) return repeated(explained, parsed.line);
  }
  if (onlyIfFailing) {
    if (!running) return undefined;
    const interrupted = await interruption(await contextOf(exchange, run, running));
    if (!interrupted) return undefined;
  }
  const explained = await explainExchanges([exchange], run, caller, namespace);
  return reason ? notRepeated(explained, reason) : explained;
}

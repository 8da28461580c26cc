// Explains a request: a new one, or the one that last failed in this shell.

import type { Namespace, Pod } from '../../../api/generated/types.ts';
import { flagList } from '../../../command/flags.ts';
import { scan } from '../../../command/scan.ts';
import { sleep } from '../../../env/clock.ts';
import { find } from '../../../explain/cluster-reader.ts';
import { diagnoseControlPlane } from '../../../explain/diagnose/control-plane.ts';
import { parseClientError } from '../../../explain/diagnose/network/client-errors.ts';
import { explainConnection } from '../../../explain/diagnose/network/connection.ts';
import { formatDuration } from '../../../explain/explanation.ts';
import { type ApiError, explainApiError } from '../../../explain/request/api-error.ts';
import { type Context, interruption } from '../../../explain/request/cause.ts';
import { explainRequest } from '../../../explain/request/explain-request.ts';
import { findExplained } from '../../../explain/request/explained-error.ts';
import { type Exchange, periodOf, type RequestExplanation } from '../../../explain/request/model.ts';
import { proxiedRequests } from '../../../explain/request/proxies.ts';
import { hasChangedSince, reasonNotToRepeat } from '../../../explain/request/repetition.ts';
import { messageOf } from '../../../lib/errors.ts';
import { ingressController } from '../../addons/registry.ts';
import type { CommandContext } from '../../command.ts';
import { methodOf, urlOf } from '../curl/curl.ts';
import { curlErrorText } from '../curl/errors.ts';
import { type Request, readOptions } from '../curl/options.ts';
import { clientCommands } from './client-command.ts';
import { exchangeOf, failureOf, followRedirects, parseCurlError } from './exchange.ts';
import { type FailedRequest, httpError, identify, isFailureLine } from './failed-requests.ts';
import { cannotConnect, podOf, sendFromPod } from './from-pod.ts';
import { describeAttempt, sendFromTerminal } from './from-terminal.ts';
import { contextNamespace, kubectlJson, quietly } from './kubectl.ts';
import { liveReader } from './reader.ts';
import { type RequestReport, toRequestReport } from './request-report.ts';

type From<Source> = Extract<FailedRequest, { from: Source }>;

const onlyGet = 'only a plain GET is repeated';
const recentMs = 120_000;
const exitReportMs = 2000;
const execMs = 5000;

async function reportOn(exchanges: Exchange[], run: CommandContext, caller?: Pod, namespace?: string) {
  const home = namespace || (await contextNamespace(run));
  const { method, url } = exchanges[0]!;
  const from = caller && { kind: 'Pod', namespace: caller.metadata.namespace, name: caller.metadata.name };
  return toRequestReport({ method, url, from }, await explainRequest(liveReader(run.io), exchanges, caller, home));
}

/** A record reaches the kubelet after the response: the Ingress controller's log line, or a server's exit. */
async function waitForRecords(exchange: Exchange, { io, signal }: CommandContext): Promise<void> {
  const { response, failure, peer } = exchange;
  const mayHaveCrashed = response ? [502, 503].includes(response.status) : failure?.layer === 'response';
  const left = periodOf(exchange).to + exitReportMs - io.clock.now();
  if (mayHaveCrashed && left > 0 && !io.cluster?.clock.paused) await sleep(io.clock, left, signal);
  if (!(response || failure?.unanswered) || peer?.namespace !== ingressController) return;
  for (let tries = 0; tries < 6 && (await proxiedRequests(liveReader(io), exchange)).length === 0; tries++)
    await sleep(io.clock, 500, signal);
}

export async function sendAndExplain(request: Request, run: CommandContext, caller?: Pod, namespace?: string) {
  const send = (each: Request) => (caller ? sendFromPod(each, caller, run) : sendFromTerminal(each, run));
  const exchanges = await followRedirects(request, run.io.clock, send);
  await waitForRecords(exchanges.at(-1)!, run);
  return reportOn(exchanges, run, caller, namespace);
}

const withDetail = (report: RequestReport, detail: string) => ({ ...report, details: [...report.details, detail] });

function repeated(report: RequestReport, outcome: string): RequestReport {
  if (report.state === 'failed') return report;
  return withDetail(
    report,
    `It failed then${outcome && ` (${outcome.split('\n')[0]})`}${report.state === 'ok' ? ', and succeeded when it was repeated now' : ''}.`,
  );
}

const notRepeated = (report: RequestReport, reason: string) => withDetail(report, `It was not sent again: ${reason}.`);

async function contextOf(exchange: Exchange, run: CommandContext, caller?: Pod): Promise<Context> {
  const reader = liveReader(run.io);
  return { reader, exchange, caller, home: '', proxied: await proxiedRequests(reader, exchange) };
}

/** The request as curl and the proxies recorded it. `reason` says why it must not be repeated. */
async function recordOf({ request, last, time }: From<'curl'>, run: CommandContext) {
  const exchange = { ...(await describeAttempt(last, run)), duration: time - last.time };
  await waitForRecords(exchange, run);
  const context = await contextOf(exchange, run);
  const isPlain = methodOf(request) === 'GET' && !request.form && (request.data.length === 0 || request.get);
  return { context, reason: isPlain ? await reasonNotToRepeat(context, exchange.duration) : onlyGet };
}

/** Explains a URL from its record if it has just failed slowly or harmfully, and nothing has changed since. */
export async function explainKnownFailure(request: Request, run: CommandContext): Promise<RequestReport | undefined> {
  const { last } = run.state.machine.failedRequests;
  const age = run.io.clock.now() - (last?.time ?? 0);
  if (last?.from !== 'curl' || age > recentMs || identify(last.request) !== identify(request)) return undefined;
  const { context, reason } = await recordOf(last, run);
  if (!reason || (await hasChangedSince(context))) return undefined;
  const report = notRepeated(await reportOn([context.exchange], run), `${reason}. To send it, use curl`);
  return { ...report, ageSeconds: Math.floor(age / 1000) };
}

async function explainCurl(failed: From<'curl'>, shell: CommandContext): Promise<RequestReport> {
  const { request, last, node } = failed;
  const run = { ...shell, io: { ...shell.io, node } };
  const { context, reason } = await recordOf(failed, run);
  if (reason) return notRepeated(await reportOn([context.exchange], run), reason);
  const url = urlOf(request);
  url.search = [url.search, ...request.data].filter(Boolean).join('&');
  const report = await sendAndExplain({ ...request, url: url.href, data: [], verbose: false }, run);
  return repeated(report, last.error ? curlErrorText(last.error) : `status ${last.response?.status}`);
}

/** The values of some of kubectl's flags. */
function flagsIn(args: string[], names: string): [name: string, value: string][] {
  return [...scan(args, flagList(names))].flatMap((token) =>
    token.type === 'flag' ? [[token.spec.name, token.value] as [string, string]] : [],
  );
}

/** Stands in for a pod that is gone, as after `kubectl run --rm`. */
function formerPod({ args, speaker: { namespace, pod: name } }: From<'pod'>): Pod {
  const given = flagsIn(args, 'l|labels=').at(-1)?.[1] ?? `run=${name}`;
  const labels = Object.fromEntries(given.split(',').map((pair) => pair.split('=')));
  return { apiVersion: 'v1', kind: 'Pod', metadata: { namespace, name, labels }, spec: { containers: [] } };
}

function outcomeOf(line: string): Pick<Exchange, 'response' | 'failure'> {
  const status = Number(httpError.exec(line)?.[1]);
  if (status) return { response: { status } };
  if (line.startsWith('curl: ')) return { failure: failureOf(parseCurlError(line.slice(6))) };
  const { of } = parseClientError(line) ?? {};
  const layer = of === 'name' ? 'dns' : of === 'reset' || of === 'silence' || !line ? 'response' : 'connect';
  return { failure: { layer, message: line || 'The command printed no error', unanswered: of === 'silence' } };
}

/** With `onlyIfFailing`, undefined unless the request is repeated and fails. */
async function explainInPod(failed: From<'pod'>, run: CommandContext, onlyIfFailing = false) {
  const { args, speaker, output } = failed;
  const { namespace, pod: name } = speaker;
  const lines = output.replace(/\x1b\[[\d;?]*[A-Za-z]|\r/g, '').split('\n');
  const at = lines.findLastIndex(isFailureLine);
  const [line, before] = [lines[at] ?? '', lines.slice(0, Math.max(at, 0))];
  const command = args.includes('--') ? args.slice(args.indexOf('--') + 1) : speaker.command;
  const clientError = parseClientError(line);
  const calls = /^(?:nc|ping|nslookup|\d+ packets|\*\*|;;)/.test(line)
    ? []
    : clientCommands(command, before.join('\n'));
  const call = calls.findLast((each) => clientError?.host && each?.url.includes(clientError.host)) ?? calls.at(-1);
  const reader = liveReader(run.io);
  const existing = await find<Pod>(reader, { kind: 'Pod', namespace, name });
  // If either fails, the request is not repeated.
  const running = existing && (await podOf(existing, run).catch(() => undefined));
  const request = call && (await readOptions([...call.options, '--url', call.url], run).catch(() => undefined));
  if (request) {
    const caller = existing ?? formerPod(failed);
    const started = Math.max(failed.started, failed.time - recentMs);
    const exchange = {
      ...exchangeOf({ ...request, method: call.method }, started),
      ...outcomeOf(line),
      duration: failed.time - started,
    };
    let reason = !call.isRepeatable ? onlyGet : !running && `the pod ${name} no longer runs`;
    if (running && !reason) {
      // Only `kubectl exec` without a terminal ends with its request, and it adds some time of its own.
      const isTimed = args.includes('exec') && flagsIn(args, 'i|stdin t|tty').length === 0;
      reason =
        (await reasonNotToRepeat(await contextOf(exchange, run, running), isTimed ? exchange.duration - execMs : 0)) ??
        false;
      // wget's timeout does not say whether it had connected.
      if (reason && exchange.failure?.unanswered && (await cannotConnect(exchange, running, run))) reason = false;
    }
    if (running && !reason) {
      const report = await sendAndExplain(request, run, running, namespace);
      if (onlyIfFailing) return report.state === 'failed' ? report : undefined;
      if (report.steps.length > 0) return repeated(report, line);
    }
    if (onlyIfFailing && !(running && (await interruption(await contextOf(exchange, run, running))))) return undefined;
    const report = await reportOn([exchange], run, caller, namespace);
    return reason ? notRepeated(report, reason) : report;
  }
  if (onlyIfFailing) return undefined;
  const context = { namespace, pod: name, before: [command.join(' '), ...before.slice(-20)] };
  const sentence = clientError && (await explainConnection(reader, { ...context, clientError, time: failed.time }));
  const { failure, response } = outcomeOf(line);
  const explanation: RequestExplanation = {
    state: 'failed',
    steps: [{ layer: failure?.layer ?? 'response', text: failure?.message ?? `${response?.status}`, failed: true }],
    sentence: sentence ?? 'The destination of that request could not be determined from the command.',
    ...(!sentence && { fix: { text: `Name it: why URL --from ${name} -n ${namespace}` } }),
  };
  return toRequestReport({ command: command.join(' '), from: { kind: 'Pod', namespace, name } }, explanation);
}

/** Without its flags, which may hold secrets. */
function commandOf(args: string[]): string {
  const flagAt = args.findIndex((word, i) => i > 0 && word.startsWith('-'));
  return ['kubectl', ...(flagAt < 0 ? args : args.slice(0, flagAt))].join(' ').replace(/ --token.*/, '');
}

async function explainKubectl(failed: From<'api'>, run: CommandContext): Promise<RequestReport> {
  const { args, message } = failed;
  const identity = flagsIn(args, 'as= as-group= context= kubeconfig= token= user=').map(
    (flag) => `--${flag.join('=')}`,
  );
  const review = message.includes('is forbidden: User')
    ? await kubectlJson<{ status?: Pick<ApiError, 'userInfo'> }>(['auth', 'whoami', ...identity], quietly(run))
    : undefined;
  const namespace = flagsIn(args, 'n|namespace=').at(-1)?.[1] ?? (await contextNamespace(run, identity));
  const error = { message, namespace, userInfo: review?.status?.userInfo };
  const command = commandOf(args);
  const report = toRequestReport({ command }, await explainApiError(liveReader(run.io), error));
  return withDetail(report, 'The command was not repeated.');
}

async function explainTool({ args, error, blamesOutage }: From<'tool'>, run: CommandContext): Promise<RequestReport> {
  const reader = liveReader(run.io);
  const outage = await diagnoseControlPlane(reader);
  const cause = (await findExplained(error)?.explain(reader)) ??
    (blamesOutage ? outage : undefined) ?? {
      sentence: 'No check knows more than the message above.',
      facts: [outage?.sentence ?? []].flat(),
    };
  const lines = messageOf(error).match(/\S.*/g) ?? [];
  const steps = lines.map((text, i) => ({ layer: 'tool', text, failed: i === 0 }) as const);
  return toRequestReport({ command: args.join(' ') }, { ...cause, state: 'failed', steps });
}

/** The namespaces of a request's sender and of what it reached. */
async function namespacesOf(failed: FailedRequest, run: CommandContext): Promise<(string | undefined)[]> {
  if (failed.from === 'curl') {
    const exchange = await describeAttempt(failed.last, run);
    const proxied = await proxiedRequests(liveReader(run.io), exchange);
    return [exchange.peer, ...proxied.flatMap(({ route, service }) => [route, service])].map((key) => key?.namespace);
  }
  if (failed.from === 'tool') return [];
  if (failed.from !== 'api') return [failed.speaker?.namespace];
  // These errors also occur for a namespace that never existed, or because it is being deleted.
  if (/namespaces "[^"]*" not found|forbidden/.test(failed.message)) return [];
  return [flagsIn(failed.args, 'n|namespace=').at(-1)?.[1]];
}

async function deletedNamespace(failed: FailedRequest, run: CommandContext): Promise<string | undefined> {
  const names = await namespacesOf(failed, run);
  const all = await liveReader(run.io).list<Namespace>('Namespace');
  const isLive = (name: string) => all.some(({ metadata }) => metadata.name === name && !metadata.deletionTimestamp);
  // The list is empty while the API server is down.
  return all.length > 0 ? names.find((name) => name && !isLive(name)) : undefined;
}

/** A string says why there is no request to explain. */
export async function explainLastFailure(run: CommandContext): Promise<RequestReport | string> {
  const { last, unverified } = run.state.machine.failedRequests;
  const now = run.io.clock.now();
  const withAge = (report: RequestReport | undefined, { time }: FailedRequest) =>
    report && { ...report, ageSeconds: Math.floor((now - time) / 1000) };
  if (unverified?.from === 'pod' && !(await deletedNamespace(unverified, run))) {
    const failing = withAge(await explainInPod(unverified, run, true), unverified);
    if (failing) return failing;
  }
  const none = 'no request has failed in this terminal, or it has succeeded since';
  const outage = !last && (await diagnoseControlPlane(liveReader(run.io)));
  if (outage) return toRequestReport({ command: 'The control plane' }, { ...outage, state: 'failed', steps: [] });
  if (!last) return none;
  const age = formatDuration(now - last.time);
  const deleted = await deletedNamespace(last, run);
  if (deleted) return `the last failure, ${age} ago, was in the namespace ${deleted}, which has been deleted`;
  if (last.from === 'command') {
    const next = last.speaker ? `; try: why pod/${last.speaker.pod} -n ${last.speaker.namespace}` : '';
    return `the last failed command (${commandOf(last.args)}, ${age} ago) reported no failed request${next}`;
  }
  if (last.from === 'tool') return withAge(await explainTool(last, run), last) ?? none;
  if (last.from === 'pod') return withAge(await explainInPod(last, run), last) ?? none;
  return withAge(await (last.from === 'curl' ? explainCurl(last, run) : explainKubectl(last, run)), last) ?? none;
}

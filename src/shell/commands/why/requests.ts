// Sends a request and explains it, or explains one from the record of the terminal's curl.

import { sleep } from '../../../base/env/clock.ts';
import type { Context } from '../../../explain/request/backend.ts';
import { asOfFailure } from '../../../explain/request/earlier-failure.ts';
import { explainRequest } from '../../../explain/request/explain-request.ts';
import { type Analysis, type Exchange, periodOf } from '../../../explain/request/model.ts';
import { proxiedRequests } from '../../../explain/request/proxies.ts';
import { hasChangedSince, reasonNotToRepeat } from '../../../explain/request/repetition.ts';
import { lateLineMs } from '../../../explain/request/request-log.ts';
import type { Pod } from '../../../kubernetes/api/generated/types.ts';
import { ingressController } from '../../addons/registry.ts';
import type { CommandContext } from '../../command.ts';
import { curlErrorText } from '../curl/errors.ts';
import type { Request } from '../curl/options.ts';
import { identify, methodOf, urlOf } from '../curl/send.ts';
import { explainContainerRequest } from './containers.ts';
import { followRedirects, type RoutedExchange } from './exchange.ts';
import { type ExplainedRequest, notRepeated, repeated } from './explained-request.ts';
import type { FailedCommand, FailureDetail } from './failed-commands.ts';
import { sendFromPod } from './from-pod.ts';
import { describeAttempt, sendFromTerminal } from './from-terminal.ts';
import { contextNamespace } from './kubectl.ts';
import { liveReader } from './reader.ts';

export type FailedIn<Source> = FailedCommand & Extract<FailureDetail, { from: Source }>;

export const onlyGet = 'only a plain GET is repeated';
export const recentMs = 120_000;
/** How long the kubelet may take to report that a server has exited. */
const exitReportMs = 2000;
const logPollMs = 500;
const maxLogPolls = 6;

/** For a request to a Docker container, or to a port that one has to do with. */
async function containerCause(
  { route, ...exchange }: RoutedExchange,
  run: CommandContext,
): Promise<Analysis | undefined> {
  const wasSent = exchange.response || exchange.failure;
  if (!wasSent || !(route?.container || route?.unusedPort)) return undefined;
  const cause = await explainContainerRequest(route, exchange, run);
  return cause ?? (route.container && { sentence: 'Its container cannot be inspected now.' });
}

export async function explainExchanges(
  exchanges: RoutedExchange[],
  run: CommandContext,
  caller?: Pod,
  namespace?: string,
): Promise<ExplainedRequest> {
  const { method, url } = exchanges[0]!;
  const from = caller && { kind: 'Pod', namespace: caller.metadata.namespace, name: caller.metadata.name };
  const request = { method, url, from };
  const home = namespace || (await contextNamespace(run));
  const known = await containerCause(exchanges.at(-1)!, run);
  return { request, why: await explainRequest(liveReader(run.io), exchanges, caller, home, known) };
}

/** How long after a failed request its server may still log an error, or be reported to have exited. */
function lateEvidenceMs({ response, failure, external }: Exchange): number {
  if (external) return 0;
  const mayHaveCrashed = response ? [502, 503].includes(response.status) : failure?.layer === 'response';
  if (mayHaveCrashed) return exitReportMs;
  return response && response.status >= 400 ? lateLineMs : 0;
}

/** Waits for evidence that appears only after the response. */
async function waitForRecords(exchange: Exchange, { io, signal }: CommandContext): Promise<void> {
  const { response, failure, peer } = exchange;
  const remainingMs = periodOf(exchange).to + lateEvidenceMs(exchange) - io.clock.now();
  if (remainingMs > 0 && !io.cluster?.clock.paused) await sleep(io.clock, remainingMs, signal);

  const isLoggedByIngress = peer?.namespace === ingressController && (response || failure?.unanswered);
  if (!isLoggedByIngress) return;
  for (let polls = 0; polls < maxLogPolls; polls++) {
    const logged = await proxiedRequests(liveReader(io), exchange);
    if (logged.length > 0) return;
    await sleep(io.clock, logPollMs, signal);
  }
}

export async function sendAndExplain(request: Request, run: CommandContext, caller?: Pod, namespace?: string) {
  const send = (each: Request) => (caller ? sendFromPod(each, caller, run) : sendFromTerminal(each, run));
  const exchanges = await followRedirects(request, run.io.clock, send);
  await waitForRecords(exchanges.at(-1)!, run);
  return { ...(await explainExchanges(exchanges, run, caller, namespace)), wasSent: true };
}

const lostRequest = /timed out|refused|no route|(?:n't|to) connect|\b50[234]\b/i;

function mayHaveBeenLost({ detail }: FailedCommand): boolean {
  if (detail?.from === 'pod') return lostRequest.test(detail.output);
  if (detail?.from !== 'curl') return false;
  const { response } = detail.last;
  return !response || response.status >= 502;
}

/** Makes an explanation that of a recorded failure: with its age, and without causes that arose later. */
export async function asRecorded(
  explained: ExplainedRequest,
  failed: FailedCommand,
  run: CommandContext,
): Promise<ExplainedRequest> {
  const { request, why, wasSent } = explained;
  const { started, time, detail } = failed;
  const reader = liveReader(run.io);
  const { path = [] } = why;
  const backend = path.findLast(({ kind }) => kind === 'Service') ?? path.findLast(({ kind }) => kind === 'Pod');
  const machines = mayHaveBeenLost(failed) ? failed.machines : undefined;
  const isRefused = why.steps.some(({ layer }) => layer === 'api');
  const target = request.url
    ? { backend, caller: request.from, machines }
    : { awaited: isRefused ? undefined : path[0] };
  const from = detail?.from === 'curl' ? detail.last.time : started;
  return {
    ...explained,
    why: await asOfFailure(reader, why, { from, to: time, ...target, isReproduced: wasSent }),
    ageSeconds: Math.floor((reader.now - time) / 1000),
  };
}

export async function contextOf(exchange: Exchange, run: CommandContext, caller?: Pod): Promise<Context> {
  const reader = liveReader(run.io);
  return { reader, exchange, caller, home: '', proxied: await proxiedRequests(reader, exchange) };
}

/** The request as curl and the proxies recorded it. `reason` says why it must not be repeated. */
async function recordOf({ request, last, time }: FailedIn<'curl'>, run: CommandContext) {
  const exchange = { ...(await describeAttempt(last, run)), duration: time - last.time };
  await waitForRecords(exchange, run);
  const context = await contextOf(exchange, run);
  const isPlain = methodOf(request) === 'GET' && !request.form && (request.data.length === 0 || request.get);
  return { context, reason: isPlain ? await reasonNotToRepeat(context, exchange.duration) : onlyGet };
}

/** Explains a URL from its record if it has just failed slowly or harmfully, and nothing has changed since. */
export async function explainKnownFailure(
  request: Request,
  run: CommandContext,
): Promise<ExplainedRequest | undefined> {
  const { last } = run.state.machine.failedCommands;
  if (last?.detail?.from !== 'curl') return undefined;
  const age = run.io.clock.now() - last.time;
  if (age > recentMs || last.attempt !== identify(request)) return undefined;
  const { context, reason } = await recordOf({ ...last, ...last.detail }, run);
  if (!reason || (await hasChangedSince(context))) return undefined;
  const explained = notRepeated(await explainExchanges([context.exchange], run), `${reason}. To send it, use curl`);
  return asRecorded(explained, last, run);
}

export async function explainCurl(failed: FailedIn<'curl'>, run: CommandContext): Promise<ExplainedRequest> {
  const { request, last } = failed;
  const { context, reason } = await recordOf(failed, run);
  if (reason) return notRepeated(await explainExchanges([context.exchange], run), reason);
  const url = urlOf(request);
  url.search = [url.search, ...request.data].filter(Boolean).join('&');
  const explained = await sendAndExplain({ ...request, url: url.href, data: [], verbose: false }, run);
  return repeated(explained, last.error ? curlErrorText(last.error) : `status ${last.response?.status}`);
}

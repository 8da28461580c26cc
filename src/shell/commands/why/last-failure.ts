// Explains the request that last failed in this shell, for a bare `why`.

import type { Namespace } from '../../../api/generated/types.ts';
import { diagnoseControlPlane } from '../../../explain/diagnose/control-plane.ts';
import { formatDuration } from '../../../explain/explanation.ts';
import { type ApiError, explainApiError } from '../../../explain/request/api-error.ts';
import { findExplained } from '../../../explain/request/explained-error.ts';
import { proxiedRequests } from '../../../explain/request/proxies.ts';
import { messageOf } from '../../../lib/errors.ts';
import type { CommandContext } from '../../command.ts';
import type { FailedRequest } from './failed-requests.ts';
import { describeAttempt } from './from-terminal.ts';
import { contextNamespace, kubectlJson, quietly } from './kubectl.ts';
import { flagsIn } from './kubectl-flags.ts';
import { explainInPod } from './pod-failure.ts';
import { liveReader } from './reader.ts';
import { type RequestReport, toRequestReport } from './request-report.ts';
import { explainCurl, type FailedIn, withDetail } from './requests.ts';

const namespaceIn = (args: string[]) => flagsIn(args, 'n|namespace=').at(-1)?.value;

/** Without its flags, which may hold secrets. */
function commandOf(args: string[]): string {
  const flagAt = args.findIndex((word, i) => i > 0 && word.startsWith('-'));
  const words = flagAt < 0 ? args : args.slice(0, flagAt);
  return ['kubectl', ...words].join(' ').replace(/ --token.*/, '');
}

async function explainKubectl(failed: FailedIn<'api'>, run: CommandContext): Promise<RequestReport> {
  const { args, message } = failed;
  const identityFlags = flagsIn(args, 'as= as-group= context= kubeconfig= token= user=');
  const identity = identityFlags.map(({ name, value }) => `--${name}=${value}`);
  const review = message.includes('is forbidden: User')
    ? await kubectlJson<{ status?: Pick<ApiError, 'userInfo'> }>(['auth', 'whoami', ...identity], quietly(run))
    : undefined;
  const namespace = namespaceIn(args) ?? (await contextNamespace(run, identity));
  const error = { message, namespace, userInfo: review?.status?.userInfo };
  const command = commandOf(args);
  const report = toRequestReport({ command }, await explainApiError(liveReader(run.io), error));
  return withDetail(report, 'The command was not repeated.');
}

async function explainTool(
  { args, error, blamesOutage }: FailedIn<'tool'>,
  run: CommandContext,
): Promise<RequestReport> {
  const reader = liveReader(run.io);
  const outage = await diagnoseControlPlane(reader);
  let cause = await findExplained(error)?.explain(reader);
  if (blamesOutage) cause ??= outage;
  cause ??= { sentence: 'No check knows more than the message above.', facts: outage ? [outage.sentence] : [] };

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
  return [namespaceIn(failed.args)];
}

async function deletedNamespace(failed: FailedRequest, run: CommandContext): Promise<string | undefined> {
  const names = await namespacesOf(failed, run);
  const all = await liveReader(run.io).list<Namespace>('Namespace');
  const isLive = (name: string) => all.some(({ metadata }) => metadata.name === name && !metadata.deletionTimestamp);
  // The list is empty while the API server is down.
  return all.length > 0 ? names.find((name) => name && !isLive(name)) : undefined;
}

function explainFailure(failed: Exclude<FailedRequest, { from: 'command' }>, run: CommandContext) {
  switch (failed.from) {
    case 'tool':
      return explainTool(failed, run);
    case 'pod':
      return explainInPod(failed, run);
    case 'curl':
      return explainCurl(failed, run);
    case 'api':
      return explainKubectl(failed, run);
  }
}

/** `reason` says why there is no request to explain. */
type LastFailure = { ok: true; report: RequestReport } | { ok: false; reason: string };

const noFailure: LastFailure = {
  ok: false,
  reason: 'no request has failed in this terminal, or it has succeeded since',
};

export async function explainLastFailure(run: CommandContext): Promise<LastFailure> {
  const { last, unverified } = run.state.machine.failedRequests;
  const now = run.io.clock.now();
  const withAge = (report: RequestReport, { time }: FailedRequest): LastFailure => ({
    ok: true,
    report: { ...report, ageSeconds: Math.floor((now - time) / 1000) },
  });

  if (unverified?.from === 'pod' && !(await deletedNamespace(unverified, run))) {
    const failing = await explainInPod(unverified, run, { onlyIfFailing: true });
    if (failing) return withAge(failing, unverified);
  }
  if (!last) {
    const outage = await diagnoseControlPlane(liveReader(run.io));
    if (!outage) return noFailure;
    const report = toRequestReport({ command: 'The control plane' }, { ...outage, state: 'failed', steps: [] });
    return { ok: true, report };
  }

  const age = formatDuration(now - last.time);
  const deleted = await deletedNamespace(last, run);
  if (deleted) {
    return {
      ok: false,
      reason: `the last failure, ${age} ago, was in the namespace ${deleted}, which has been deleted`,
    };
  }
  if (last.from === 'command') {
    const next = last.speaker ? `; try: why pod/${last.speaker.pod} -n ${last.speaker.namespace}` : '';
    return {
      ok: false,
      reason: `the last failed command (${commandOf(last.args)}, ${age} ago) reported no failed request${next}`,
    };
  }

  const report = await explainFailure(last, run);
  return report ? withAge(report, last) : noFailure;
}

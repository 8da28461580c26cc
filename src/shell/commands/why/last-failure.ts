// Explains the command that last failed in this shell, for a bare `why`.

import { diagnoseControlPlane } from '../../../explain/diagnose/control-plane.ts';
import { formatDuration } from '../../../explain/explanation.ts';
import { healthOf } from '../../../explain/faults/fault-rules.ts';
import { shownInExercise } from '../../../explain/faults/state.ts';
import type { RequestExplanation } from '../../../explain/request/model.ts';
import { proxiedRequests } from '../../../explain/request/proxies.ts';
import type { Namespace } from '../../../kubernetes/api/generated/types.ts';
import type { CommandContext } from '../../command.ts';
import { explainCommand } from './command-failure.ts';
import type { ExplainedRequest } from './explained-request.ts';
import { type FailedCommand, programOf } from './failed-commands.ts';
import { describeAttempt } from './from-terminal.ts';
import { apiErrorIn, namespaceIn } from './kubectl-failure.ts';
import { explainInPod } from './pod-failure.ts';
import { liveReader } from './reader.ts';
import { isFailureLine } from './recorded-kubectl.ts';
import { asRecorded, explainCurl } from './requests.ts';

/** The namespaces of a command, or of a request's sender and of what it reached. */
async function namespacesOf(failed: FailedCommand, run: CommandContext): Promise<(string | undefined)[]> {
  const { detail, errors, words } = failed;
  if (detail?.from === 'curl') {
    const exchange = await describeAttempt(detail.last, run);
    const proxied = exchange.route?.container ? [] : await proxiedRequests(liveReader(run.io), exchange);
    return [exchange.peer, ...proxied.flatMap(({ route, service }) => [route, service])].map((key) => key?.namespace);
  }
  if (detail?.from === 'pod') return [detail.speaker.namespace];
  if (detail?.from === 'wait') return detail.objects.map(({ namespace }) => namespace);
  // These errors also occur for a namespace that never existed, or because it is being deleted.
  const mayNeverHaveExisted = !apiErrorIn(failed) || /namespaces "[^"]*" not found|forbidden/.test(errors);
  const isKubectl = programOf(failed) === 'kubectl';
  return isKubectl && !mayNeverHaveExisted ? [namespaceIn(words.slice(1))] : [];
}

async function deletedNamespace(failed: FailedCommand, run: CommandContext): Promise<string | undefined> {
  const names = (await namespacesOf(failed, run)).filter(Boolean);
  if (names.length === 0) return undefined;
  const all = await liveReader(run.io).list<Namespace>('Namespace');
  const isLive = (name?: string) => all.some(({ metadata }) => metadata.name === name && !metadata.deletionTimestamp);
  // The list is empty while the API server is down.
  return all.length > 0 ? names.find((name) => !isLive(name)) : undefined;
}

/** The context in which a command ran, as far as it can be restored: its node and its working directory. */
function contextOf({ node, folder }: FailedCommand, run: CommandContext): CommandContext {
  const state = run.state.fork();
  if (node?.name === run.io.node?.name) state.folder = folder;
  return { ...run, state, io: { ...run.io, node } };
}

async function explainFailure(failed: FailedCommand, run: CommandContext): Promise<ExplainedRequest | undefined> {
  const { detail } = failed;
  if (detail?.from === 'curl') return explainCurl({ ...failed, ...detail }, contextOf(failed, run));
  // kubectl may have failed before the client in the pod could run.
  const isRequest = detail?.from === 'pod' && (detail.output.split('\n').some(isFailureLine) || !apiErrorIn(failed));
  if (isRequest) return explainInPod({ ...failed, ...detail }, run);
  return explainCommand(failed, contextOf(failed, run));
}

/** `reason` says why there is nothing to explain. */
type LastFailure = { ok: true; explained: ExplainedRequest } | { ok: false; reason: string };

const noFailure: LastFailure = {
  ok: false,
  reason: 'no command has failed in this terminal, or it has succeeded since',
};

export async function explainLastFailure(run: CommandContext): Promise<LastFailure> {
  const { last, unverified } = run.state.machine.failedCommands;
  const now = run.io.clock.now();

  if (unverified?.detail?.from === 'pod' && !(await deletedNamespace(unverified, run))) {
    const failing = await explainInPod({ ...unverified, ...unverified.detail }, run, { onlyIfFailing: true });
    if (failing) return { ok: true, explained: await asRecorded(failing, unverified, run) };
  }
  if (!last) {
    const reader = liveReader(run.io);
    const outage = await diagnoseControlPlane(reader);
    const { faults } = await healthOf(
      run.io.inExercise ? { ...reader, faults: shownInExercise(reader.faults) } : reader,
    );
    if (!outage && faults.length === 0) return noFailure;
    const request = { command: outage ? 'The control plane' : 'The cluster' };
    const why: RequestExplanation = outage
      ? { ...outage, state: 'failed', steps: [] }
      : { state: 'ok', warning: true, sentence: '', findings: faults, steps: [] };
    return { ok: true, explained: { request, why } };
  }

  const deleted = await deletedNamespace(last, run);
  if (deleted) {
    const age = formatDuration(now - last.time);
    const reason = `the last failure, ${age} ago, was in the namespace ${deleted}, which has been deleted`;
    return { ok: false, reason };
  }
  const explained = await explainFailure(last, run);
  return explained ? { ok: true, explained: await asRecorded(explained, last, run) } : noFailure;
}

// kubectl cordon, uncordon and drain: takes a node out of service, its pods evicted within their disruption budgets.

import { CliError, PlainError } from '../../../base/command/errors.ts';
import { bool, duration, int, text } from '../../../base/command/flags.ts';
import { sleep } from '../../../base/env/clock.ts';
import { joinErrors, messageOf } from '../../../base/lib/errors.ts';
import { formatDuration } from '../../../base/lib/go-duration.ts';
import type { Pod } from '../../../kubernetes/api/generated/types.ts';
import { isPodTerminal } from '../../../kubernetes/api/helpers/phase.ts';
import { apiPath } from '../../../kubernetes/api/paths.ts';
import type { Command, CommandContext } from '../cli/command.ts';
import { isNotFound, StatusError, throwAll } from '../cli/errors.ts';
import { at } from '../object.ts';
import { type DryRun, dryRunFlag, dryRunOf, dryRunSuffix } from '../print/printer.ts';
import { fetchInfos, type Info, listAll, selectorFlag } from '../resource/builder.ts';
import { patchObject, patchTypes } from '../resource/helper.ts';
import { deadline } from '../resource/watching.ts';

const evictionRetryMs = 5000;
const deletionPollMs = 1000;

async function nodesOf({ kube, flags, args, usage }: CommandContext, verb: string): Promise<Info[]> {
  const selector = flags.string('selector').trim();
  if (args.length === 0 && !selector) throw usage(`USAGE: ${verb} NODE [flags]`);
  if (args.length > 0 && selector) throw new CliError('cannot specify both a node name and a --selector option');
  const { infos, errors } = await fetchInfos(
    kube,
    selector ? { args: ['nodes'], selector } : { args, defaultType: 'nodes' },
  );
  throwAll(errors.slice(0, 1));
  return infos;
}

async function setSchedulable(
  { kube }: CommandContext,
  info: Info,
  unschedulable: boolean,
  dryRun: DryRun,
): Promise<void> {
  const suffix = dryRunSuffix[dryRun];
  const already = Boolean(at(info.object, 'spec', 'unschedulable')) === unschedulable;
  const word = unschedulable ? 'cordoned' : 'uncordoned';
  if (!already && dryRun !== 'client') {
    await patchObject(
      kube,
      info,
      patchTypes.strategic,
      { spec: { unschedulable: unschedulable || null } },
      { dryRun, fieldManager: unschedulable ? 'kubectl-cordon' : 'kubectl-uncordon' },
    );
  }
  kube.out(`node/${info.name} ${already ? `already ${word}` : word}${suffix}\n`);
}

const cordonLike = (verb: 'cordon' | 'uncordon', short: string): Command => ({
  use: `${verb} NODE`,
  short,
  arguments: 'name:nodes',
  flags: [dryRunFlag, selectorFlag],
  async run(context) {
    const dryRun = dryRunOf(context.kube, context.flags);
    for (const info of await nodesOf(context, verb)) await setSchedulable(context, info, verb === 'cordon', dryRun);
    return 0;
  },
});

export const cordon = cordonLike('cordon', 'Mark node as unschedulable');
export const uncordon = cordonLike('uncordon', 'Mark node as schedulable');

const mirrorAnnotation = 'kubernetes.io/config.mirror';

interface ClassifiedPods {
  evict: Pod[];
  warnings: string[];
  errors: string[];
}

/** Classifies pods as evictable, skipped with a warning, or blocking the drain. */
async function classifyPods({ kube, flags }: CommandContext, pods: Pod[]): Promise<ClassifiedPods> {
  const daemons: string[] = [];
  const local: string[] = [];
  const unmanaged: string[] = [];
  const evict: Pod[] = [];
  const skipWaitSeconds = flags.int('skip-wait-for-delete-timeout');
  for (const pod of pods) {
    const id = `${pod.metadata.namespace}/${pod.metadata.name}`;
    const owner = pod.metadata.ownerReferences?.find((each) => each.controller);
    const done = isPodTerminal(pod);
    if (pod.metadata.annotations?.[mirrorAnnotation] !== undefined) continue;
    const terminatingMs = kube.io.clock.now() - Date.parse(pod.metadata.deletionTimestamp ?? '');
    if (skipWaitSeconds > 0 && terminatingMs > skipWaitSeconds * 1000) continue;
    if (owner?.kind === 'DaemonSet' && !done) {
      const ownerExists = await kube.client
        .json(apiPath`/apis/apps/v1/namespaces/${pod.metadata.namespace}/daemonsets/${owner.name}`)
        .then(() => true)
        .catch((error: unknown) => !isNotFound(error));
      if (ownerExists) {
        daemons.push(id);
        continue;
      }
    }
    if (!done && pod.spec.volumes?.some((volume) => volume.emptyDir) && !flags.bool('delete-emptydir-data')) {
      local.push(id);
      continue;
    }
    if (!owner && !done && !flags.bool('force')) {
      unmanaged.push(id);
      continue;
    }
    evict.push(pod);
  }
  const forced = evict.filter(
    (pod) => !pod.metadata.ownerReferences?.some((each) => each.controller) && !isPodTerminal(pod),
  );
  const errors: string[] = [];
  if (unmanaged.length > 0)
    errors.push(`cannot delete Pods that declare no controller (use --force to override): ${unmanaged.join(', ')}`);
  if (daemons.length > 0 && !flags.bool('ignore-daemonsets'))
    errors.push(`cannot delete DaemonSet-managed Pods (use --ignore-daemonsets to ignore): ${daemons.join(', ')}`);
  if (local.length > 0)
    errors.push(`cannot delete Pods with local storage (use --delete-emptydir-data to override): ${local.join(', ')}`);
  const warnings: string[] = [];
  if (daemons.length > 0 && flags.bool('ignore-daemonsets'))
    warnings.push(`ignoring DaemonSet-managed Pods: ${daemons.join(', ')}`);
  if (forced.length > 0)
    warnings.push(
      `deleting Pods that declare no controller: ${forced.map((pod) => `${pod.metadata.namespace}/${pod.metadata.name}`).join(', ')}`,
    );
  return { evict, warnings, errors };
}

async function evictPod(context: CommandContext, pod: Pod, dryRun: DryRun, signal: AbortSignal): Promise<void> {
  const { kube, flags } = context;
  const { name, namespace, uid } = pod.metadata;
  const path = apiPath`/api/v1/namespaces/${namespace}/pods/${name}`;
  const grace = flags.int('grace-period');
  const deleteOptions = {
    ...(grace >= 0 && { gracePeriodSeconds: grace }),
    ...(dryRun === 'server' && { dryRun: ['All'] }),
  };
  const quotedName = JSON.stringify(name);
  const quotedNamespace = JSON.stringify(namespace);
  const failure = (reason: string) =>
    new CliError(`error when evicting pods/${quotedName} -n ${quotedNamespace}: ${reason}`);
  const pause = (milliseconds: number) =>
    sleep(kube.io.clock, milliseconds, signal).catch(() => kube.signal?.throwIfAborted());
  for (;;) {
    if (!flags.bool('disable-eviction') || dryRun === 'server')
      kube.out(`evicting pod ${namespace}/${name}${dryRunSuffix[dryRun]}\n`);
    if (signal.aborted) throw failure(`global timeout reached: ${formatDuration(flags.duration('timeout'))}`);
    try {
      if (flags.bool('disable-eviction'))
        await kube.client.json(path, {
          method: 'DELETE',
          body: { kind: 'DeleteOptions', apiVersion: 'v1', ...deleteOptions },
        });
      else
        await kube.client.json(`${path}/eviction`, {
          method: 'POST',
          body: { apiVersion: 'policy/v1', kind: 'Eviction', metadata: { name, namespace }, deleteOptions },
        });
      break;
    } catch (error) {
      if (isNotFound(error)) return;
      if (!(error instanceof StatusError)) throw error;
      // A terminating namespace rejects Evictions, but its pods are deleted anyway.
      const isTerminating = error.status.details?.causes?.some(({ reason }) => reason === 'NamespaceTerminating');
      if (isTerminating && pod.metadata.deletionTimestamp) break;
      if (!isTerminating && error.reason !== 'TooManyRequests') throw failure(error.message);
      const which = isTerminating
        ? `pod ${quotedName} from terminating namespace ${quotedNamespace}`
        : `pods/${quotedName} -n ${quotedNamespace}`;
      kube.err(`error when evicting ${which} (will retry after 5s): ${error.message}\n`);
      await pause(evictionRetryMs);
    }
  }
  if (dryRun === 'server') return;
  // Wait until the pod is gone, or replaced by another of the same name.
  for (;;) {
    try {
      const current = await kube.client.json(path);
      if (current.metadata.uid !== uid) break;
    } catch (error) {
      if (!isNotFound(error)) throw error;
      break;
    }
    await pause(deletionPollMs);
    if (signal.aborted)
      throw new CliError(
        `error when waiting for pod ${quotedName} in namespace ${quotedNamespace} to terminate: context deadline exceeded`,
      );
  }
  kube.out(`pod/${name} ${flags.bool('disable-eviction') ? 'deleted' : 'evicted'}\n`);
}

/** Resolves with the errors that kept the node from being drained. */
async function drainNode(context: CommandContext, name: string, dryRun: DryRun): Promise<string[]> {
  const { kube, flags } = context;
  const listPods = async () => {
    const query = {
      fieldSelector: `spec.nodeName=${name}`,
      selector: flags.string('pod-selector'),
      chunkSize: flags.int('chunk-size'),
    };
    const { items } = await listAll(kube, await kube.discovery.find('pods'), '', query);
    return classifyPods(context, items as unknown as Pod[]);
  };
  const { evict, warnings, errors } = await listPods();
  if (errors.length > 0) return errors;
  if (warnings.length > 0) kube.err(`Warning: ${warnings.join('; ')}\n`);
  if (dryRun === 'client') {
    for (const { metadata } of evict)
      kube.out(`evicting pod ${metadata.namespace}/${metadata.name}${dryRunSuffix[dryRun]}\n`);
    return [];
  }
  const timer = deadline(kube, flags.duration('timeout'));
  const results = await Promise.allSettled(evict.map((pod) => evictPod(context, pod, dryRun, timer.signal)));
  timer.cancel();
  kube.signal?.throwIfAborted();
  const failures = results.flatMap((result) => (result.status === 'rejected' ? messageOf(result.reason) : []));
  const pending = failures.length > 0 ? (await listPods()).evict.map((pod) => `pod/${pod.metadata.name}\n`) : [];
  if (pending.length > 0)
    kube.err(
      `There are pending pods in node ${JSON.stringify(name)} when an error occurred: ${joinErrors(failures)}\n${pending.join('')}`,
    );
  return failures;
}

export const drain: Command = {
  use: 'drain NODE',
  short: 'Drain node in preparation for maintenance',
  arguments: 'name:nodes',
  flags: [
    dryRunFlag,
    selectorFlag,
    bool('force', 'Continue even if there are pods that declare no controller.'),
    bool('ignore-daemonsets', 'Ignore DaemonSet-managed pods.'),
    bool('delete-emptydir-data', 'Continue even if there are pods using emptyDir.'),
    bool('disable-eviction', 'Delete instead of evicting; bypasses PodDisruptionBudgets.'),
    int('grace-period', "The termination grace period in seconds; a negative value uses the pod's own.", {
      default: '-1',
    }),
    duration('timeout', 'How long to wait before giving up; zero means no timeout.'),
    int('chunk-size', 'Request long lists in pages of this size.', { default: '500' }),
    int(
      'skip-wait-for-delete-timeout',
      'Skip pods that have been terminating for more than this many seconds; 0 skips none.',
    ),
    text('pod-selector', 'Label selector to filter pods on the node'),
  ],
  async run(context) {
    const { kube, flags } = context;
    const dryRun = dryRunOf(kube, flags);
    const nodes = await nodesOf(context, 'drain');
    for (const info of nodes) await setSchedulable(context, info, true, dryRun);
    const pending = new Map<string, string[]>();
    for (const { name } of nodes) {
      const errors = await drainNode(context, name, dryRun);
      if (errors.length === 0) kube.out(`node/${name} drained${dryRunSuffix[dryRun]}\n`);
      else {
        kube.err(
          `error: unable to drain node ${JSON.stringify(name)} due to error: ${joinErrors(errors)}, continuing command...\n`,
        );
        pending.set(name, errors);
      }
    }
    if (pending.size === 0) return 0;
    kube.err(`There are pending nodes to be drained:\n ${[...pending.keys()].join('\n ')}\n`);
    throw new PlainError([...pending.values()].flat().join('\n'));
  },
};

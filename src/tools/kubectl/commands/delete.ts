// kubectl delete: by file, name, selector or all of a type; waits until the objects are gone.

import { readConfirmation } from '../../../base/command/confirm.ts';
import { CliError } from '../../../base/command/errors.ts';
import { bool, duration, int, text } from '../../../base/command/flags.ts';
import { timeoutSignal } from '../../../base/env/clock.ts';
import type { Command, CommandContext } from '../cli/command.ts';
import { isNotFound, sourced, throwAll } from '../cli/errors.ts';
import type { KubeObject } from '../object.ts';
import { dryRunFlag, dryRunOf, dryRunSuffix, resultPrinter } from '../print/printer.ts';
import {
  allNamespacesFlag,
  fetchInfos,
  fieldSelectorFlag,
  fileFlags,
  filenamesOf,
  resolveTargets,
  selectorFlag,
  type Target,
} from '../resource/builder.ts';
import { watchObject } from '../resource/watching.ts';
import { apiVersionOf, nameOf, pathOf, type Resource } from '../rest/discovery.ts';

const oneWeekMs = 168 * 3_600_000;

interface Deleted {
  resource: Resource;
  namespace: string;
  name: string;
  uid: string | undefined;
}

function propagation(flags: CommandContext['flags']): string {
  const cascade = flags.string('cascade');
  switch (cascade) {
    case 'background':
    case 'true':
      return 'Background';
    case 'foreground':
      return 'Foreground';
    case 'orphan':
    case 'false':
      return 'Orphan';
    default:
      throw new CliError(`invalid cascade value (${cascade}). Must be "background", "foreground", or "orphan"`);
  }
}

/** In seconds. A negative value leaves the object's own grace period in effect, and 0 requires --force. */
function gracePeriodOf(flags: CommandContext['flags']): number {
  let grace = flags.int('grace-period');
  const force = flags.bool('force');
  if (flags.bool('now')) {
    const unset = -1;
    if (grace !== unset) throw new CliError('--now and --grace-period cannot be specified together');
    grace = 1;
  }
  if (grace > 0 && force) throw new CliError('--force and --grace-period greater than 0 cannot be specified together');
  if (grace === 0 && !force) return 1;
  if (grace < 0 && force) return 0;
  return grace;
}

async function run(context: CommandContext): Promise<number> {
  const { kube, flags, args } = context;
  if (flags.string('raw')) {
    kube.out(await kube.client.text(flags.string('raw'), { method: 'DELETE' }));
    return 0;
  }
  const filenames = filenamesOf(flags);
  const dryRun = dryRunOf(kube, flags);
  const output = flags.string('output');
  if (output !== '' && output !== 'name')
    throw context.usage(`unexpected -o output mode: ${output}. We only support '-o name'`);
  if (flags.bool('all') && flags.string('selector'))
    throw new CliError('cannot set --all and --selector at the same time');
  if (flags.bool('all') && flags.string('field-selector'))
    throw new CliError('cannot set --all and --field-selector at the same time');
  if (flags.bool('all') && args.length === 0 && filenames.length === 0)
    throw new CliError('at least one resource must be specified to use a selector');
  const grace = gracePeriodOf(flags);
  const force = flags.bool('force');
  let wait = flags.bool('wait');
  if (grace === 0 && force) {
    kube.err(
      'Warning: Immediate deletion does not wait for confirmation that the running resource has been terminated. The resource may continue to run on the cluster indefinitely.\n',
    );
    if (!flags.changed('wait')) wait = false;
  }
  const propagationPolicy = propagation(flags);
  const options = {
    args,
    filenames,
    recursive: flags.bool('recursive'),
    selector: flags.string('selector'),
    fieldSelector: flags.string('field-selector'),
    all: flags.bool('all'),
    allNamespaces: flags.bool('all-namespaces'),
    requireName: true,
  };
  const selecting = Boolean(options.selector || options.fieldSelector || options.all);
  const errors: unknown[] = [];
  let targets: Target[] = [];
  if (selecting && filenames.length === 0) {
    const found = await fetchInfos(kube, options);
    errors.push(...found.errors);
    targets = found.infos.map(({ resource, namespace, name }) => ({ resource, namespace, name }));
  } else {
    const found = await resolveTargets(kube, options);
    errors.push(...found.errors);
    targets = found.targets;
  }
  if (flags.bool('interactive') && targets.length > 0 && !(await confirmed(context, targets))) return 0;
  const ignoreNotFound = flags.changed('ignore-not-found') ? flags.bool('ignore-not-found') : selecting;
  const deleted: Deleted[] = [];
  const print = output === 'name' ? await resultPrinter(kube, flags, dryRun) : undefined;
  let foundCount = 0;
  for (const target of targets) {
    const { resource, namespace } = target;
    const name = target.name ?? '';
    if (dryRun === 'client') {
      report(target);
      foundCount++;
      continue;
    }
    try {
      const body = {
        kind: 'DeleteOptions',
        apiVersion: 'v1',
        propagationPolicy,
        ...(grace >= 0 ? { gracePeriodSeconds: grace } : {}),
        ...(dryRun === 'server' ? { dryRun: ['All'] } : {}),
      };
      const response = await sourced('deleting', target.source, () =>
        kube.client.json<KubeObject & { details?: { uid?: string } }>(pathOf(resource, namespace, name), {
          method: 'DELETE',
          body,
        }),
      );
      foundCount++;
      deleted.push({
        resource,
        namespace,
        name,
        uid: response.kind === 'Status' ? response.details?.uid : response.metadata?.uid,
      });
      report(target);
    } catch (error) {
      if (!(ignoreNotFound && isNotFound(error))) errors.push(error);
    }
  }
  if (foundCount === 0 && errors.length === 0 && !print && !flags.changed('ignore-not-found'))
    kube.out('No resources found\n');
  if (wait && dryRun === 'none') await waitForGone(context, deleted, errors);
  throwAll(errors);
  return 0;

  function report(target: Target): void {
    const { resource } = target;
    const object = { apiVersion: apiVersionOf(resource), kind: resource.kind, metadata: { name: target.name ?? '' } };
    if (print) {
      print(object, '');
      return;
    }
    const kind = `${resource.kind.toLowerCase()}${resource.group ? `.${resource.group}` : ''}`;
    const suffix = dryRunSuffix[dryRun];
    const where = resource.namespaced ? ` from ${target.namespace} namespace` : '';
    kube.out(
      `${kind} ${JSON.stringify(target.name)} ${force && grace === 0 ? 'force ' : ''}deleted${where}${suffix}\n`,
    );
  }
}

/** Prompts for confirmation. */
async function confirmed({ kube }: CommandContext, targets: Target[]): Promise<boolean> {
  const names = targets.map(({ resource, name }) => nameOf(resource, name ?? ''));
  kube.out(
    `You are about to delete the following ${names.length} resource(s):\n${names.join('\n')}\nDo you want to continue? (y/N): `,
  );
  if (await readConfirmation(kube.io)) return true;
  kube.out('deletion is cancelled\n');
  return false;
}

async function waitForGone({ kube, flags }: CommandContext, deleted: Deleted[], errors: unknown[]): Promise<void> {
  const limit = flags.duration('timeout') || oneWeekMs;
  const timer = timeoutSignal(kube.io.clock, limit);
  const signal = kube.signal ? AbortSignal.any([kube.signal, timer.signal]) : timer.signal;
  try {
    for (const each of deleted) {
      let gone = false;
      for await (const event of watchObject(kube, each, signal)) {
        gone = event.object === undefined || (each.uid !== undefined && event.object.metadata.uid !== each.uid);
        if (gone) break;
      }
      if (!gone && !kube.signal?.aborted)
        errors.push(new CliError(`timed out waiting for the condition on ${each.resource.name}/${each.name}`));
    }
  } finally {
    timer.cancel();
  }
}

export const command: Command = {
  use: 'delete ([-f FILENAME] | [-k DIRECTORY] | TYPE [(NAME | -l label | --all)])',
  short: 'Delete resources by file names, stdin, resources and names, or by resources and label selector',
  long: 'Delete objects by file, stdin, type and name, or type and selector. Pods get a grace period to terminate; the command waits until the objects are gone.',
  arguments: 'resource',
  flags: [
    ...fileFlags('delete'),
    selectorFlag,
    fieldSelectorFlag,
    allNamespacesFlag,
    dryRunFlag,
    text('output', 'Output mode. Use "-o name" for shorter output (resource/name).', { short: 'o' }),
    bool('all', 'Delete all objects, in the namespace of the specified types.'),
    bool('ignore-not-found', 'Treat "not found" as a successful delete.'),
    bool('force', 'Delete immediately, skipping graceful termination.'),
    bool('interactive', 'Prompt for confirmation before deleting.', { short: 'i' }),
    text('raw', 'A raw API path to send DELETE to.'),
    bool('now', 'Terminate immediately (same as --grace-period=1).'),
    bool('wait', 'Wait for the objects to be gone.', { default: 'true' }),
    int('grace-period', "The termination grace period in seconds; a negative value uses the object's own.", {
      default: '-1',
    }),
    duration('timeout', 'How long to wait for the deletion; zero uses the default.'),
    text('cascade', 'How dependents are deleted: background, orphan, or foreground.', {
      default: 'background',
      bare: 'background',
    }),
  ],
  run,
};

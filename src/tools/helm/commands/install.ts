// helm install and helm upgrade.

import { bool } from '../../../base/command/flags.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import { jsonOf } from '../../../base/lib/go-template/value.ts';
import { selectSubcharts, withPrevious } from '../chart/values.ts';
import type { Context, HelmCommand } from '../context.ts';
import {
  applyMethod,
  currentRevision,
  deploy,
  installCrds,
  isDryRun,
  rollBack,
  uninstall,
} from '../release/actions.ts';
import { joinDocuments } from '../release/manifests.ts';
import { computedValuesOf, type Release, storedChart, timestamp, userValuesOf } from '../release/release.ts';
import { historyOf, inProgress, systemLabels } from '../release/storage.ts';
import { outputFlag, revisionFlags } from './flags.ts';
import { givenValues, installableChart } from './inputs.ts';
import { printRelease } from './output.ts';
import { installFlags, releaseFlags, releaseName, renderRelease } from './prepare.ts';
import { replaceChart } from './replaced-chart.ts';

const outputFlags = [outputFlag, bool('hide-secret', 'With --dry-run, do not print Secrets')];

const isOnline = (context: Context) => !isDryRun(context) || context.flags.string('dry-run') === 'server';

function labelsOf({ flags }: Context, previous: Release | undefined): Release['labels'] {
  const labels = { ...previous?.labels };
  for (const pair of flags.list('labels')) {
    const [key = '', value] = pair.split('=');
    if (value === undefined) throw new Error(`${pair} must be formatted as key=value`);
    if (systemLabels.includes(key))
      throw new Error(
        `user supplied labels contains system reserved label name. System labels: [${systemLabels.join(' ')}]`,
      );
    if (value === 'null') delete labels[key];
    else labels[key] = value;
  }
  return labels;
}

/** By default, an upgrade reuses the previous values only if it is given none. */
async function chartAndValues(context: Context, previous: Release | undefined) {
  const { flags, args } = context;
  const reference = args.at(-1)!;
  const replaced = isDryRun(context) ? undefined : await replaceChart(context, reference);
  const chart = replaced ?? (await installableChart(context, reference));
  let values = await givenValues(context);
  if (previous && !flags.bool('reset-values')) {
    if (flags.bool('reuse-values')) chart.values = computedValuesOf(previous);
    if (flags.bool('reuse-values') || flags.bool('reset-then-reuse-values') || values.size === 0)
      values = withPrevious(values, userValuesOf(previous));
  }
  return { chart: selectSubcharts(chart, values), values };
}

/** An upgrade if there is a `previous` revision, and otherwise an installation. */
async function release(context: Context, name: string, history: Release[], previous?: Release): Promise<undefined> {
  const { io, kube, flags } = context;
  const dryRun = isDryRun(context);
  const online = isOnline(context);
  if (flags.bool('hide-secret') && !dryRun) throw new Error('hiding Kubernetes secrets requires a dry-run mode');
  const operation = previous ? 'upgrade' : 'install';
  const { chart, values } = await chartAndValues(context, previous);
  if (!previous && !dryRun && !flags.bool('skip-crds')) await installCrds(context, chart);
  const revision = (history.at(-1)?.version ?? 0) + 1;
  const { documents, hooks, notes } = await renderRelease(context, chart, values, {
    name,
    revision,
    isUpgrade: Boolean(previous),
    online,
  });
  for (const each of [...documents, ...hooks])
    if (flags.bool('hide-secret') && each.kind === 'Secret')
      each.manifest = '# HIDDEN: The Secret output has been suppressed';
  const pendingDescription = previous ? 'Preparing upgrade' : 'Initial install underway';
  const next: Release = {
    name,
    info: {
      first_deployed: previous?.info.first_deployed ?? timestamp(io),
      last_deployed: timestamp(io),
      description: dryRun ? 'Dry run complete' : pendingDescription,
      status: `pending-${operation}`,
      notes,
    },
    chart: storedChart(chart),
    config: values.size > 0 ? jsonOf(values) : undefined,
    manifest: joinDocuments(documents),
    hooks,
    version: revision,
    namespace: kube.namespace,
    apply_method: applyMethod(context, previous),
    labels: labelsOf(context, previous),
  };
  try {
    if (online) await deploy(context, operation, next, history, previous ? 'Upgrade complete' : 'Install complete');
  } catch (error) {
    if (next.info.status !== 'failed' || !flags.bool('rollback-on-failure')) throw error;
    const lastSuccessful = history.findLast(({ info }) => info.status === 'deployed' || info.status === 'superseded');
    if (!previous) await uninstall(context, [...history, next]);
    else if (lastSuccessful) await rollBack(context, name, lastSuccessful.version);
    else
      throw new Error(
        `unable to find a previously successful release when attempting to rollback. original upgrade error: ${messageOf(error)}`,
      );
    throw new Error(
      `release ${name} failed, and has been ${previous ? 'rolled back' : 'uninstalled'} due to rollback-on-failure being set: ${messageOf(error)}`,
    );
  }
  if (previous && flags.string('output') === 'table')
    io.stdout(`Release "${name}" has been upgraded. Happy Helming!\n`);
  printRelease(context, next, { manifests: dryRun });
}

export const install: HelmCommand = {
  use: 'install [NAME] CHART',
  short: 'Install a chart from a directory, an archive, a URL or a repository',
  examples: ['helm install web ./web --set replicaCount=2 --wait'],
  arity: [1, 2],
  flags: [...installFlags, ...outputFlags],
  async run(context) {
    try {
      const name = releaseName(context);
      const history = isDryRun(context) ? [] : await historyOf(context, name);
      const status = history.at(-1)?.info.status;
      const isReplaceable = status === 'failed' || status === 'uninstalled';
      if (status && !(context.flags.bool('replace') && isReplaceable))
        throw new Error('release name check failed: cannot reuse a name that is still in use');
      await release(context, name, history);
    } catch (error) {
      throw new Error(`INSTALLATION FAILED: ${messageOf(error)}`);
    }
  },
};

export const upgrade: HelmCommand = {
  use: 'upgrade RELEASE CHART',
  short: 'Upgrade a release to another chart version or other values',
  examples: ['helm upgrade --install web ./web -f production.yaml'],
  arity: [2, 2],
  flags: [
    ...releaseFlags,
    ...revisionFlags,
    ...outputFlags,
    bool('install', 'Install the release if it does not exist', { short: 'i' }),
    bool('reuse-values', "Start from the previous revision's values, including its chart defaults"),
    bool('reset-values', "Start from the chart's defaults"),
    bool('reset-then-reuse-values', "Start from the chart's defaults and the previous revision's overrides"),
  ],
  async run(context) {
    const { io, flags, args } = context;
    const name = args[0]!;
    const history = await historyOf(context, name);
    const status = history.at(-1)?.info.status ?? 'uninstalled';
    if (status === 'uninstalled' && flags.bool('install')) {
      if (flags.string('output') === 'table') io.stdout(`Release "${name}" does not exist. Installing it now.\n`);
      return release(context, name, history);
    }
    try {
      if (status.startsWith('pending')) throw new Error(inProgress);
      if (status.startsWith('uninstall')) throw new Error(`"${name}" has no deployed releases`);
      await release(context, name, history, currentRevision(history));
    } catch (error) {
      throw new Error(`UPGRADE FAILED: ${messageOf(error)}`);
    }
  },
};

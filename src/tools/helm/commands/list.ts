// helm list and helm history.

import { bool, int, text } from '../../../base/command/flags.ts';
import { sortedEntries } from '../../../base/lib/go-template/value.ts';
import { compileRegexp } from '../../../kubernetes/api/cel/regexp.ts';
import { parseSelector, selectorMatches } from '../../../kubernetes/api/selection/labels.ts';
import { chartId } from '../chart/metadata.ts';
import type { HelmCommand } from '../context.ts';
import { defaultLayout } from '../functions/dates.ts';
import type { Release } from '../release/release.ts';
import { historyOf, listRevisions } from '../release/storage.ts';
import { noHeadersFlag, outputFlag } from './flags.ts';
import { formatTimestamp, print, table } from './output.ts';

const states = ['deployed', 'failed', 'pending', 'superseded', 'uninstalled', 'uninstalling'];

const summary = ({ info, chart: { metadata } }: Release) => ({
  status: info.status,
  chart: chartId(metadata),
  app_version: metadata.appVersion ?? '',
});

export const list: HelmCommand = {
  use: 'list',
  aliases: ['ls'],
  short: 'List releases',
  flags: [
    outputFlag,
    noHeadersFlag,
    ...states.map((state) => bool(state, `Show ${state} releases`)),
    bool('all', 'Show releases in every state, which is the default since Helm 4', { short: 'a' }),
    bool('all-namespaces', 'List releases in all namespaces', { short: 'A' }),
    bool('short', 'Print only names', { short: 'q' }),
    bool('date', 'Sort by date', { short: 'd' }),
    bool('reverse', 'Reverse the order', { short: 'r' }),
    text('filter', 'Regular expression for names', { short: 'f' }),
    text('selector', 'Label selector', { short: 'l' }),
    int('max', 'Maximum number of releases', { short: 'm', default: '256' }),
    int('offset', 'Number of releases to skip'),
    text('time-format', 'Go time layout, such as "2006-01-02 15:04"'),
  ],
  async run(context) {
    const { flags, kube } = context;
    const wanted = states.filter((state) => flags.bool(state) && !flags.bool('all'));
    const filter = compileRegexp(flags.string('filter'));
    const selector = parseSelector(flags.string('selector'));
    const revisions = await listRevisions(context, flags.bool('all-namespaces') ? '' : kube.namespace);
    // Of the revisions with the same key, only the latest is listed.
    const listsEveryRevision = wanted.join() === 'superseded';
    const key = ({ name, namespace, version }: Release) => `${name} ${namespace} ${listsEveryRevision ? version : ''}`;
    const releases = sortedEntries(new Map(revisions.map((each) => [key(each), each])))
      .map(([, latest]) => latest)
      .filter(({ info }) => wanted.length === 0 || wanted.some((state) => info.status.startsWith(state)))
      .filter(({ name, labels }) => filter.matcher(name).find() && selectorMatches(selector, labels));
    if (flags.bool('date'))
      releases.sort((a, b) => Date.parse(a.info.last_deployed) - Date.parse(b.info.last_deployed));
    if (flags.bool('reverse')) releases.reverse();
    const rows = releases
      .slice(flags.int('offset'))
      .slice(0, flags.int('max') || undefined)
      .map((each) => ({
        name: each.name,
        namespace: each.namespace,
        revision: String(each.version),
        updated: formatTimestamp(each.info.last_deployed, flags.string('time-format') || defaultLayout),
        ...summary(each),
      }));
    const names = rows.map(({ name }) => name);
    if (flags.bool('short')) return print(context, names, names.map((name) => `${name}\n`).join(''));
    print(
      context,
      rows,
      table(context, ['NAME', 'NAMESPACE', 'REVISION', 'UPDATED', 'STATUS', 'CHART', 'APP VERSION'], rows),
    );
  },
};

export const history: HelmCommand = {
  use: 'history RELEASE',
  aliases: ['hist'],
  short: 'List the revisions of a release',
  arity: [1, 1],
  flags: [outputFlag, int('max', 'Maximum number of revisions', { default: '256' })],
  async run(context) {
    const revisions = (await historyOf(context, context.args[0]!)).slice(-context.flags.int('max'));
    if (revisions.length === 0) throw new Error('release: not found');
    const records = revisions.map((each) => ({
      revision: each.version,
      updated: each.info.last_deployed,
      ...summary(each),
      description: each.info.description,
    }));
    const rows = records.map((each) => ({ ...each, updated: formatTimestamp(each.updated) }));
    print(
      context,
      records,
      table(context, ['REVISION', 'UPDATED', 'STATUS', 'CHART', 'APP VERSION', 'DESCRIPTION'], rows),
    );
  },
};

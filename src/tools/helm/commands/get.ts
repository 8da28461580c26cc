// helm get and helm status.

import { bool, type FlagSpec, int, text } from '../../../base/command/flags.ts';
import { alignTabs, tableTabs } from '../../../base/command/tabwriter.ts';
import { toYaml } from '../../../base/lib/encoding/yaml.ts';
import { jsonOf } from '../../../base/lib/go-template/value.ts';
import { isObject } from '../../../base/lib/is-object.ts';
import { apiPath } from '../../../kubernetes/api/paths.ts';
import { formatSelector, labelSelectorAsSelector } from '../../../kubernetes/api/selection/labels.ts';
import { isNotFound } from '../../kubectl/cli/errors.ts';
import { asJson } from '../../kubectl/object.ts';
import { compileTemplate } from '../../kubectl/print/go-template.ts';
import { type Query, tableAccept } from '../../kubectl/rest/client.ts';
import { pathOf } from '../../kubectl/rest/discovery.ts';
import { chartObject } from '../chart/built-in-objects.ts';
import type { Context, HelmCommand } from '../context.ts';
import { joinDocuments } from '../release/manifests.ts';
import { computedValuesOf, type Release } from '../release/release.ts';
import { targetsOf } from '../release/resources.ts';
import { namedRelease } from '../release/storage.ts';
import { outputFlag } from './flags.ts';
import { fieldLines, formatTimestamp, print, printRelease } from './output.ts';

interface Table {
  columnDefinitions: { name: string; priority?: number }[];
  rows: { cells: unknown[] }[];
}

/** The live objects of a release and their pods, in one table for each kind. */
async function resourceTables(context: Context, release: Release): Promise<string> {
  const tables = new Map<string, string>();
  async function add(title: string, path: string, query?: Query) {
    const found = await context.kube.client.json<Table>(path, { accept: tableAccept, query }).catch((error) => {
      if (!isNotFound(error)) throw error;
    });
    if (!found) return;
    const { columnDefinitions: columns, rows } = found;
    const line = (cells: unknown[]) => `${cells.filter((_, i) => !columns[i]?.priority).join('\t')}\n`;
    for (const { cells } of rows) {
      const earlierLines = tables.get(title) ?? line(columns.map(({ name }) => name.toUpperCase()));
      tables.set(title, earlierLines + line(cells));
    }
  }
  const isStored = true;
  for (const { resource, namespace, name, object } of await targetsOf(context, release.manifest, isStored)) {
    if (name) await add(`${resource.version}/${resource.kind}`, pathOf(resource, namespace, name));
    const selector = object.spec?.['selector'];
    if (resource.group === 'apps' && isObject(selector))
      await add('v1/Pod(related)', apiPath`/api/v1/namespaces/${namespace}/pods`, {
        labelSelector: formatSelector(labelSelectorAsSelector(selector)),
      });
  }
  return [...tables].map(([title, lines]) => `==> ${title}\n${alignTabs(lines, tableTabs)}\n`).join('');
}

function printMetadata(
  context: Context,
  { name, chart: { metadata }, namespace, version, info, labels, apply_method }: Release,
): void {
  const { appVersion = '', annotations, dependencies } = metadata;
  const deployedAt = formatTimestamp(info.last_deployed, '2006-01-02T15:04:05Z07:00');
  const data = {
    name,
    chart: metadata.name,
    version: metadata.version,
    appVersion,
    annotations,
    labels,
    dependencies,
    namespace,
    revision: version,
    status: info.status,
    deployedAt,
    applyMethod: apply_method,
  };
  const pairs = (map: object = {}) =>
    Object.entries(map)
      .map((pair) => pair.join('='))
      .sort();
  const shown = {
    ...data,
    annotations: pairs(annotations),
    labels: pairs(labels),
    dependencies: dependencies?.map((each) => each.name) ?? '',
    applyMethod: `${apply_method === 'ssa' ? 'server' : 'client'}-side apply`,
  };
  const upperSnakeCase = (key: string) => key.replace(/[A-Z]/, '_$&').toUpperCase();
  print(context, data, fieldLines(shown).replace(/^\w+/gm, upperSnakeCase));
}

const pascalCase = (snakeCase: string) => snakeCase.replace(/(?:^|_)(.)/g, (_, char: string) => char.toUpperCase());

function printAll(context: Context, release: Release): void {
  const template = context.flags.string('template');
  const withGoNames = (fields: object) =>
    Object.fromEntries(Object.entries(fields).map(([key, value]) => [pascalCase(key), value]));
  const chart = withGoNames({ ...release.chart, metadata: jsonOf(chartObject(release.chart.metadata, true)) });
  const data = asJson({ Release: withGoNames({ ...release, info: withGoNames(release.info), chart }) });
  if (template) context.io.stdout(compileTemplate(template)(data));
  else printRelease(context, release, { all: true });
}

function printValues(context: Context, release: Release): void {
  const all = context.flags.bool('all');
  const values = all ? jsonOf(computedValuesOf(release)) : (release.config ?? null);
  print(context, values, `${all ? 'COMPUTED' : 'USER-SUPPLIED'} VALUES:\n${toYaml(values)}`);
}

const view = (
  name: string,
  short: string,
  show: (context: Context, release: Release) => unknown,
  flags: FlagSpec[] = [],
): HelmCommand => ({
  use: `${name} RELEASE`,
  short,
  arity: [1, 1],
  flags: [int('revision', 'The revision to show. Default: the latest'), ...flags],
  run: async (context) => {
    await show(context, await namedRelease(context));
  },
});

export const status = view(
  'status',
  'Show the status of a release and its objects',
  async (context, release) => printRelease(context, release, { resources: await resourceTables(context, release) }),
  [outputFlag, ...['show-resources', 'show-desc'].map((name) => bool(name, 'For Helm 3; always on'))],
);

export const get: HelmCommand = {
  use: 'get',
  short: 'Show what is stored for a release',
  commands: [
    view('all', 'Show the values, hooks, manifest and notes', printAll, [
      text('template', 'Go template for the output'),
    ]),
    view('hooks', 'Show the hooks', ({ io }, { hooks }) => io.stdout(joinDocuments(hooks))),
    view('manifest', 'Show the rendered manifest', ({ io }, { manifest }) => io.stdout(`${manifest}\n`)),
    view('metadata', 'Show the chart, revision and status', printMetadata, [outputFlag]),
    view('notes', 'Show the notes', ({ io }, { info }) => io.stdout(info.notes ? `NOTES:\n${info.notes}\n` : '')),
    view('values', "Show the user's values", printValues, [
      outputFlag,
      bool('all', "Include the chart's defaults", { short: 'a' }),
    ]),
  ],
};

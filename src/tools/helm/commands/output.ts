// Helm's tables, its JSON and YAML output, and the summary of a release.

import { formatTable } from '../../../base/command/tabwriter.ts';
import { toYaml } from '../../../base/lib/encoding/yaml.ts';
import { jsonOf } from '../../../base/lib/go-template/value.ts';
import { asJson } from '../../kubectl/object.ts';
import type { Context } from '../context.ts';
import { formatDate } from '../functions/dates.ts';
import { joinDocuments } from '../release/manifests.ts';
import { computedValuesOf, type Release } from '../release/release.ts';

export const formatTimestamp = (time: string | undefined, layout = 'Mon Jan _2 15:04:05 2006'): string =>
  time ? formatDate(layout, Date.parse(time)) : '-';

/** Columns are padded, and separated by tabs. */
export function table({ flags }: Context, headings: string[], records: object[]): string {
  const limit = flags.int('max-col-width') || Number.POSITIVE_INFINITY;
  function formatCell(value: unknown): string {
    const cell = String(value ?? '').replace(/[\n\t]/g, ' ');
    return cell.length > limit ? `${cell.slice(0, limit - 3)}...` : cell;
  }
  const rows = records.map((record) => Object.values(record).map(formatCell));
  if (!flags.bool('no-headers')) rows.unshift(headings.map(formatCell));
  // The empty cell makes the last column padded too.
  const padded = rows.map((row) => [...row, '']);
  return formatTable(padded, { minWidth: 0, padding: 0, separator: '\t' }).replaceAll('\t\n', '\n');
}

/** Prints `data` if --output is json or yaml, and otherwise `text`. */
export function print({ flags, io }: Context, data: unknown, text: string): undefined {
  const format = flags.string('output');
  if (format === 'json') io.stdout(`${JSON.stringify(data)}\n`);
  else if (format === 'yaml') io.stdout(toYaml(asJson(data)));
  else io.stdout(text);
}

export const fieldLines = (fields: object): string =>
  Object.entries(fields)
    .map(([name, value]) => `${name}: ${value}\n`)
    .join('');

function testSuites({ hooks }: Release): string {
  const tests = hooks.filter(({ events }) => events.includes('test'));
  if (tests.length === 0) return 'TEST SUITE: None\n';
  return tests
    .filter(({ last_run }) => last_run.phase)
    .flatMap(({ name, last_run }) => [
      `TEST SUITE:     ${name}\n`,
      `Last Started:   ${formatTimestamp(last_run.started_at)}\n`,
      `Last Completed: ${formatTimestamp(last_run.completed_at)}\n`,
      `Phase:          ${last_run.phase}\n`,
    ])
    .join('');
}

export function printRelease(
  context: Context,
  release: Release,
  { all = false, manifests = false, notes = true, resources = '' } = {},
): undefined {
  const { name, namespace, version, info, chart } = release;
  const verbose = all || context.flags.bool('debug');
  const sections = [
    fieldLines({
      NAME: name,
      'LAST DEPLOYED': formatTimestamp(info.last_deployed),
      NAMESPACE: namespace,
      STATUS: info.status,
      REVISION: version,
    }),
  ];
  if (all) {
    const { metadata } = chart;
    sections.push(
      fieldLines({ CHART: metadata.name, VERSION: metadata.version, APP_VERSION: metadata.appVersion ?? '' }),
    );
  }
  sections.push(`DESCRIPTION: ${info.description}\n`);
  if (resources) sections.push(`RESOURCES:\n${resources}\n`);
  sections.push(testSuites(release));
  if (verbose) {
    sections.push(`USER-SUPPLIED VALUES:\n${toYaml(release.config ?? {})}\n`);
    sections.push(`COMPUTED VALUES:\n${toYaml(jsonOf(computedValuesOf(release)))}\n`);
  }
  if (verbose || manifests) sections.push(`HOOKS:\n${joinDocuments(release.hooks)}MANIFEST:\n${release.manifest}\n`);
  if (notes && info.notes && !context.flags.bool('hide-notes')) sections.push(`NOTES:\n${info.notes.trim()}\n`);
  print(context, { ...release, labels: undefined }, sections.join(''));
}

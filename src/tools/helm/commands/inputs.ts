// Reads the chart and the values that a command line names.

import { toBytes } from '../../../base/lib/encoding/bytes.ts';
import { plainLines } from '../../../base/lib/encoding/text.ts';
import { decodeText, requireUnicode } from '../../../base/lib/encoding/unicode.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import { type Dict, fromJson } from '../../../base/lib/go-template/value.ts';
import { readContent } from '../../kubectl/resource/files.ts';
import { type Chart, loadArchive, loadPath } from '../chart/load.ts';
import { setValues } from '../chart/set-values.ts';
import { missingDependencies } from '../chart/values.ts';
import { type Context, readFile } from '../context.ts';
import { download, downloadChart, indexOf, pullOciChart, repositoryUrl } from '../repository.ts';
import { mergeMaps, readValues } from '../yaml.ts';
import { updateDependencies } from './dependency.ts';

export const versionConstraint = ({ flags }: Context) =>
  flags.string('version') || (flags.bool('devel') ? '>=0.0.0-0' : '*');

/** Takes a URL, REPO/NAME, or a name in --repo. */
export async function fetchArchive(context: Context, reference: string): Promise<Uint8Array> {
  const { io, flags } = context;
  if (reference.startsWith('oci://'))
    return pullOciChart(io, reference, flags.string('version'), versionConstraint(context));
  if (reference.includes('://')) return download(io, reference);
  const url = flags.string('repo');
  if (url) {
    await indexOf(io, url, true);
    return downloadChart(io, url, reference, versionConstraint(context));
  }
  const { repository, name } = /^(?<repository>[^/]+)\/(?<name>.+)/.exec(reference)?.groups ?? {};
  if (!repository || !name)
    throw new Error(`non-absolute URLs should be in form of repo_name/path_to_chart, got: ${reference}`);
  return downloadChart(io, await repositoryUrl(io, repository), name, versionConstraint(context));
}

export async function isLocalChart({ io, flags }: Context, reference: string): Promise<boolean> {
  if (flags.string('repo')) return false;
  if (reference.startsWith('.') || reference.startsWith('/')) return true;
  const isDirectory = (await io.filesUnder(reference)).length > 0;
  return isDirectory || Boolean(await readFile(io, reference));
}

export async function locateChart(context: Context, reference: string): Promise<Chart> {
  if (await isLocalChart(context, reference)) return loadPath(context.io, reference);
  return loadArchive(context.io, await fetchArchive(context, reference));
}

export function requireDependencies(chart: Chart): Chart {
  const missing = missingDependencies(chart).join(', ');
  if (!missing) return chart;
  throw new Error(
    `an error occurred while checking for chart dependencies. You may need to run 'helm dependency build' to fetch missing dependencies: found in Chart.yaml, but missing in charts/ directory: ${missing}`,
  );
}

/** Loading a chart accepts invalid bytes, so that a course can convert them. */
export function requireUnicodeYaml({ files, subcharts }: Chart, prefix = ''): void {
  for (const file of ['Chart.yaml', 'values.yaml'])
    requireUnicode(files.get(file) ?? new Uint8Array(), `${prefix}cannot load ${file}`);
  for (const subchart of subcharts)
    requireUnicodeYaml(subchart, `${prefix}error unpacking subchart ${subchart.metadata.name}: `);
}

export async function installableChart(context: Context, reference: string): Promise<Chart> {
  const chart = await locateChart(context, reference);
  requireUnicodeYaml(chart);
  if (chart.metadata.type === 'library') throw new Error('library charts are not installable');
  if (chart.metadata.deprecated) context.io.stderr('WARNING: This chart is deprecated\n');
  if (missingDependencies(chart).length === 0 || !context.flags.bool('dependency-update'))
    return requireDependencies(chart);
  await updateDependencies(context, reference);
  return requireDependencies(await loadPath(context.io, reference));
}

export async function givenValues({ io, flags }: Context): Promise<Dict> {
  const read = async (name: string) =>
    name.includes('://') ? download(io, name) : toBytes(await readContent(io, name));
  let values: Dict = new Map();
  for (const file of flags.list('values')) {
    const prefix = `failed to parse ${file}`;
    const text = plainLines(requireUnicode(await read(file), prefix));
    values = mergeMaps(values, readValues(text, prefix));
  }
  for (const flag of ['set-json', 'set', 'set-string', 'set-file', 'set-literal'] as const) {
    for (const text of flags.list(flag)) {
      try {
        if (flag === 'set-json' && /^\s*\{/.test(text)) values = mergeMaps(values, fromJson(JSON.parse(text)) as Dict);
        else await setValues(values, flag, text, async (file) => decodeText(await read(file)));
      } catch (error) {
        throw new Error(`failed parsing --${flag} data: ${messageOf(error)}`);
      }
    }
  }
  return values;
}

// Packages a course's charts as a Helm repository. The result depends only on their contents.

import { readFileSync, statSync } from 'node:fs';
import { decodeUnicode } from '../../base/lib/encoding/unicode.ts';
import { toYaml } from '../../base/lib/encoding/yaml.ts';
import { wrapError } from '../../base/lib/errors.ts';
import type { Course } from '../../lessons/courses/format.ts';
import { pack } from '../../tools/helm/chart/archive.ts';
import { type Chart, loadArchive, loadPath } from '../../tools/helm/chart/load.ts';
import { chartId } from '../../tools/helm/chart/metadata.ts';
import { requireDependencies, requireUnicodeYaml } from '../../tools/helm/commands/inputs.ts';
import type { HelmIo } from '../../tools/helm/context.ts';
import { digestOf, type IndexEntry } from '../../tools/helm/repository.ts';
import { matchingVersions } from '../../tools/helm/semver.ts';
import { asJson } from '../../tools/kubectl/object.ts';
import { isUnpublished, listFiles, resolveInside } from './folder.ts';
import type { Problems } from './problems.ts';
import type { CourseFolder } from './read.ts';
import { checkSize, contentHash, type SiteFiles } from './site-files.ts';

/** As much of a terminal as loading a chart needs. `files` are in the directory ".". */
function helmIo(files = new Map<string, string>()): HelmIo {
  const read = async (path: string) => {
    const file = files.get(path.slice('./'.length));
    return file && readFileSync(file);
  };
  const io: Partial<HelmIo> = {
    files: { read } as HelmIo['files'],
    filesUnder: async () => [...files.keys()],
    pause: () => undefined,
  };
  return io as HelmIo;
}

/** Matches every version, including pre-releases. */
const anyVersion = '>=0.0.0-0';
/** A fixed time keeps archives reproducible. */
const modificationTime = 0;

/** Corrects the case of the file and folder names that Helm looks for. */
const standardName = (name: string) =>
  name
    .replace(/^chart\.yaml$/i, 'Chart.yaml')
    .replace(/^(values\.yaml$|(templates|charts|crds)\/)/i, (each) => each.toLowerCase());

async function loadChart(folder: string, path: string): Promise<Chart> {
  const source = resolveInside(folder, path);
  if (statSync(source).isFile()) return loadArchive(helmIo(), readFileSync(source));
  const files = listFiles(folder, path, (name) => name !== '.helmignore' && isUnpublished(name));
  if (files.size === 0) throw new Error('the folder is empty');
  const byStandardName = new Map([...files].map(([name, file]) => [standardName(name), file]));
  return loadPath(helmIo(byStandardName), '.');
}

/** The files of a chart and its subcharts that Helm reads as text. */
const helmSource = /^(charts\/[^/]+\/)*((Chart|values|requirements)\.yaml$|values\.schema\.json$|(templates|crds)\/)/;

/** Converts a source file in a code page, which Helm would refuse. */
function asUnicode(name: string, bytes: Uint8Array, problems: Problems): Uint8Array {
  if (!helmSource.test(name) || decodeUnicode(bytes) !== undefined) return bytes;
  const text = problems.decode(name, bytes);
  return text === undefined ? bytes : Buffer.from(text);
}

export async function courseCharts(
  { folder, file }: CourseFolder,
  charts: Course['charts'],
  problems: Problems,
): Promise<SiteFiles> {
  const site: SiteFiles = new Map();
  const index = new Map<string, IndexEntry>();
  async function add(path: string): Promise<void> {
    const { metadata, files } = requireDependencies(await loadChart(folder, path));
    if (index.has(chartId(metadata))) throw new Error(`the course already has the chart ${chartId(metadata)}`);
    const published = [...files]
      .filter(([name]) => !name.split('/').some(isUnpublished))
      .map(([name, bytes]) => [name, asUnicode(name, bytes, problems.under(path))] as const);
    const archive = await pack(metadata.name, new Map(published), modificationTime);
    checkSize('its archive', archive);
    // Helm's limits apply only when a student unpacks it.
    const packed = await loadArchive(helmIo(), archive);
    // A packed subchart is not converted.
    requireUnicodeYaml(packed);
    const name = `${contentHash(archive)}.tgz`;
    site.set(`course/charts/${name}`, archive);
    index.set(chartId(metadata), { ...packed.metadata, urls: [name], digest: digestOf(archive) });
  }
  for (const { path, line } of charts) await add(path).catch(wrapError(`${file}:${line}: ${path}`));
  if (index.size === 0) return site;
  const versions = matchingVersions([...index.values()], anyVersion);
  const entries = Object.fromEntries(Map.groupBy(versions, ({ name }) => name));
  return site.set('course/charts/index.yaml', Buffer.from(toYaml(asJson({ apiVersion: 'v1', entries }))));
}

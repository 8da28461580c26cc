// Chart repositories: repositories.yaml, their indexes, and downloads.

import { sha256 } from '@noble/hashes/sha2.js';
import { loadModule } from '../../base/env/load-module.ts';
import { bodyOf, hexOf } from '../../base/lib/encoding/bytes.ts';
import { decodeText } from '../../base/lib/encoding/unicode.ts';
import { toYaml } from '../../base/lib/encoding/yaml.ts';
import { messageOf } from '../../base/lib/errors.ts';
import { DownloadError } from '../../base/lib/http/download-error.ts';
import { setNewest } from '../../base/lib/set-newest.ts';
import { asJson } from '../kubectl/object.ts';
import { maxChartBytes } from './chart/archive.ts';
import type { Metadata } from './chart/metadata.ts';
import { type HelmIo, readFile, writeFile } from './context.ts';
import type { pullChart } from './oci.ts';
import { matchingVersions } from './semver.ts';
import { readMapping, readYaml } from './yaml.ts';

interface Repository {
  name: string;
  url: string;
  /** It comes with the course, and is not in repositories.yaml. */
  isBuiltIn?: boolean;
}

export type IndexEntry = Metadata & { urls?: string[]; digest?: string; created?: string };

/** The versions of each chart. */
type Index = Map<string, { version: string; read(): IndexEntry }[]>;

export const digestOf = (bytes: Uint8Array): string => hexOf(sha256(bytes));

/** A lesson's scripts have no `web`, and must not reach the rest of the site through the course's repository. */
function fetcherFor({ courseCharts, web }: HelmIo, url: string) {
  if (!courseCharts) return web;
  const plainFileName = /\/\w(?:[\w.+-]|%2B)*$/;
  return url.replace(plainFileName, '') === courseCharts.url ? courseCharts.fetch : web;
}

export async function download(io: HelmIo, url: string): Promise<Uint8Array> {
  if (url.startsWith('oci://'))
    throw new Error('an OCI registry has no index or files. Use oci://REGISTRY/PATH/NAME as the chart');
  if (!/^https?:\/\//.test(url)) throw new Error(`could not find protocol handler for: ${url}`);
  const get = fetcherFor(io, url);
  if (!get) throw new Error(`failed to fetch ${url} : only the cluster can be reached from here`);
  const response = await get(url, { signal: io.signal, cache: 'no-cache' });
  if (!response.ok) throw new Error(`failed to fetch ${url} : ${response.status} ${response.statusText}`.trim());
  return bodyOf(response, (size) => {
    if (size > maxChartBytes) throw new Error(`${url} is larger than the maximum size ${maxChartBytes}`);
  });
}

export async function readRepositories(io: HelmIo): Promise<Repository[]> {
  const text = decodeText((await readFile(io, io.repositoryConfig)) ?? new Uint8Array());
  const added = readMapping<{ repositories?: Repository[] }>(text, io.repositoryConfig).repositories ?? [];
  if (!io.courseCharts || added.some(({ name }) => name === 'course')) return added;
  return [{ name: 'course', url: io.courseCharts.url, isBuiltIn: true }, ...added];
}

export const writeRepositories = (io: HelmIo, repositories: Repository[]) =>
  writeFile(
    io,
    io.repositoryConfig,
    toYaml(asJson({ repositories: repositories.filter(({ isBuiltIn }) => !isBuiltIn) })),
  );

export async function repositoryUrl(io: HelmIo, name: string): Promise<string> {
  const found = (await readRepositories(io)).find((each) => each.name === name);
  if (!found) throw new Error(`repo ${name} not found`);
  return found.url;
}

const beforeTopLevelKey = /\n(?=[a-z])/;
const beforeChartName = /\n {2}(?=[^\s-])/;
const chartHeading = /^"?(?<name>[\w.-]+)"?:( \[\]| null)?$/;
const emptyEntry = /^(null|~)?\s*$/;
const versionField = /(?:^|\n {4})version: ["']?(?<version>[\w.+-]+)/;
const anchorOrBareDash = /[:-] &\w+\s|^ {2}-$/m;

/**
 * An index can have many megabytes, which would block the page to parse. One in the layout that Helm writes is split by
 * indentation instead, and entries are parsed on use. Undefined for other layouts, and if there are anchors.
 */
function splitIndex(text: string): Index | undefined {
  const section = text.split(beforeTopLevelKey).find((each) => /^entries:\n {2}\w/.test(each));
  if (!section || anchorOrBareDash.test(section)) return undefined;
  const index: Index = new Map();
  for (const chart of section.split(beforeChartName).slice(1)) {
    const [heading = '', ...entries] = chart.split('\n  - ');
    const name = chartHeading.exec(heading)?.groups?.name;
    const versions = entries
      .filter((entry) => !emptyEntry.test(entry))
      .map((entry) => ({
        version: versionField.exec(entry)?.groups?.version ?? '',
        read: () => readYaml(`    ${entry}\n`) as IndexEntry,
      }));
    if (!name || versions.some(({ version }) => !version)) return undefined;
    index.set(name, versions);
  }
  return index;
}

export function parseIndex(bytes: Uint8Array): Index {
  const text = decodeText(bytes);
  const split = splitIndex(text);
  if (split) return split;
  const parsed: { apiVersion?: string; entries?: Record<string, (IndexEntry | null)[] | null> } =
    text[0] === '{' ? JSON.parse(text) : readMapping(text, '');
  if (!parsed.apiVersion) throw new Error('no API version specified');
  const lazy = (entry: IndexEntry | null) => (entry ? { version: String(entry.version), read: () => entry } : []);
  return new Map(Object.entries(parsed.entries ?? {}).map(([name, entries]) => [name, entries?.flatMap(lazy) ?? []]));
}

/** By URL. Indexes are too large for the editor's storage, so they are downloaded again after a reload. */
const indexes = new Map<string, Index>();
const maxIndexes = 8;

/** A relative reference inherits the repository's query string, which may hold a token. */
function resolveUrl(repository: string, reference: string): string {
  if (/^\w+:/.test(reference)) return reference;
  if (!/^https?:\/\//.test(repository)) return repository;
  const base = new URL(repository);
  base.pathname = base.pathname.replace(/\/?$/, '/');
  const url = new URL(reference, base);
  if (base.search && url.origin === base.origin) url.search = base.search;
  return url.href;
}

export async function indexOf(io: HelmIo, url: string, refresh = false): Promise<Index> {
  try {
    const cached = refresh ? undefined : indexes.get(url);
    const index = cached ?? parseIndex(await download(io, resolveUrl(url, 'index.yaml')));
    setNewest(indexes, url, index, maxIndexes);
    return index;
  } catch (error) {
    const cause =
      error instanceof DownloadError
        ? `${error.reason}. Download the chart's .tgz file, drop it on the editor, and run: helm install NAME FILE.tgz`
        : messageOf(error);
    throw new Error(`looks like "${url}" is not a valid chart repository or cannot be reached: ${cause}`);
  }
}

/** Loads the registry client on first use. */
export const pullOciChart: typeof pullChart = async (...args) =>
  (await loadModule(() => import('./oci.ts'))).pullChart(...args);

export async function downloadChart(io: HelmIo, url: string, name: string, constraint: string): Promise<Uint8Array> {
  const versions = (await indexOf(io, url)).get(name);
  // Constraints ignore build metadata, so an exact match goes first.
  const exact = versions?.find(({ version }) => version === constraint);
  const entry = (exact ?? matchingVersions(versions ?? [], constraint)[0])?.read();
  if (!entry) {
    const wanted = versions ? `"${name}" version "${constraint}"` : `"${name}"`;
    throw new Error(`chart ${wanted} not found in ${url} repository (try 'helm repo update')`);
  }
  const source = entry.urls?.[0];
  if (!source) throw new Error(`chart "${name}" has no downloadable URLs`);
  if (source.startsWith('oci://')) return pullOciChart(io, source, '', String(entry.version));
  return download(io, resolveUrl(url, source));
}

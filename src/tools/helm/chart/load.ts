// Loads a chart and its subcharts from a directory or an archive.

import { decodeText } from '../../../base/lib/encoding/unicode.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import { matchesGlob } from '../../../base/lib/glob.ts';
import { type Dict, sortedEntries } from '../../../base/lib/go-template/value.ts';
import { type HelmIo, readFile } from '../context.ts';

import { readValues } from '../yaml.ts';
import { type Files, newBudget, unpack } from './archive.ts';
import { type Metadata, readMetadata, validateMetadata } from './metadata.ts';

const crdPath = /^crds\/.*\.(ya?ml|json)$/;

export interface Chart {
  metadata: Metadata;
  values: Dict;
  files: Files;
  subcharts: Chart[];
}

const maxNesting = 16;
const reservedPath = /^(templates|charts)\/|^(Chart\.(yaml|lock)|values\.(yaml|schema\.json))$/;
const subchartPath = /^charts\/(?<name>[^_./][^/]*)(?:\/(?<inner>.+))?$/;

/** Empty if the file does not exist. */
export const textIn = (files: Files, path: string): string => decodeText(files.get(path) ?? new Uint8Array());

export const templatesOf = ({ files }: Chart) => [...files].filter(([path]) => path.startsWith('templates/'));

/** What templates see as `.Files`. */
export const plainFilesOf = ({ files }: Chart) => [...files].filter(([path]) => !reservedPath.test(path));

export function crdsOf(chart: Chart, root = chart.metadata.name): { path: string; text: string }[] {
  const own = [...chart.files.keys()].filter((path) => crdPath.test(path));
  return [
    ...own.map((path) => ({ path: `${root}/${path}`, text: textIn(chart.files, path) })),
    ...chart.subcharts.flatMap((each) => crdsOf(each, `${root}/charts/${each.metadata.name}`)),
  ];
}

async function loadFiles(io: HelmIo, files: Files, budget = newBudget(), depth = 0): Promise<Chart> {
  await io.pause();
  if (!files.has('Chart.yaml')) throw new Error('Chart.yaml file is missing');
  if (depth > maxNesting) throw new Error(`subcharts are nested more than ${maxNesting} levels deep`);
  const read = (file: string) => readMetadata(textIn(files, file), file);
  const metadata = { apiVersion: 'v1', ...read('Chart.yaml'), ...read('requirements.yaml') };
  validateMetadata(metadata);
  const values = readValues(textIn(files, 'values.yaml'), 'cannot load values.yaml');
  const sources = new Map<string, Files>();
  for (const [path, data] of files) {
    const { name, inner } = subchartPath.exec(path)?.groups ?? {};
    if (name && inner) {
      const source: Files = sources.get(name) ?? new Map();
      source.set(inner, data);
      sources.set(name, source);
    } else if (name?.endsWith('.tgz')) {
      sources.set(name, await unpack(io, data, budget));
    }
  }
  const subcharts: Chart[] = [];
  for (const [name, source] of sortedEntries(sources)) {
    try {
      subcharts.push(await loadFiles(io, source, budget, depth + 1));
    } catch (error) {
      throw new Error(`error unpacking subchart ${name} in ${metadata.name}: ${messageOf(error)}`);
    }
  }
  return { metadata, values, files, subcharts };
}

export async function loadArchive(io: HelmIo, bytes: Uint8Array): Promise<Chart> {
  const budget = newBudget();
  return loadFiles(io, await unpack(io, bytes, budget), budget);
}

/** Unlike in .gitignore, a rule with "!" ignores everything that it does not match. */
function isIgnored(rule: string, path: string): boolean {
  if (rule.includes('**')) throw new Error('.helmignore: double-star (**) syntax is not supported');
  const glob = rule.replace(/^!|\/$/g, '');
  return path.split('/').some((part, i, parts) => {
    const subject = glob.includes('/') ? parts.slice(0, i + 1).join('/') : part;
    const applies = !rule.endsWith('/') || i < parts.length - 1;
    const matches = applies && matchesGlob(glob.replace(/^\//, ''), subject, 'go');
    return rule.startsWith('!') ? !matches : matches;
  });
}

export async function loadPath(io: HelmIo, path: string): Promise<Chart> {
  const names = await io.filesUnder(path);
  if (names.length === 0) {
    const archive = await readFile(io, path);
    if (!archive) throw new Error(`path "${path}" not found`);
    return loadArchive(io, archive);
  }
  if (!names.includes('Chart.yaml')) throw new Error('Chart.yaml file is missing');
  const read = async (name: string) => (await readFile(io, `${path}/${name}`)) ?? new Uint8Array();
  const lines = decodeText(await read('.helmignore')).split('\n');
  const chartRules = lines.map((line) => line.trim()).filter((line) => line !== '' && !line.startsWith('#'));
  const hiddenTemplates = 'templates/.?*';
  const rules = [hiddenTemplates, ...chartRules];
  const files: Files = new Map();
  for (const name of names.sort()) {
    await io.pause();
    if (!rules.some((rule) => isIgnored(rule, name))) files.set(name, await read(name));
  }
  return loadFiles(io, files);
}

// helm dependency update, build and list.

import { bool, int } from '../../../base/command/flags.ts';
import { toBytes } from '../../../base/lib/encoding/bytes.ts';
import { toYaml } from '../../../base/lib/encoding/yaml.ts';
import { asJson } from '../../kubectl/object.ts';
import { escapeHtml } from '../../kubectl/print/json.ts';
import { type Files, pack } from '../chart/archive.ts';
import { type Chart, loadArchive, loadPath, textIn } from '../chart/load.ts';
import { chartId, type Dependency } from '../chart/metadata.ts';
import { type Context, type HelmCommand, type HelmIo, writeFile } from '../context.ts';
import { timestamp } from '../release/release.ts';
import { digestOf, downloadChart, indexOf, pullOciChart, repositoryUrl } from '../repository.ts';
import { satisfies } from '../semver.ts';
import { readMapping } from '../yaml.ts';
import { table } from './output.ts';

const subchartArchivePath = /^charts\/[^/]+\.tgz$/;

/** Helm hashes the JSON of both lists, with the fields in this order. */
function lockDigest(declared: Dependency[], locked: Dependency[]): string {
  const fields = 'name version repository condition tags enabled import-values alias child parent'.split(' ');
  return `sha256:${digestOf(toBytes(escapeHtml(JSON.stringify([declared, locked], fields))))}`;
}

async function withUrl(io: HelmIo, { repository = '', ...dependency }: Dependency): Promise<Dependency> {
  const alias = /^(?:@|alias:)(?<alias>.*)/.exec(repository)?.groups?.alias;
  return { ...dependency, repository: alias ? await repositoryUrl(io, alias) : repository };
}

async function fetchDependency(
  io: HelmIo,
  directory: string,
  { name, version = '*', repository = '' }: Dependency,
): Promise<Uint8Array> {
  if (!repository.startsWith('file://')) {
    io.stdout(`Downloading ${name} from repo ${repository}\n`);
    if (repository.startsWith('oci://')) return pullOciChart(io, `${repository.replace(/\/$/, '')}/${name}`, version);
    return downloadChart(io, repository, name, version);
  }
  const path = repository.slice('file://'.length);
  const { metadata, files } = await loadPath(io, path.startsWith('/') ? path : `${directory}/${path}`);
  if (!satisfies(metadata.version, version))
    throw new Error(`dependency ${name} at version ${metadata.version} does not satisfy the constraint ${version}`);
  return pack(metadata.name, files, io.clock.now());
}

/** Changes charts/ only after every download has succeeded. */
export async function updateDependencies(
  { io, flags }: Context,
  directory: string,
  fromLock = false,
): Promise<undefined> {
  if ((await io.filesUnder(directory)).length === 0)
    throw new Error(`only unpacked charts can be updated: "${directory}" is not a directory`);
  const chart = await loadPath(io, directory);
  const declared = await Promise.all((chart.metadata.dependencies ?? []).map((each) => withUrl(io, each)));
  if (declared.length === 0) return;
  const lockFile = chart.metadata.apiVersion === 'v1' ? 'requirements.lock' : 'Chart.lock';
  const lock = readMapping<{ dependencies?: Dependency[]; digest?: string }>(
    textIn(chart.files, lockFile),
    `cannot load ${lockFile}`,
  );
  const locked = fromLock ? lock.dependencies : undefined;
  const wanted = locked || declared;
  if (locked && lock.digest !== lockDigest(declared, locked))
    throw new Error(
      `the lock file (${lockFile}) is out of sync with the dependencies file (Chart.yaml). Please update the dependencies with 'helm dependency update'`,
    );
  for (const url of new Set(wanted.map(({ repository }) => repository)))
    if (url?.startsWith('http')) await indexOf(io, url, !flags.bool('skip-refresh'));

  io.stdout(`Saving ${wanted.length} charts\n`);
  const archives: Files = new Map();
  const dependencies = wanted.map(({ name, version, repository }) => ({ name, version, repository }));
  for (const each of dependencies) {
    if (each.repository) {
      const archive = await fetchDependency(io, directory, each);
      const { metadata } = await loadArchive(io, archive);
      archives.set(`charts/${chartId(metadata)}.tgz`, archive);
      each.version = metadata.version;
    } else if (!chart.subcharts.some(({ metadata }) => metadata.name === each.name))
      throw new Error(`directory ${directory}/charts/${each.name} not found`);
  }
  for (const [path, archive] of archives) await writeFile(io, `${directory}/${path}`, archive);
  io.stdout('Deleting outdated charts\n');
  const isVendored = (path: string) =>
    wanted.some(({ name, repository }) => !repository && path.startsWith(`charts/${name}-`));
  for (const path of chart.files.keys())
    if (subchartArchivePath.test(path) && !archives.has(path) && !isVendored(path))
      await io.files.remove?.(`${directory}/${path}`).then(io.files.sync);
  const digest = lockDigest(declared, dependencies);
  if (digest !== lock.digest)
    await writeFile(io, `${directory}/${lockFile}`, toYaml(asJson({ dependencies, digest, generated: timestamp(io) })));
}

function statusOf({ subcharts, files }: Chart, { name, version = '*' }: Dependency): string {
  const found = subcharts.filter(({ metadata }) => metadata.name === name);
  if (found.length === 0) return 'missing';
  if (!found.some(({ metadata }) => satisfies(metadata.version, version))) return 'wrong version';
  return files.has(`charts/${name}/Chart.yaml`) ? 'unpacked' : 'ok';
}

const flags = [bool('skip-refresh', 'Do not download repository indexes again')];

export const dependency: HelmCommand = {
  use: 'dependency',
  aliases: ['dep', 'dependencies'],
  short: "Manage a chart's dependencies",
  commands: [
    {
      use: 'update [CHART]',
      aliases: ['up'],
      short: 'Download the newest versions that Chart.yaml allows, and write Chart.lock',
      arity: [0, 1],
      flags,
      run: (context) => updateDependencies(context, context.args[0] ?? '.'),
    },
    {
      use: 'build [CHART]',
      short: 'Download the versions in Chart.lock',
      arity: [0, 1],
      flags,
      run: (context) => updateDependencies(context, context.args[0] ?? '.', true),
    },
    {
      use: 'list [CHART]',
      aliases: ['ls'],
      short: 'List the dependencies and whether they are in charts/',
      arity: [0, 1],
      flags: [int('max-col-width', 'Maximum column width', { default: '80' })],
      async run(context) {
        const [path = '.'] = context.args;
        const chart = await loadPath(context.io, path);
        const rows = chart.metadata.dependencies?.map((each) => [
          each.name,
          each.version,
          each.repository,
          statusOf(chart, each),
        ]);
        context.io.stdout(
          rows
            ? `${table(context, ['NAME', 'VERSION', 'REPOSITORY', 'STATUS'], rows)}\n`
            : `WARNING: no dependencies at ${path}/charts\n`,
        );
      },
    },
  ],
};

// helm repo and helm search.

import { bool, int, text } from '../../../base/command/flags.ts';
import { toYaml } from '../../../base/lib/encoding/yaml.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import { compileRegexp } from '../../../kubernetes/api/cel/regexp.ts';
import { asJson } from '../../kubectl/object.ts';
import { deadline } from '../../kubectl/resource/watching.ts';
import { loadArchive } from '../chart/load.ts';
import { chartId } from '../chart/metadata.ts';
import { type Context, type HelmCommand, readFile, writeFile } from '../context.ts';
import { timestamp } from '../release/release.ts';
import {
  digestOf,
  type IndexEntry,
  indexOf,
  parseIndex,
  readRepositories,
  repositoryUrl,
  writeRepositories,
} from '../repository.ts';
import { matchingVersions } from '../semver.ts';
import { noHeadersFlag, outputFlag, timeoutFlag, versionFlags } from './flags.ts';
import { versionConstraint } from './inputs.ts';
import { print, table } from './output.ts';

/** An archive in the directory itself or one level below it. */
const archivePath = /^([^/]+\/)?[^/]+\.tgz$/;

const downloadTimeout = { ...timeoutFlag, usage: 'Time limit for downloading an index', default: '2m0s' };

async function refresh({ io, kube, flags }: Context, url: string): Promise<void> {
  const { signal, cancel } = deadline(kube, flags.duration('timeout'));
  await indexOf({ ...io, signal }, url, true).finally(cancel);
}

const add: HelmCommand = {
  use: 'add NAME URL',
  short: 'Add a chart repository',
  arity: [2, 2],
  flags: [downloadTimeout, bool('force-update', 'Replace a repository of the same name')],
  async run(context) {
    const { io, flags } = context;
    const [name = '', url = ''] = context.args;
    if (name.includes('/'))
      throw new Error(`repository name (${name}) contains '/', please specify a different name without '/'`);
    const repositories = await readRepositories(io);
    const existing = repositories.find((each) => each.name === name);
    if (existing && !flags.bool('force-update')) {
      if (existing.url !== url)
        throw new Error(`repository name (${name}) already exists, please specify a different name`);
      io.stdout(`"${name}" already exists with the same configuration, skipping\n`);
      return;
    }
    await refresh(context, url);
    await writeRepositories(io, [...repositories.filter((each) => each !== existing), { name, url }]);
    io.stdout(`"${name}" has been added to your repositories\n`);
  },
};

const list: HelmCommand = {
  use: 'list',
  aliases: ['ls'],
  short: 'List chart repositories',
  flags: [outputFlag, noHeadersFlag],
  async run(context) {
    const rows = (await readRepositories(context.io)).map(({ name, url }) => ({ name, url }));
    if (rows.length === 0 && context.flags.string('output') === 'table') context.io.stderr('no repositories to show\n');
    else print(context, rows, table(context, ['NAME', 'URL'], rows));
  },
};

const remove: HelmCommand = {
  use: 'remove NAME...',
  aliases: ['rm'],
  short: 'Remove chart repositories',
  arity: [1, Infinity],
  async run({ io, args }) {
    for (const name of args) {
      const repositories = await readRepositories(io);
      const others = repositories.filter((each) => each.name !== name);
      if (others.length === repositories.length) throw new Error(`no repo named "${name}" found`);
      if (repositories.some((each) => each.name === name && each.isBuiltIn))
        throw new Error(`"${name}" is provided by this site and cannot be removed`);
      await writeRepositories(io, others);
      io.stdout(`"${name}" has been removed from your repositories\n`);
    }
  },
};

const update: HelmCommand = {
  use: 'update [NAME...]',
  aliases: ['up'],
  short: 'Download the indexes of chart repositories again',
  arity: [0, Infinity],
  flags: [downloadTimeout, bool('fail-on-repo-update-fail', 'For Helm 3; always on')],
  async run(context) {
    const { io, args } = context;
    const names = args.length > 0 ? args : (await readRepositories(io)).map(({ name }) => name);
    if (names.length === 0) throw new Error('no repositories found. You must add one before updating');
    io.stdout('Hang tight while we grab the latest from your chart repositories...\n');
    const failed: string[] = [];
    for (const name of names) {
      const url = await repositoryUrl(io, name);
      try {
        await refresh(context, url);
        io.stdout(`...Successfully got an update from the "${name}" chart repository\n`);
      } catch (error) {
        io.signal?.throwIfAborted();
        io.stdout(`...Unable to get an update from the "${name}" chart repository (${url}):\n\t${messageOf(error)}\n`);
        failed.push(url);
      }
    }
    if (failed.length > 0) throw new Error(`failed to update the following repositories: [${failed.join(' ')}]`);
    io.stdout('Update Complete. ⎈Happy Helming!⎈\n');
  },
};

const index: HelmCommand = {
  use: 'index DIRECTORY',
  short: 'Write an index.yaml for a directory of chart archives',
  arity: [1, 1],
  flags: [
    text('url', 'URL of the repository'),
    text('merge', 'An index whose entries to include'),
    bool('json', 'Write JSON'),
  ],
  async run({ io, flags, args: [directory = ''] }) {
    const earlier = flags.string('merge') && (await readFile(io, flags.string('merge')));
    const charts: IndexEntry[] = earlier ? [...parseIndex(earlier).values()].flat().map((each) => each.read()) : [];
    for (const file of (await io.filesUnder(directory)).filter((name) => archivePath.test(name))) {
      const archive = (await readFile(io, `${directory}/${file}`))!;
      const baseUrl = flags.string('url');
      const separator = baseUrl === '' || baseUrl.endsWith('/') ? '' : '/';
      const urls = [baseUrl + separator + file];
      charts.push({
        ...(await loadArchive(io, archive)).metadata,
        urls,
        digest: digestOf(archive),
        created: timestamp(io),
      });
    }
    const distinct = [...new Map(charts.map((each) => [chartId(each), each])).values()];
    const anyVersion = '>=0.0.0-0';
    const newestFirst = matchingVersions(distinct, anyVersion);
    const entries = Object.fromEntries(Map.groupBy(newestFirst, ({ name }) => name));
    const content = asJson({ apiVersion: 'v1', entries, generated: timestamp(io) });
    await writeFile(io, `${directory}/index.yaml`, flags.bool('json') ? JSON.stringify(content) : toYaml(content), {
      parents: false,
    });
  },
};

export const repo: HelmCommand = {
  use: 'repo',
  short: 'Manage chart repositories',
  commands: [add, index, list, remove, update],
};

const searchRepo: HelmCommand = {
  use: 'repo [KEYWORD]',
  short: 'Search the repositories that you have added',
  arity: [0, Infinity],
  flags: [
    ...versionFlags,
    outputFlag,
    bool('versions', 'List every version', { short: 'l' }),
    bool('regexp', 'The keyword is a regular expression', { short: 'r' }),
    bool('fail-on-no-result', 'Fail if nothing is found'),
    int('max-col-width', 'Maximum column width', { default: '50' }),
  ],
  async run(context) {
    const { io, flags } = context;
    const keyword = context.args.join(' ');
    const matches = (field: string) =>
      flags.bool('regexp')
        ? compileRegexp(keyword).matcher(field).find()
        : field.toLowerCase().includes(keyword.toLowerCase());
    const repositories = await readRepositories(io);
    if (repositories.length === 0) throw new Error('no repositories configured');
    const found = [];
    for (const repository of repositories) {
      const charts = await indexOf(io, repository.url).catch(
        (error) => void io.stderr(`WARNING: ${messageOf(error)}\n`),
      );
      for (const [chart, versions] of charts ?? []) {
        for (const { version, read } of matchingVersions(versions, versionConstraint(context))) {
          await io.pause();
          const { appVersion, description, keywords } = read();
          const row = {
            name: `${repository.name}/${chart}`,
            version,
            app_version: String(appVersion ?? ''),
            description: description ?? '',
          };
          // A match in an earlier field ranks higher.
          const rank = [chart, row.name, row.description, keywords ?? ''].map(String).findIndex(matches);
          if (rank >= 0) found.push({ rank, row });
          if (rank < 0 || !flags.bool('versions')) break;
        }
      }
    }
    const rows = found
      .sort((a, b) => a.rank - b.rank || a.row.name.localeCompare(b.row.name, 'en'))
      .map(({ row }) => row);
    if (rows.length === 0 && flags.bool('fail-on-no-result')) throw new Error('no results found');
    print(
      context,
      rows,
      rows.length > 0
        ? table(context, ['NAME', 'CHART VERSION', 'APP VERSION', 'DESCRIPTION'], rows)
        : 'No results found\n',
    );
  },
};

export const search: HelmCommand = { use: 'search', short: 'Search for charts', commands: [searchRepo] };

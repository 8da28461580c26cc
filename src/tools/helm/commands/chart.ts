// helm create, package, pull and show.

import { bool, text } from '../../../base/command/flags.ts';
import { mkdirHint } from '../../../base/files/mkdir-hint.ts';
import { dirname } from '../../../base/files/path.ts';
import { toBytes } from '../../../base/lib/encoding/bytes.ts';
import { toYaml } from '../../../base/lib/encoding/yaml.ts';
import { jsonOf } from '../../../base/lib/go-template/value.ts';
import { asJson } from '../../kubectl/object.ts';
import { compileJsonPath } from '../../kubectl/print/jsonpath.ts';
import { pack } from '../chart/archive.ts';
import { type Chart, crdsOf, loadArchive, loadPath, textIn } from '../chart/load.ts';
import { chartId, validateMetadata } from '../chart/metadata.ts';
import { scaffold } from '../chart/scaffold.ts';
import { type HelmCommand, writeFile } from '../context.ts';
import { baseName } from '../paths.ts';
import { updateDependencies } from './dependency.ts';
import { chartFlags } from './flags.ts';
import { fetchArchive, locateChart, requireDependencies } from './inputs.ts';

const readmePath = /^readme(\.md|\.txt)?$/i;

const destinationFlag = text('destination', 'Directory to write to', { short: 'd', default: '.' });

export const create: HelmCommand = {
  use: 'create NAME',
  short: 'Create a chart directory with a working example',
  arity: [1, 1],
  async run({ io, args: [path = ''] }) {
    const name = baseName(io.absolute(path));
    if (!/^[\w.-]+$/.test(name)) throw new Error('chart name must match the regular expression "^[a-zA-Z0-9._-]+$"');
    const existing = await io.filesUnder(path);
    if (existing.length === 0 && (await io.files.read(path)) !== undefined)
      throw new Error(`file ${path} already exists and is not a directory`);
    io.stdout(`Creating ${path}\n`);
    const parent = dirname(io.absolute(path));
    if (!(await io.files.list(parent))) {
      io.hint?.(mkdirHint(dirname(path)));
      throw new Error(`stat ${parent}: no such file or directory`);
    }
    for (const [file, content] of Object.entries(scaffold(name))) {
      if (existing.includes(file)) io.stderr(`WARNING: File "${path}/${file}" already exists. Overwriting.\n`);
      await writeFile(io, `${path}/${file}`, content);
    }
  },
};

export const packageCommand: HelmCommand = {
  use: 'package CHART...',
  short: 'Package a chart directory as an archive',
  arity: [1, Infinity],
  flags: [
    destinationFlag,
    text('version', 'Override the chart version'),
    text('app-version', 'Override appVersion'),
    bool('dependency-update', 'Update the dependencies first', { short: 'u' }),
  ],
  async run(context) {
    const { io, flags } = context;
    for (const path of context.args) {
      if (flags.bool('dependency-update')) await updateDependencies(context, path);
      const { metadata, files } = requireDependencies(await loadPath(io, path));
      metadata.version = flags.string('version') || metadata.version;
      metadata.appVersion = flags.string('app-version') || metadata.appVersion;
      validateMetadata(metadata);
      files.set('Chart.yaml', toBytes(toYaml(asJson(metadata))));
      const file = io.absolute(`${flags.string('destination')}/${chartId(metadata)}.tgz`);
      await writeFile(io, file, await pack(metadata.name, files, io.clock.now()));
      io.stdout(`Successfully packaged chart and saved it to: ${file}\n`);
    }
  },
};

export const pull: HelmCommand = {
  use: 'pull CHART...',
  aliases: ['fetch'],
  short: 'Download a chart from a repository or an OCI registry',
  arity: [1, Infinity],
  flags: [
    ...chartFlags,
    destinationFlag,
    bool('untar', 'Unpack the archive'),
    text('untardir', 'Directory to unpack into', { default: '.' }),
  ],
  async run(context) {
    const { io, flags } = context;
    const destination = flags.string('destination');
    const untardir = flags.string('untardir');
    const untarBase = untardir.startsWith('/') ? '' : destination;
    for (const reference of context.args) {
      const archive = await fetchArchive(context, reference);
      const { metadata, files } = await loadArchive(io, archive);
      if (!flags.bool('untar')) {
        await writeFile(io, `${destination}/${chartId(metadata)}.tgz`, archive, { parents: false });
        continue;
      }
      const directory = io.absolute(`${untarBase}/${untardir}/${metadata.name}`);
      const existing = await io.filesUnder(directory);
      if (existing.length > 0) {
        throw new Error(`failed to untar: a file or directory with the name ${directory} already exists`);
      }
      for (const [path, data] of files) await writeFile(io, `${directory}/${path}`, data);
    }
  },
};

const sections: Record<string, (chart: Chart) => string> = {
  chart: ({ metadata }) => toYaml(asJson(metadata)),
  values: ({ files }) => textIn(files, 'values.yaml'),
  readme: ({ files }) => textIn(files, [...files.keys()].find((path) => readmePath.test(path)) ?? ''),
  crds: (chart) =>
    crdsOf(chart)
      .map((crd) => crd.text)
      .join('\n---\n'),
};

const subjects = {
  all: 'metadata, values, README and CRDs',
  chart: 'metadata',
  crds: 'CRDs',
  readme: 'README',
  values: 'default values',
};

export const show: HelmCommand = {
  use: 'show',
  aliases: ['inspect'],
  short: 'Show the contents of a chart',
  commands: Object.entries(subjects).map(
    ([name, subject]): HelmCommand => ({
      use: `${name} CHART`,
      short: `Show the chart's ${subject}`,
      arity: [1, 1],
      flags:
        name === 'values' ? [...chartFlags, text('jsonpath', 'JSONPath expression that selects values')] : chartFlags,
      async run(context) {
        const chart = await locateChart(context, context.args[0]!);
        const path = context.flags.string('jsonpath');
        const selected = name === 'all' ? Object.keys(sections) : [name];
        const parts = selected.map((each) => sections[each]!(chart)).filter(Boolean);
        if (path) context.io.stdout(compileJsonPath(path)(jsonOf(chart.values)));
        else context.io.stdout(parts.map((part) => `${part}\n`).join('---\n'));
      },
    }),
  ),
};

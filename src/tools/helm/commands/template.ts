// helm template.

import { array, bool, strings, text } from '../../../base/command/flags.ts';
import { cleanPath } from '../../../base/files/path.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import { matchesGlob } from '../../../base/lib/glob.ts';
import { crdsOf } from '../chart/load.ts';
import { selectSubcharts } from '../chart/values.ts';
import { type HelmCommand, writeFile } from '../context.ts';
import { type Document, joinDocuments } from '../release/manifests.ts';
import { targetsOf } from '../release/resources.ts';
import { kubeVersionFlag } from './flags.ts';
import { givenValues, installableChart } from './inputs.ts';
import { installFlags, releaseName, renderRelease } from './prepare.ts';

function fromTemplate(documents: Document[], glob: string): Document[] {
  const found = documents.filter(({ path }) => matchesGlob(`*/${cleanPath(glob)}`, path, 'go'));
  if (found.length === 0) throw new Error(`could not find template ${glob} in chart`);
  return found;
}

export const template: HelmCommand = {
  use: 'template [NAME] CHART',
  short: 'Render a chart and print its manifests',
  arity: [1, 2],
  flags: [
    ...installFlags,
    kubeVersionFlag,
    strings('api-versions', 'Additions to .Capabilities.APIVersions', { short: 'a' }),
    array('show-only', 'Print only this template, such as templates/service.yaml', { short: 's' }),
    bool('include-crds', 'Also print the files in crds/'),
    bool('skip-tests', 'Omit test hooks'),
    bool('is-upgrade', 'Set .Release.IsUpgrade instead of .Release.IsInstall'),
    bool('validate', "Helm 3's name for --dry-run=server"),
    text('output-dir', 'Write files to this directory instead of printing'),
    bool('release-name', 'Add the release name to --output-dir'),
  ],
  async run(context) {
    const { io, flags, args } = context;
    const name = releaseName(context, 'release-name');
    const values = await givenValues(context);
    const chart = selectSubcharts(await installableChart(context, args.at(-1)!), values);
    const online = flags.bool('validate') || flags.string('dry-run') === 'server';
    const options = { name, revision: 1, isUpgrade: flags.bool('is-upgrade'), online };
    const { documents, hooks } = await renderRelease(context, chart, values, options).catch((error) => {
      const suggestsDebug = !flags.bool('debug') && messageOf(error).includes('/templates/');
      throw suggestsDebug ? new Error(`${messageOf(error)}\n\nUse --debug flag to render out invalid YAML`) : error;
    });
    if (online) await targetsOf(context, joinDocuments(documents));
    const last = documents.at(-1);
    if (last) last.manifest = last.manifest.trimEnd();

    const crds = flags.bool('include-crds') ? crdsOf(chart) : [];
    const all = [...crds.map((crd) => ({ path: crd.path, manifest: crd.text })), ...documents];
    for (const hook of hooks) {
      const isSkippedTest = flags.bool('skip-tests') && hook.events.includes('test');
      if (!flags.bool('no-hooks') && !isSkippedTest) all.push(hook);
    }
    const shown = flags.changed('show-only') ? flags.list('show-only').flatMap((glob) => fromTemplate(all, glob)) : all;
    if (!flags.string('output-dir')) {
      io.stdout(joinDocuments(shown));
      return;
    }

    const subdirectory = flags.bool('release-name') ? name : '';
    for (const [path, group] of Map.groupBy(shown, (each) => each.path)) {
      const file = cleanPath(`${flags.string('output-dir')}/${subdirectory}/${path}`);
      await writeFile(io, file, joinDocuments(group));
      io.stdout(`wrote ${file}\n`);
    }
  },
};

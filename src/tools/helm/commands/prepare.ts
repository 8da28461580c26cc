// What install, upgrade and template share: their flags, the release name, and rendering.

import { bool, strings, text } from '../../../base/command/flags.ts';
import { type Dict, sortedEntries } from '../../../base/lib/go-template/value.ts';
import { compileTemplate } from '../../kubectl/print/go-template.ts';
import { apiVersionOf } from '../../kubectl/rest/discovery.ts';
import { type Capabilities, defaultCapabilities } from '../chart/built-in-objects.ts';
import type { Chart } from '../chart/load.ts';
import { type RenderOptions, render } from '../chart/render.ts';
import { validateValues } from '../chart/schema.ts';
import { coalesce } from '../chart/values.ts';
import type { Context } from '../context.ts';
import { standardFunctions } from '../functions/index.ts';
import { baseName } from '../paths.ts';
import { joinDocuments, sortManifests } from '../release/manifests.ts';
import { validateName } from '../release/storage.ts';
import { satisfies } from '../semver.ts';
import { chartFlags, deployFlags, serverSideFlag, valueFlags } from './flags.ts';

export const releaseFlags = [
  ...chartFlags,
  ...valueFlags,
  ...deployFlags,
  bool('create-namespace', 'Create the namespace if it does not exist'),
  bool('dependency-update', 'Download dependencies if any are missing'),
  bool('rollback-on-failure', 'Undo the operation if it fails. Implies --wait'),
  bool('atomic', "Helm 3's name for --rollback-on-failure"),
  bool('skip-crds', 'Do not install the CRDs in crds/'),
  bool('take-ownership', 'Adopt existing objects that do not belong to this release'),
  bool('render-subchart-notes', 'Also print the notes of subcharts'),
  bool('hide-notes', 'Do not print the notes'),
  strings('labels', 'Labels for the release: key1=value1,key2=value2', { short: 'l' }),
];

export const installFlags = [
  ...releaseFlags,
  { ...serverSideFlag, bare: 'true' },
  bool('generate-name', 'Generate the release name', { short: 'g' }),
  text('name-template', 'Template for the release name'),
  bool('replace', 'Reuse the name of a failed or uninstalled release'),
];

export function releaseName({ args, flags, io }: Context, fallback?: string): string {
  const generator = ['generate-name', 'name-template'].find((flag) => flags.changed(flag));
  if (generator && args.length > 1) throw new Error(`cannot set --${generator} and also specify a name`);
  if (generator === 'name-template') {
    const strict = false;
    const renderName = compileTemplate(flags.string(generator), strict, standardFunctions(io.clock));
    return renderName(null);
  }
  if (generator) {
    const chartName = baseName(args[0]!).split('.')[0] || 'chart';
    const unixSeconds = Math.floor(io.clock.now() / 1000);
    return `${chartName}-${unixSeconds}`;
  }
  const name = args.length > 1 ? args[0] : fallback;
  if (!name) throw new Error('must either provide a name or specify --generate-name');
  return name;
}

async function capabilitiesOf({ kube, flags }: Context, online: boolean): Promise<Capabilities> {
  if (!online) {
    const { kubeVersion, apiVersions } = defaultCapabilities;
    return {
      kubeVersion: flags.string('kube-version') || kubeVersion,
      apiVersions: [...apiVersions, ...flags.list('api-versions')],
    };
  }
  kube.discovery.invalidate();
  const { gitVersion } = await kube.client.json<{ gitVersion: string }>('/version');
  const kinds = (await kube.discovery.resources()).map((each) => `${apiVersionOf(each)}/${each.kind}`);
  return { kubeVersion: gitVersion, apiVersions: [...(await kube.discovery.groupVersions()), ...kinds] };
}

type Options = Pick<RenderOptions, 'name' | 'revision' | 'isUpgrade' | 'onFailure'> & { online: boolean };

/** Takes a chart whose subcharts have been selected. */
export async function renderRelease(context: Context, chart: Chart, userValues: Dict, options: Options) {
  const { io, kube, flags } = context;
  const { name, kubeVersion } = chart.metadata;
  validateName(options.name);
  const capabilities = await capabilitiesOf(context, options.online);
  if (kubeVersion && !satisfies(capabilities.kubeVersion, kubeVersion))
    throw new Error(
      `chart requires kubeVersion: ${kubeVersion} which is incompatible with Kubernetes ${capabilities.kubeVersion}`,
    );
  const values = coalesce(chart, userValues);
  if (!flags.bool('skip-schema-validation')) validateValues(io, chart, values);
  const outputs = await render(io, chart, values, {
    ...options,
    capabilities,
    namespace: kube.namespace,
    kube: options.online ? kube : undefined,
  });
  const files = sortedEntries(outputs).map(([path, manifest]) => ({ path, manifest }));
  const notes = files.filter(({ path }) =>
    flags.bool('render-subchart-notes') ? path.endsWith('/NOTES.txt') : path === `${name}/templates/NOTES.txt`,
  );
  try {
    return { ...(await sortManifests(io, outputs)), notes: notes.map(({ manifest }) => manifest).join('\n') };
  } catch (error) {
    if (flags.bool('debug'))
      io.stdout(joinDocuments(files.filter((file) => file.manifest.trim() && !notes.includes(file))));
    throw error;
  }
}

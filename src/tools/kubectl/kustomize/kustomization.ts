// Finds, reads and validates a kustomization file.

import { withErrorContext } from '../../../base/lib/errors.ts';
import { manualUrl } from '../../../base/lib/manual.ts';
import { HintedError } from '../cli/errors.ts';
import { readConfig } from './documents.ts';
import type { Loader } from './loader.ts';
import { decode, type Kustomization, kustomization } from './schema.ts';

const deprecated = [
  ['bases', 'resources'],
  ['commonLabels', 'labels'],
  ['imageTags', 'images'],
  ['patchesJson6902', 'patches'],
  ['patchesStrategicMerge', 'patches'],
  ['vars', 'replacements'],
] as const;
const unsupported = ['crds', 'validators', 'helmCharts', 'helmChartInflationGenerator'] as const;

export async function findKustomization(read: (name: string) => Promise<unknown>): Promise<string | undefined> {
  for (const name of ['kustomization.yaml', 'kustomization.yml', 'Kustomization'])
    if ((await read(name)) !== undefined) return name;
  return undefined;
}

export async function readKustomization(loader: Loader, expectedKind?: string): Promise<Kustomization> {
  const { root, warn } = loader;
  const name = await findKustomization(loader.find);
  if (!name) {
    const hint = root.startsWith('https://')
      ? '. Use https://github.com/OWNER/NAME/PATH?ref=BRANCH, for a public repository'
      : '';
    throw new Error(
      `unable to find one of 'kustomization.yaml', 'kustomization.yml' or 'Kustomization' in directory '${root}'${hint}`,
    );
  }
  const path = `${root}/${name}`;
  const value = readConfig(await loader.text(name), path);
  if (value === undefined) throw new Error('kustomization.yaml is empty');
  const given = withErrorContext('invalid Kustomization', () => decode(kustomization, value));
  const unsupportedField = given.openapi?.['path'] ? 'openapi' : unsupported.find((key) => given[key]?.length);
  if (unsupportedField)
    throw new Error(
      `${path}: \`${unsupportedField}\` is not supported by this kustomize; see ${manualUrl('reference/differences.md#kustomize')}`,
    );
  if (given.buildMetadata?.length) warn("'buildMetadata' is not supported: its labels and annotations are not added.");
  for (const [key, successor] of deprecated)
    if (given[key])
      warn(
        `'${key}' is deprecated. Please use '${successor}' instead.${key === 'vars' ? ' [EXPERIMENTAL]' : ''} Run 'kustomize edit fix' to update your Kustomization automatically.`,
      );
  checkType(given, root, expectedKind);
  return given;
}

function checkType({ kind: givenKind, apiVersion }: Kustomization, root: string, expectedKind?: string): void {
  const kind = givenKind || 'Kustomization';
  const unreadable = (why: string) => new Error(`Failed to read kustomization file under ${root}:\n${why}`);
  if (kind !== 'Kustomization' && kind !== 'Component') throw unreadable('kind should be Kustomization or Component');
  const version = `kustomize.config.k8s.io/${kind === 'Component' ? 'v1alpha1' : 'v1beta1'}`;
  if (apiVersion && apiVersion !== version) throw unreadable(`apiVersion for ${kind} should be ${version}`);
  if (!expectedKind || kind === expectedKind) return;
  throw kind === 'Component'
    ? new HintedError(`expected kind != 'Component' for path '${root}'`, "List it under 'components'.")
    : new HintedError(`expected kind 'Component' for path '${root}' but got '${kind}'`, "List it under 'resources'.");
}

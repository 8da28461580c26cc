// In a scenario, a well-known chart is replaced by Drydock's equivalent. Its release is recorded even if it has no
// objects, so that later commands such as list, get values and rollback work.

import { toBytes } from '../../../base/lib/encoding/bytes.ts';
import type { Chart } from '../chart/load.ts';
import type { Context } from '../context.ts';
import { repositoryUrl } from '../repository.ts';
import { parseVersion } from '../semver.ts';
import { readValues } from '../yaml.ts';
import { isLocalChart } from './inputs.ts';

/** Empty if the reference names no repository. */
async function urlOf({ io, flags }: Context, reference: string): Promise<string> {
  if (reference.includes('://')) return reference;
  if (flags.string('repo')) return `${flags.string('repo')}/${reference}`;
  const [repository = '', name] = reference.split('/');
  return name ? `${await repositoryUrl(io, repository)}/${name}` : '';
}

/** Installs the equivalent, and resolves to the chart to release. Undefined if the chart is not replaced. */
export async function replaceChart(context: Context, reference: string): Promise<Chart | undefined> {
  const { io, flags } = context;
  if (!io.substituteChart || (await isLocalChart(context, reference))) return undefined;
  const files = await io.substituteChart(await urlOf(context, reference));
  if (!files) return undefined;
  const lastSegment = reference.replace(/.*\//, '');
  const [name = '', version = flags.string('version')] = lastSegment.split(':');
  return {
    metadata: { apiVersion: 'v2', name, version: parseVersion(version) ? version : '0.0.0' },
    values: readValues(files['values.yaml'] ?? '', 'cannot load values.yaml'),
    files: new Map(Object.entries(files).map(([path, text]) => [path, toBytes(text)])),
    subcharts: [],
  };
}

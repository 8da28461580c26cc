// Reads the installation settings of a command line: --set, IstioOperator files and the profile.

import { mergeSpec, parseInstallOptions } from '../../../addons/istio/manifests/values.ts';
import { legacySidecarsMark, profiles } from '../../../addons/istio/release/names.ts';
import { array, bool, strings, text } from '../../../base/command/flags.ts';
import { isObject } from '../../../base/lib/is-object.ts';
import type { CommandContext } from '../../../tools/kubectl/cli/command.ts';
import type { KubectlIo } from '../../../tools/kubectl/io.ts';
import type { Kube } from '../../../tools/kubectl/kube.ts';
import { at } from '../../../tools/kubectl/object.ts';
import { parseDocuments } from '../../../tools/kubectl/resource/documents.ts';
import { readText } from '../../../tools/kubectl/resource/files.ts';
import { rejectUnsupported } from './unsupported.ts';

export const manifestsFlags = [
  text('manifests', "A release's manifests directory. Its profiles are read, and its charts are not", { short: 'd' }),
  text('charts', 'The former name of --manifests'),
];

export const settingsFlags = [
  strings('filename', 'A file with an IstioOperator, or - for standard input. Later files override earlier ones', {
    short: 'f',
  }),
  array('set', `A field of the IstioOperator's spec, such as profile=${profiles.join('|')}`, { short: 's' }),
  text('revision', 'Only "default" is supported', { short: 'r' }),
  ...manifestsFlags,
  bool('force', 'Has no effect'),
];

export interface IstioctlIo extends KubectlIo {
  /** The istioctl of a downloaded release, which this one stands in for. */
  findLauncher?(): Promise<string | undefined>;
}

async function releaseDefaults(io: IstioctlIo): Promise<object[]> {
  const launcher = await io.findLauncher?.();
  const isLegacy = launcher && (await readText(io, launcher)).includes(legacySidecarsMark);
  return isLegacy ? [{ spec: { values: { pilot: { env: { ENABLE_NATIVE_SIDECARS: false } } } } }] : [];
}

async function readOperators({ io }: Kube, file: string): Promise<object[]> {
  return parseDocuments(await readText(io, file), file).map((document) => {
    if (!isObject(document) || (document['kind'] ?? 'IstioOperator') !== 'IstioOperator') {
      throw new Error(`${file} must contain an IstioOperator. Apply other kinds with kubectl`);
    }
    const unknown = Object.keys(document).find((field) => !/^(apiVersion|kind|metadata|spec)$/.test(field));
    if (unknown) throw new Error(`${file}: unknown field "${unknown}". Settings belong under spec`);
    return document;
  });
}

/** A profile file replaces the built-in profile of its name. It extends the one that it names, or else `default`. */
async function readProfile(kube: Kube, name: string, directory: string) {
  const isPath = /\.ya?ml$/.test(name);
  const file = isPath ? name : `${directory}/profiles/${name}.yaml`;
  const exists = isPath || (directory !== '' && (await kube.io.files.read(file)) !== undefined);
  if (directory) {
    const origin = exists
      ? `The profile is read from ${file}`
      : `${file} does not exist, so the profile is the built-in one`;
    kube.err(`! This cluster has its own manifests, so the charts in ${directory} are not used. ${origin}\n`);
  }
  if (!exists) return { base: name, operators: [] as object[] };
  const operators = await readOperators(kube, file);
  const spec = mergeSpec({ operators });
  if (at(spec, 'components', 'ztunnel', 'enabled') === true) return { base: 'ambient', operators };

  const base = spec['profile'] || at(spec, 'values', 'profile');
  const namesItself = base === name && name !== 'ambient' && !profiles.some((each) => each === name);
  if (!base || namesItself) return { base: 'default', operators };
  return { base, operators };
}

export const manifestsDirectory = ({ flags }: CommandContext): string =>
  flags.string('manifests') || flags.string('charts');

/** `sets` override the command's own. Throws if a setting is invalid. */
export async function readSettings(context: CommandContext, sets: string[] = []) {
  const { kube, flags } = context;
  const given = { sets: [...flags.list('set'), ...sets], operators: [] as object[] };
  for (const file of flags.list('filename')) given.operators.push(...(await readOperators(kube, file)));

  const { profile, installPackagePath } = mergeSpec(given);
  const name = String(profile || 'default');
  const directory = manifestsDirectory(context) || String(installPackagePath ?? '');
  const { base, operators } = await readProfile(kube, name, directory);
  operators.unshift(...(await releaseDefaults(kube.io)));
  const options = { sets: [...given.sets, `profile=${base}`], operators: [...operators, ...given.operators] };
  const spec = mergeSpec(options);

  // Ignoring a revision would replace or remove the only control plane.
  const revisions = [flags.string('revision'), spec['revision'], at(spec, 'values', 'revision')];
  if (revisions.some((revision) => revision && revision !== 'default')) rejectUnsupported('--revision');
  if (flags.bool('force')) kube.err('! --force has no effect in this cluster\n');
  return {
    name,
    spec,
    hasRevision: revisions.includes('default'),
    /** Also prints warnings about the settings that have no effect. */
    values() {
      const { values, warnings } = parseInstallOptions(options);
      for (const warning of warnings) kube.err(`! ${warning}\n`);
      return values;
    },
  };
}

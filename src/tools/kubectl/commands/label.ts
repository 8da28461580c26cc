// kubectl label and annotate: key=value sets, key- removes.

import { CliError } from '../../../base/command/errors.ts';
import { bool, text } from '../../../base/command/flags.ts';
import { isValidLabelValue } from '../../../kubernetes/api/names.ts';
import { twoWayMergePatch } from '../apply/strategic.ts';
import type { Command, CommandContext } from '../cli/command.ts';
import { throwAll } from '../cli/errors.ts';
import { asJson, clone, type KubeObject } from '../object.ts';
import { dryRunFlag, dryRunOf, outputOf, printFlags, resultPrinter } from '../print/printer.ts';
import {
  allNamespacesFlag,
  fetchInfos,
  fieldSelectorFlag,
  fileFlags,
  filenamesOf,
  localFlag,
  selectorFlag,
} from '../resource/builder.ts';
import { fieldManagerFlag, patchObject, patchTypes } from '../resource/helper.ts';

type PairKind = 'label' | 'annotation';

const assignment = /^[^=]+=/;
const removalOfPrefixedKey = /^[^=]+\/[^=]+-$/;

function isChange(arg: string): boolean {
  if (assignment.test(arg)) return true;
  return arg.includes('/') ? removalOfPrefixedKey.test(arg) : arg.endsWith('-');
}

/** Splits "pods web a=b c-" into targets and changes. */
function splitArguments(
  args: string[],
  pairKind: PairKind,
): { targets: string[]; set: { [key: string]: string }; remove: string[] } {
  const first = args.findIndex((arg) => arg.includes('=') || arg.endsWith('-'));
  const targets = first < 0 ? args : args.slice(0, first);
  const set: { [key: string]: string } = {};
  const remove: string[] = [];
  for (const arg of first < 0 ? [] : args.slice(first)) {
    if (!isChange(arg)) throw new CliError(`all resources must be specified before ${pairKind} changes: ${arg}`);
    const at = arg.indexOf('=');
    if (at > 0) set[arg.slice(0, at)] = arg.slice(at + 1);
    else remove.push(arg.slice(0, -1));
  }
  const both = remove.filter((key) => key in set);
  if (both.length > 0) throw new CliError(`can not both modify and remove a ${pairKind} in the same command`);
  return { targets, set, remove };
}

function checkLabels(set: { [key: string]: string }): void {
  for (const [key, value] of Object.entries(set)) {
    const problems = isValidLabelValue(value);
    if (problems.length > 0)
      throw new CliError(`invalid label value: ${JSON.stringify(`${key}=${value}`)}: ${problems.join(';')}`);
  }
}

function refuseOverwrites(pairKind: PairKind, current: Record<string, string>, set: Record<string, string>): void {
  const conflicts = Object.keys(set)
    .filter((key) => key in current && current[key] !== set[key])
    .map((key) => `'${key}' already has a value (${current[key]})`);
  if (conflicts.length === 0) return;
  if (pairKind === 'annotation') {
    throw new CliError(`--overwrite is false but found the following declared annotation(s): ${conflicts[0]}`);
  }
  throw new CliError(conflicts.map((conflict) => `${conflict}, and --overwrite is false`).join('; '));
}

function listValues({ kube }: CommandContext, values: Record<string, string>): void {
  for (const key of Object.keys(values).sort()) kube.out(`${key}=${values[key]}\n`);
}

async function run(context: CommandContext, pairKind: PairKind): Promise<number> {
  const { kube, flags, args } = context;
  const field = pairKind === 'label' ? 'labels' : 'annotations';
  const { targets, set, remove } = splitArguments(args, pairKind);
  const filenames = filenamesOf(flags);
  if (targets.length === 0 && filenames.length === 0)
    throw new CliError('one or more resources must be specified as <resource> <name> or <resource>/<name>');
  const listing = flags.bool('list');
  const hasChanges = Object.keys(set).length > 0 || remove.length > 0;
  if (!hasChanges && !listing) throw new CliError(`at least one ${pairKind} update is required`);
  if (pairKind === 'label') checkLabels(set);
  if (flags.bool('all') && flags.string('selector'))
    throw new CliError('cannot set --all and --selector at the same time');
  const local = flags.bool('local');
  const dryRun = local ? 'client' : dryRunOf(kube, flags);
  const print = await resultPrinter(kube, flags, local ? 'none' : dryRun);
  const { infos, errors } = await fetchInfos(kube, {
    args: targets,
    filenames,
    recursive: flags.bool('recursive'),
    selector: flags.string('selector'),
    fieldSelector: flags.string('field-selector'),
    all: flags.bool('all'),
    allNamespaces: flags.bool('all-namespaces'),
    requireName: true,
    local,
  });
  for (const info of infos) {
    try {
      if (listing && !hasChanges) {
        if (infos.length > 1) {
          const group = info.resource.group ? `${info.resource.group}/` : '';
          const heading = `Listing ${field} for ${info.resource.kind}.${group}/${info.name}:\n`;
          kube.out(heading.replace('.//', '/'));
        }
        listValues(context, info.object.metadata[field] ?? {});
        continue;
      }
      const before = info.object;
      const after = clone(before);
      const values: { [key: string]: string } = { ...after.metadata[field] };
      if (!flags.bool('overwrite')) refuseOverwrites(pairKind, values, set);
      for (const key of remove) {
        if (pairKind === 'label' && !(key in values)) kube.out(`${pairKind} ${JSON.stringify(key)} not found.\n`);
        delete values[key];
      }
      const previous = JSON.stringify(before.metadata[field] ?? {});
      Object.assign(values, set);
      after.metadata[field] = values;
      const version = flags.string('resource-version');
      const patch = twoWayMergePatch(asJson(before) as never, asJson(after) as never);
      const unchanged = JSON.stringify(values) === previous;
      const operation = operationOf(pairKind, unchanged, set, remove, before);
      let shown: KubeObject = after;
      if (dryRun !== 'client' && Object.keys(patch).length > 0) {
        if (version) (patch as { metadata: { resourceVersion?: string } }).metadata.resourceVersion = version;
        shown = await patchObject(kube, info, patchTypes.merge, patch, {
          dryRun,
          fieldManager: flags.string('field-manager'),
        });
      }
      if (outputOf(flags).format === '' && listing) listValues(context, shown.metadata[field] ?? {});
      else print(shown, operation);
    } catch (error) {
      errors.push(error);
    }
  }
  throwAll(errors);
  return 0;
}

function operationOf(
  pairKind: PairKind,
  unchanged: boolean,
  set: object,
  remove: string[],
  before: KubeObject,
): string {
  if (pairKind === 'annotation') return 'annotated';
  if (unchanged) return 'not labeled';
  const removed = remove.some((key) => key in (before.metadata.labels ?? {}));
  if (!removed) return 'labeled';
  return Object.keys(set).length === 0 ? 'unlabeled' : 'modified';
}

const sharedFlags = (pairKind: PairKind) => [
  ...fileFlags('update'),
  localFlag,
  ...printFlags,
  dryRunFlag,
  fieldManagerFlag(`kubectl-${pairKind === 'label' ? 'label' : 'annotate'}`),
  selectorFlag,
  fieldSelectorFlag,
  allNamespacesFlag,
  bool('all', 'Select all objects of the type in the namespace.'),
  bool('list', `Display the ${pairKind}s.`),
  bool('overwrite', `Allow ${pairKind}s to be overwritten.`),
  text('resource-version', 'Update only if the object has this resourceVersion.'),
];

export const label: Command = {
  records: true,
  use: 'label [--overwrite] (-f FILENAME | TYPE NAME) KEY_1=VAL_1 ... KEY_N=VAL_N [--resource-version=version]',
  short: 'Update the labels on a resource',
  arguments: 'resource',
  flags: sharedFlags('label'),
  run: (context) => run(context, 'label'),
};

export const annotate: Command = {
  records: true,
  use: 'annotate [--overwrite] (-f FILENAME | TYPE NAME) KEY_1=VAL_1 ... KEY_N=VAL_N [--resource-version=version]',
  short: 'Update the annotations on a resource',
  arguments: 'resource',
  flags: sharedFlags('annotation'),
  run: (context) => run(context, 'annotation'),
};

// What the subcommands of kubectl set share: their flags, and fetching, changing and patching objects.

import { CliError } from '../../../base/command/errors.ts';
import { bool, type FlagSpec } from '../../../base/command/flags.ts';
import { patchSchemaOf } from '../apply/patch-schema.ts';
import { twoWayMergePatch, twoWayStrategicPatch } from '../apply/strategic.ts';
import type { CommandContext } from '../cli/command.ts';
import { StatusError, throwAll } from '../cli/errors.ts';
import { asJson, clone, type KubeObject } from '../object.ts';
import { dryRunFlag, dryRunOf, printFlags, resultPrinter } from '../print/printer.ts';
import { fetchInfos, fileFlags, filenamesOf, type Info, localFlag, selectorFlag } from '../resource/builder.ts';
import { fieldManagerFlag, patchObject, patchTypes } from '../resource/helper.ts';

export const setFlags: FlagSpec[] = [
  ...fileFlags('update'),
  localFlag,
  ...printFlags,
  dryRunFlag,
  fieldManagerFlag('kubectl-set'),
  selectorFlag,
  bool('all', 'Select all objects of the type in the namespace.'),
];

/** How each subcommand introduces a rejected patch, with upstream's punctuation. */
const patchSubjects: Record<string, string> = {
  image: 'image update to pod template:',
  env: 'env update to pod template:',
  resources: 'resources update to pod template',
  serviceaccount: 'ServiceAccountName',
  subject: 'subjects to rolebinding:',
};

/** Applies `change` to each object and sends the resulting patch. */
export async function update(
  context: CommandContext,
  targets: string[],
  operation: string,
  change: (object: KubeObject, info: Info) => void | Promise<void>,
): Promise<number> {
  const { kube, flags } = context;
  const local = flags.bool('local');
  const dryRun = local ? 'client' : dryRunOf(kube, flags);
  const print = await resultPrinter(kube, flags, local ? 'none' : dryRun);
  const { infos, errors } = await fetchInfos(kube, {
    args: targets,
    filenames: filenamesOf(flags),
    recursive: flags.bool('recursive'),
    selector: flags.string('selector'),
    all: flags.bool('all'),
    requireName: true,
    local,
  });
  const rethrowWithSubject = (error: unknown): never => {
    const subcommand = context.path.split(' ').at(-1)!;
    const what = patchSubjects[subcommand];
    throw what && error instanceof StatusError ? new CliError(`failed to patch ${what} ${error.message}`) : error;
  };
  for (const info of infos) {
    try {
      const after = clone(info.object);
      await change(after, info);
      const schema = local ? undefined : await patchSchemaOf(kube.io, kube.client, info.resource);
      const before = asJson(info.object) as never;
      const patch = schema
        ? twoWayStrategicPatch(before, asJson(after) as never, schema)
        : twoWayMergePatch(before, asJson(after) as never);
      if (Object.keys(patch).length === 0) continue;
      const patchType = schema ? patchTypes.strategic : patchTypes.merge;
      const options = { dryRun, fieldManager: flags.string('field-manager') };
      const shown =
        dryRun === 'client'
          ? after
          : await patchObject(kube, info, patchType, patch, options).catch(rethrowWithSubject);
      print(shown, operation);
    } catch (error) {
      errors.push(error);
    }
  }
  throwAll(errors);
  return 0;
}

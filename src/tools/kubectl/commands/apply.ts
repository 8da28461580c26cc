// kubectl apply, client-side by default or with --server-side.

import { CliError } from '../../../base/command/errors.ts';
import { array, bool, type Flags, text } from '../../../base/command/flags.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import { type ApplyTarget, applyClientSide } from '../apply/client-side.ts';
import { migrateToServerSide } from '../apply/migrate.ts';
import { deletionOf, prune, prunedKinds } from '../apply/prune.ts';
import type { Command, CommandContext } from '../cli/command.ts';
import { StatusError, throwAll } from '../cli/errors.ts';
import { changeCause } from '../cli/record.ts';
import { asJson, type KubeObject, put } from '../object.ts';
import {
  type DryRun,
  dryRunFlag,
  dryRunOf,
  machineFormat,
  outputOf,
  printFlags,
  resultPrinter,
  withoutManagedFields,
} from '../print/printer.ts';
import { fileFlags, filenamesOf, selectorFlag, targetsOfFiles } from '../resource/builder.ts';
import {
  applyManagerOf,
  deletionFlags,
  fieldManagerFlag,
  fieldValidation,
  patchObject,
  patchTypes,
  validateFlag,
} from '../resource/helper.ts';
import { editLastApplied, setLastApplied, viewLastApplied } from './last-applied.ts';

async function applyServerSide(
  { kube, flags }: CommandContext,
  target: ApplyTarget,
  dryRun: DryRun,
): Promise<KubeObject> {
  const { resource, namespace, object } = target;
  const name = object.metadata.name ?? '';
  const manager = applyManagerOf(flags);
  const apply = () =>
    patchObject(kube, { resource, namespace, name }, patchTypes.apply, object, {
      dryRun,
      fieldManager: manager,
      validation: fieldValidation(flags),
      force: flags.bool('force-conflicts'),
      subresource: flags.string('subresource'),
    });
  try {
    const applied = await apply();
    if (dryRun !== 'none' || flags.string('subresource')) return applied;
    return await migrateToServerSide(kube, { resource, namespace, name, object: applied }, manager)
      .then((migrated) => (migrated ? apply() : applied))
      .catch((error: unknown) => {
        kube.err(`Warning: failed to migrate ${resource.name}/${name} from client-side apply: ${messageOf(error)}\n`);
        return applied;
      });
  } catch (error) {
    if (error instanceof StatusError && error.reason === 'Conflict') {
      throw new CliError(
        `${error.message}\nPlease review the fields above--they currently have other managers. Here\nare the ways you can resolve this warning:\n* If you intend to manage all of these fields, please re-run the apply\n  command with the \`--force-conflicts\` flag.\n* If you do not intend to manage all of the fields, please edit your\n  manifest to remove references to the fields that should keep their\n  current managers.\n* You may co-own fields by updating your manifest to match the existing\n  value; in this case, you'll become the manager if the other manager(s)\n  stop managing the field (remove it from their configuration).\nSee https://kubernetes.io/docs/reference/using-api/server-side-apply/#conflicts`,
      );
    }
    throw error;
  }
}

async function run(context: CommandContext): Promise<number> {
  const { kube, flags, args } = context;
  const filenames = filenamesOf(flags);
  if (args.length > 0) throw context.usage(`Unexpected args: [${args.join(' ')}]`);
  if (filenames.length === 0) throw new CliError('must specify one of -f and -k');
  const dryRun = dryRunOf(kube, flags);
  const serverSide = flags.bool('server-side');
  checkFlags(flags, dryRun);
  const kinds = flags.bool('prune') ? await prunedKinds(context) : [];
  const validation = fieldValidation(flags);
  const { targets, errors } = await targetsOfFiles(kube, filenames, flags.bool('recursive'), flags.string('selector'));
  const refused: unknown[] = [];

  if (targets.length === 0 && errors.length === 0) throw new CliError('no objects passed to apply');

  const { format } = outputOf(flags);
  // With other formats, the objects are collected and printed together at the end.
  const collected: KubeObject[] = [];
  const print = format === '' || format === 'name' ? await resultPrinter(kube, flags, dryRun) : undefined;
  const applied: KubeObject[] = [];
  for (const target of targets) {
    try {
      if (!target.object.metadata.name) {
        const generated = target.object.metadata.generateName;
        throw new CliError(
          generated ? `from ${generated}: cannot use generate name with apply` : 'resource name may not be empty',
        );
      }
      // The patch is computed from the manifest, so the annotation must be in it.
      if (kube.changeCause !== undefined)
        put(target.object, ['metadata', 'annotations', changeCause], kube.changeCause);
      if (serverSide) {
        const object = await applyServerSide(context, target, dryRun);
        applied.push(object);
        if (print) print(object, 'serverside-applied');
        else collected.push(object);
      } else {
        const options = {
          dryRun,
          validation,
          fieldManager: applyManagerOf(flags),
          overwrite: flags.bool('overwrite'),
        };
        const recreation = flags.bool('force')
          ? { deletion: deletionOf(flags), timeout: flags.duration('timeout') }
          : undefined;
        const result = await applyClientSide(kube, target, options, recreation);
        applied.push(result.object);
        if (print) print(result.object, result.operation);
        else collected.push(result.object);
      }
    } catch (error) {
      refused.push(error);
    }
  }
  for (const { metadata } of applied)
    if (metadata.deletionTimestamp)
      kube.err(`Warning: Detected changes to resource ${metadata.name} which is currently being deleted.\n`);
  if (!print && collected.length > 0) {
    const render = (await machineFormat(kube, flags))!;
    const clean = collected.map((object) => asJson(withoutManagedFields(object, flags)));
    kube.out(render(clean.length === 1 ? clean[0]! : { apiVersion: 'v1', kind: 'List', items: clean, metadata: {} }));
  }
  throwAll([...refused, ...errors]);
  if (flags.bool('prune')) {
    // In a dry run, new objects have no namespace from the server.
    const namespaces = targets.filter(({ resource }) => resource.namespaced).map(({ namespace }) => namespace);
    await prune(context, { applied, kinds, namespaces, dryRun, print: await resultPrinter(kube, flags, dryRun) });
  }
  return 0;
}

/** Validates flag combinations, with upstream's order and messages. */
function checkFlags(flags: Flags, dryRun: DryRun): void {
  const refuse = (message: string) => {
    throw new CliError(message);
  };
  const serverSide = flags.bool('server-side');
  if (flags.bool('force-conflicts') && !serverSide) refuse('--force-conflicts only works with --server-side');
  if (dryRun === 'client' && serverSide)
    refuse("--dry-run=client doesn't work with --server-side (did you mean --dry-run=server instead?)");
  if (flags.string('subresource') && !serverSide) refuse('--subresource can only be specified for --server-side');
  if (serverSide && flags.bool('force')) refuse('--force cannot be used with --server-side');
  if (dryRun === 'server' && flags.bool('force')) refuse('--dry-run=server cannot be used with --force');
  if (flags.bool('all') && flags.string('selector')) refuse('cannot set --all and --selector at the same time');
  if (!flags.bool('prune')) return;
  if (flags.bool('force')) refuse('--force cannot be used with --prune');
  if (!flags.bool('all') && !flags.string('selector'))
    refuse(
      'all resources selected for prune without explicitly passing --all. To prune all resources, pass the --all flag. If you did not mean to prune all resources, specify a label selector',
    );
  if (serverSide) refuse("--prune is in alpha and doesn't currently work on objects created by server-side apply");
}

export const command: Command = {
  use: 'apply (-f FILENAME | -k DIRECTORY)',
  short: 'Apply a configuration to a resource by file name or stdin',
  long: 'Apply a configuration to objects by file, directory or stdin. An object that does not exist is created. YAML and JSON are accepted.',
  arguments: 'file',
  commands: [editLastApplied, setLastApplied, viewLastApplied],
  records: true,
  flags: [
    ...fileFlags('apply'),
    ...printFlags,
    dryRunFlag,
    selectorFlag,
    validateFlag,
    fieldManagerFlag('kubectl-client-side-apply'),
    bool('server-side', 'If true, apply runs in the server instead of the client.'),
    bool('force-conflicts', 'Take ownership of fields that conflict with other field managers.'),
    bool('overwrite', 'Resolve conflicts between the modified and live configuration with the modified one.', {
      default: 'true',
    }),
    bool('openapi-patch', "Compute patches from the server's OpenAPI schemas.", { default: 'true' }),
    bool('prune', 'Delete previously applied objects that are no longer in the files. Requires -l or --all.'),
    bool('all', 'Select all objects for --prune.'),
    array('prune-allowlist', 'Kinds that --prune may delete.'),
    ...deletionFlags,
    text('subresource', 'Apply to this subresource; only with --server-side.'),
  ],
  ignoredFlags: {
    'openapi-patch': 'patches are always computed from OpenAPI schemas',
    wait: 'apply waits only for the deletions of --force; use kubectl wait or kubectl rollout status',
  },
  run,
};

// kubectl create: from files as they are, or with a generator per kind (create-*.ts).

import { CliError } from '../../../base/command/errors.ts';
import { bool, type FlagSpec, type Flags, text } from '../../../base/command/flags.ts';
import { modifiedConfiguration } from '../apply/client-side.ts';
import { patchLocally } from '../apply/local-patch.ts';
import type { Command, CommandContext } from '../cli/command.ts';
import { sourced, throwAll } from '../cli/errors.ts';
import { header, lineEndFlag, runEditSession } from '../edit/session.ts';
import type { KubeObject } from '../object.ts';
import { dryRunFlag, dryRunOf, outputOf, printFlags, resultPrinter } from '../print/printer.ts';
import { fileFlags, filenamesOf, mappingFor, selectorFlag, targetsOfFiles } from '../resource/builder.ts';
import { readText } from '../resource/files.ts';
import { createObject, fieldManagerFlag, fieldValidation, patchTypes, validateFlag } from '../resource/helper.ts';
import { configGenerators } from './create-config.ts';
import { networkGenerators } from './create-network.ts';
import { policyGenerators, token } from './create-policy.ts';
import { workloadGenerators } from './create-workload.ts';

/** Builds an object of one kind from arguments. */
export interface Generator {
  use: string;
  aliases?: string[];
  short: string;
  flags: FlagSpec[];
  /** Sub-generators (secret generic, service clusterip). */
  generators?: Generator[];
  namespaced: boolean;
  make?(context: CommandContext, name: string): KubeObject | Promise<KubeObject>;
}

export const creationFlags: FlagSpec[] = [
  ...printFlags,
  dryRunFlag,
  validateFlag,
  fieldManagerFlag('kubectl-create'),
  bool('save-config', 'Keep the configuration in an annotation, for a later apply.'),
];

export const overrideFlags: FlagSpec[] = [
  text('overrides', 'An inline JSON patch for the generated object.'),
  text('override-type', 'The patch type of --overrides: json, merge or strategic.', { default: 'merge' }),
];

/** A generated object, patched with --overrides. */
export function overridden(object: KubeObject, flags: Flags): KubeObject {
  const overrides = flags.string('overrides');
  const type = flags.string('override-type') || 'merge';
  if (overrides === '') return object;
  if (type !== 'json' && type !== 'merge' && type !== 'strategic') throw new CliError(`invalid override type: ${type}`);
  try {
    return patchLocally(object, patchTypes[type], overrides);
  } catch (error) {
    throw error instanceof SyntaxError ? new CliError('Invalid JSON Patch') : error;
  }
}

/** Creates a generated object, except in a client dry run. Resolves with a function that prints the result. */
export async function submitGenerated(
  context: CommandContext,
  object: KubeObject,
  namespaced: boolean,
  operation = 'created',
): Promise<() => void> {
  const { kube, flags } = context;
  const dryRun = dryRunOf(kube, flags);
  const typed = true;
  const print = await resultPrinter(kube, flags, dryRun, typed);
  const toCreate =
    flags.has('save-config') && flags.bool('save-config') ? modifiedConfiguration(object).object : object;
  if (dryRun === 'client') {
    if (namespaced && kube.namespaceGiven) toCreate.metadata.namespace = kube.namespace;
    return () => print(toCreate, operation);
  }
  if (namespaced) toCreate.metadata.namespace = kube.namespace;
  const resource = await mappingFor(kube, toCreate, undefined);
  const manager = flags.has('field-manager') ? flags.string('field-manager') : 'kubectl-create';
  const created = await createObject(kube, resource, namespaced ? kube.namespace : '', toCreate, {
    dryRun,
    fieldManager: manager,
    ...(flags.has('validate') && { validation: fieldValidation(flags) }),
  }).catch((error: unknown) => {
    throw context.path.startsWith('kubectl create') ? prefixed(error, toCreate) : error;
  });
  // Upstream prints generated objects from Go types, which include an empty status.
  return () =>
    print(toCreate['status'] ? { ...created, status: created['status'] ?? toCreate['status'] } : created, operation);
}

export async function createGenerated(...args: Parameters<typeof submitGenerated>): Promise<void> {
  const print = await submitGenerated(...args);
  print();
}

/** Kinds whose generators print server errors without a "failed to create" prefix. */
const unprefixedKinds = ['Namespace', 'Role', 'ClusterRole', 'Pod'];
const errorPrefixes: Record<string, string> = {
  Secret: 'failed to create secret',
  PodDisruptionBudget: 'failed to create poddisruptionbudgets:',
  ResourceQuota: 'failed to create quota:',
  HorizontalPodAutoscaler: '',
};

function prefixed(error: unknown, { kind, spec }: KubeObject): unknown {
  const words =
    kind === 'Service'
      ? `failed to create ${String(spec?.['type'])} service:`
      : (errorPrefixes[kind] ?? `failed to create ${kind.toLowerCase()}:`);
  if (unprefixedKinds.includes(kind) || words === '' || !(error instanceof Error)) return error;
  return new CliError(`${words} ${error.message}`);
}

async function runGenerator(context: CommandContext, generator: Generator): Promise<number> {
  const { args, usage } = context;
  const takesCommand = generator.use.includes('COMMAND');
  if (args.length === 0 || (args.length > 1 && !takesCommand))
    throw usage(`exactly one NAME is required, got ${args.length}`);
  const object = await generator.make!(context, args[0]!);
  await createGenerated(context, object, generator.namespaced);
  return 0;
}

function toCommand(generator: Generator): Command {
  const sub = generator.generators?.map(toCommand);
  return {
    use: generator.use,
    short: generator.short,
    ...(generator.aliases ? { aliases: generator.aliases } : {}),
    ...(sub ? { commands: sub } : {}),
    flags: generator.make ? [...creationFlags, ...generator.flags] : [],
    arguments: 'none',
    ...(generator.make ? { run: (context: CommandContext) => runGenerator(context, generator) } : {}),
  };
}

async function run(context: CommandContext): Promise<number> {
  const { kube, flags, args } = context;
  if (args.length > 0) throw context.usage(`Unexpected args: [${args.join(' ')}]`);
  const filenames = filenamesOf(flags);
  if (filenames.length === 0) throw new CliError('must specify one of -f and -k');
  if (flags.string('raw')) {
    const rawBody = await readText(kube.io, filenames[0]!);
    kube.out(await kube.client.text(flags.string('raw'), { method: 'POST', rawBody }));
    return 0;
  }
  const dryRun = dryRunOf(kube, flags);
  const print = await resultPrinter(kube, flags, dryRun);
  const { targets, errors } = await targetsOfFiles(kube, filenames, flags.bool('recursive'), flags.string('selector'));
  const refused: unknown[] = [];
  if (targets.length === 0 && errors.length === 0) throw new CliError('no objects passed to create');
  if (flags.bool('edit')) {
    throwAll(errors);
    return await runEditSession(context, {
      header,
      json: outputOf(flags).format === 'json',
      targets: targets.map((target) => ({ ...target, name: target.object.metadata.name ?? '' })),
      onUnchanged: ({ object }) => print(object, 'skipped'),
      async submit({ resource, namespace }, object) {
        const body = flags.bool('save-config') ? modifiedConfiguration(object).object : object;
        const options = { dryRun, fieldManager: flags.string('field-manager'), validation: fieldValidation(flags) };
        print(dryRun === 'client' ? body : await createObject(kube, resource, namespace, body, options), 'created');
      },
    });
  }
  for (const { resource, namespace, object, source } of targets) {
    try {
      const body = flags.bool('save-config') ? modifiedConfiguration(object).object : object;
      if (dryRun === 'client') {
        print(body, 'created');
        continue;
      }
      const created = await sourced('creating', source, () =>
        createObject(kube, resource, namespace, body, {
          dryRun,
          fieldManager: flags.string('field-manager'),
          validation: fieldValidation(flags),
        }),
      );
      print(created, 'created');
    } catch (error) {
      refused.push(error);
    }
  }
  throwAll([...refused, ...errors]);
  return 0;
}

export const command: Command = {
  use: 'create -f FILENAME',
  short: 'Create a resource from a file or from stdin',
  long: 'Create objects from a file or from stdin, YAML or JSON, or one object from arguments.',
  arguments: 'none',
  commands: [
    ...[...workloadGenerators, ...configGenerators, ...networkGenerators, ...policyGenerators].map(toCommand),
    token,
  ],
  records: true,
  flags: [
    ...fileFlags('create'),
    ...creationFlags,
    selectorFlag,
    bool('edit', 'Open the objects in the editor before they are created.'),
    lineEndFlag,
    text('raw', 'A raw API path to POST the file to.'),
  ],
  run,
};

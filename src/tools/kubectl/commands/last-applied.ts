// kubectl apply view-last-applied, set-last-applied and edit-last-applied.

import { CliError } from '../../../base/command/errors.ts';
import { bool, Flags, text } from '../../../base/command/flags.ts';
import { toYaml } from '../../../base/lib/encoding/yaml.ts';
import { configurationText, modifiedConfiguration } from '../apply/client-side.ts';
import type { Command } from '../cli/command.ts';
import { throwAll } from '../cli/errors.ts';
import { lineEndFlag, runEditSession } from '../edit/session.ts';
import { asJson, type KubeObject } from '../object.ts';
import { toJson } from '../print/json.ts';
import { dryRunFlag, dryRunOf, outputOf, printFlags, resultPrinter } from '../print/printer.ts';
import { fetchInfos, fileFlags, filenamesOf, selectorFlag, targetsOfFiles } from '../resource/builder.ts';
import {
  fieldManagerFlag,
  fieldValidation,
  lastApplied,
  patchObject,
  patchTypes,
  validateFlag,
} from '../resource/helper.ts';
import { pathOf } from '../rest/discovery.ts';

const lastAppliedFlags = [
  ...fileFlags('read'),
  text('output', 'Output format. Must be one of (yaml, json).', { short: 'o', default: 'yaml' }),
  selectorFlag,
  bool('all', 'All objects of the type in the namespace.'),
];

export const viewLastApplied: Command = {
  use: 'view-last-applied (TYPE [NAME | -l label] | TYPE/NAME | -f FILENAME)',
  short: 'View the latest last-applied-configuration annotations of a resource/object',
  arguments: 'resource',
  flags: lastAppliedFlags,
  async run({ kube, flags, args, usage }) {
    const { infos, errors } = await fetchInfos(kube, {
      args,
      filenames: filenamesOf(flags),
      recursive: flags.bool('recursive'),
      selector: flags.string('selector'),
      all: flags.bool('all'),
      requireName: true,
    });
    const output = flags.string('output').toLowerCase();
    if (output !== 'yaml' && output !== 'json')
      throw usage(`Unexpected -o output mode: ${output}, the flag 'output' must be one of yaml|json`);
    for (const { object, resource, namespace, name } of infos) {
      const live = object.metadata.annotations
        ? object
        : await kube.client.json<KubeObject>(pathOf(resource, namespace, name));
      const annotation = live.metadata.annotations?.[lastApplied];
      if (!annotation) continue;
      const value = asJson(JSON.parse(annotation));
      kube.out(output === 'yaml' ? toYaml(value) : toJson(value, 2));
    }
    throwAll(errors);
    return 0;
  },
};

export const setLastApplied: Command = {
  use: 'set-last-applied -f FILENAME',
  short: 'Set the last-applied-configuration annotation on a live object to match the contents of a file',
  arguments: 'file',
  flags: [
    ...fileFlags('read').filter((spec) => spec.name === 'filename'),
    ...printFlags,
    dryRunFlag,
    bool('create-annotation', 'Create the annotation if it is missing.'),
  ],
  async run({ kube, flags }) {
    const dryRun = dryRunOf(kube, flags);
    const print = await resultPrinter(kube, flags, dryRun);
    const filenames = filenamesOf(flags);
    // Throws the usual error for missing arguments.
    if (filenames.length === 0) await fetchInfos(kube, { args: [] });
    const { targets, errors } = await targetsOfFiles(kube, filenames);
    throwAll(errors);
    for (const { resource, namespace, object } of targets) {
      const name = object.metadata.name ?? '';
      const live = await kube.client.json<KubeObject>(pathOf(resource, namespace, name));
      if (!live.metadata.annotations?.[lastApplied] && !flags.bool('create-annotation')) {
        throw new CliError(
          `no last-applied-configuration annotation found on resource: ${name}, to create the annotation, run the command with --create-annotation`,
        );
      }
      const text = configurationText(object);
      if (live.metadata.annotations?.[lastApplied] === text) {
        kube.out(`set-last-applied ${name}: no changes required.\n`);
        continue;
      }
      const patch = { metadata: { annotations: { [lastApplied]: text } } };
      const done =
        dryRun === 'client'
          ? live
          : await patchObject(kube, { resource, namespace, name }, patchTypes.merge, patch, { dryRun });
      print(done, 'configured');
    }
    return 0;
  },
};

const header = `# Please edit the 'last-applied-configuration' annotations below.
# Lines beginning with a '#' will be ignored, and an empty file will abort the edit.
#
`;

export const editLastApplied: Command = {
  use: 'edit-last-applied (RESOURCE/NAME | -f FILENAME)',
  short: 'Edit latest last-applied-configuration annotations of a resource/object',
  arguments: 'resource',
  flags: [
    ...fileFlags('edit'),
    ...printFlags,
    validateFlag,
    lineEndFlag,
    fieldManagerFlag('kubectl-client-side-apply'),
  ],
  ignoredFlags: {
    template: 'the editor shows YAML or JSON',
    'allow-missing-template-keys': 'the editor shows YAML or JSON',
    'show-managed-fields': 'the annotation is shown whole',
  },
  async run(context) {
    const { kube, flags, args } = context;
    const { infos, errors } = await fetchInfos(kube, {
      args,
      filenames: filenamesOf(flags),
      recursive: flags.bool('recursive'),
    });
    throwAll(errors);
    const print = await resultPrinter(kube, new Flags([text('output', '')]));
    const targets = infos.flatMap((info) => {
      const annotation = info.object.metadata.annotations?.[lastApplied];
      return annotation ? [{ ...info, object: JSON.parse(annotation) as KubeObject }] : [];
    });
    if (targets.length === 0)
      throw new CliError(
        'no last-applied-configuration annotation found on resources, to create the annotation, use command `kubectl apply set-last-applied --create-annotation`',
      );
    return await runEditSession(context, {
      header,
      json: outputOf(flags).format === 'json',
      targets,
      onUnchanged: ({ object }) => print(object, 'skipped'),
      async submit(target, edited) {
        const patch = { metadata: { annotations: { [lastApplied]: modifiedConfiguration(edited).text } } };
        const fieldManager = flags.string('field-manager');
        print(
          await patchObject(kube, target, patchTypes.merge, patch, {
            fieldManager,
            validation: fieldValidation(flags),
          }),
          'edited',
        );
      },
    });
  },
};

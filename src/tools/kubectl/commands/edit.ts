// kubectl edit: live objects as YAML in the editor; what was changed is sent as patches.

import { CliError } from '../../../base/command/errors.ts';
import { bool, text } from '../../../base/command/flags.ts';
import { loadModule } from '../../../base/env/load-module.ts';
import { patchSchemaOf } from '../apply/patch-schema.ts';
import { twoWayMergePatch, twoWayStrategicPatch } from '../apply/strategic.ts';
import type { Command } from '../cli/command.ts';
import { throwAll } from '../cli/errors.ts';
import { header, lineEndFlag, runEditSession } from '../edit/session.ts';
import { asJson } from '../object.ts';
import { outputOf, printFlags, resultPrinter, withoutManagedFields } from '../print/printer.ts';
import { fetchInfos, fileFlags, filenamesOf, subresourceFlag } from '../resource/builder.ts';
import {
  fieldManagerFlag,
  fieldValidation,
  lastApplied,
  patchObject,
  patchTypes,
  validateFlag,
} from '../resource/helper.ts';

export const command: Command = {
  use: 'edit (RESOURCE/NAME | -f FILENAME)',
  short: 'Edit a resource on the server',
  long: 'Open an object in the editor as YAML; what is saved is sent to the server.',
  arguments: 'resource',
  records: true,
  flags: [
    ...fileFlags('edit'),
    ...printFlags.filter((spec) => spec.name !== 'output'),
    text('output', 'Edit as yaml or json.', { short: 'o' }),
    bool('output-patch', 'Output the patch if the resource is edited.'),
    bool('save-config', 'Save the new state in the annotation that apply compares with.'),
    validateFlag,
    lineEndFlag,
    fieldManagerFlag('kubectl-edit'),
    subresourceFlag,
  ],
  async run(context) {
    const { kube, flags, args } = context;
    const { infos, errors } = await fetchInfos(kube, {
      args,
      filenames: filenamesOf(flags),
      recursive: flags.bool('recursive'),
      subresource: flags.string('subresource'),
    });
    throwAll(errors);
    if (infos.length === 0) throw new CliError('edit cancelled, no objects found');
    const print = await resultPrinter(kube, flags);
    const targets = infos.map((info) => ({ ...info, object: withoutManagedFields(info.object, flags) }));
    return await runEditSession(context, {
      header,
      json: outputOf(flags).format === 'json',
      targets,
      onUnchanged: ({ object }) => print(object, 'skipped'),
      async submit(target, edited) {
        const schema = await patchSchemaOf(kube.io, kube.client, target.resource);
        if (flags.bool('save-config')) {
          const { modifiedConfiguration } = await loadModule(() => import('../apply/client-side.ts'));
          edited.metadata.annotations = {
            ...edited.metadata.annotations,
            [lastApplied]: modifiedConfiguration(edited).text,
          };
        }
        const [before, after] = [asJson(target.object) as never, asJson(edited) as never];
        const patch = schema ? twoWayStrategicPatch(before, after, schema) : twoWayMergePatch(before, after);
        if (flags.bool('output-patch')) kube.out(`Patch: ${JSON.stringify(patch)}\n`);
        const patched = await patchObject(kube, target, schema ? patchTypes.strategic : patchTypes.merge, patch, {
          fieldManager: flags.string('field-manager'),
          validation: fieldValidation(flags),
          subresource: flags.string('subresource'),
        });
        print(patched, 'edited');
      },
    });
  },
};

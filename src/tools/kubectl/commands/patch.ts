// kubectl patch: a strategic, merge or JSON patch, written as YAML or JSON.

import { CliError } from '../../../base/command/errors.ts';
import { text } from '../../../base/command/flags.ts';
import { deepEqual } from '../../../base/lib/deep-equal.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import { parseYamlValue } from '../../../kubernetes/api/serializer/yaml-parser.ts';
import { goYamlOptions } from '../../../kubernetes/api/serializer/yaml-text.ts';
import { kindText } from '../apply/client-side.ts';
import { patchLocally } from '../apply/local-patch.ts';
import type { Command } from '../cli/command.ts';
import { isReason, throwAll } from '../cli/errors.ts';
import { clone } from '../object.ts';
import { dryRunFlag, dryRunOf, printFlags, resultPrinter } from '../print/printer.ts';
import { fetchInfos, fileFlags, filenamesOf, localFlag, subresourceFlag } from '../resource/builder.ts';
import { readText } from '../resource/files.ts';
import { fieldManagerFlag, patchObject, patchTypes } from '../resource/helper.ts';

const jsonObjectStart = /^\s*\{/;

export const command: Command = {
  use: 'patch (-f FILENAME | TYPE NAME) [-p PATCH|--patch-file FILE]',
  short: 'Update fields of a resource',
  arguments: 'resource',
  records: true,
  flags: [
    ...fileFlags('patch'),
    localFlag,
    ...printFlags,
    dryRunFlag,
    fieldManagerFlag('kubectl-patch'),
    subresourceFlag,
    text('patch', 'The patch to be applied to the resource JSON file.', { short: 'p' }),
    text('patch-file', 'A file containing a patch to be applied to the resource.'),
    text('type', 'The type of patch being provided; one of [json merge strategic]', { default: 'strategic' }),
  ],
  async run({ kube, flags, args }) {
    const typeName = flags.string('type').toLowerCase();
    const type = { strategic: patchTypes.strategic, merge: patchTypes.merge, json: patchTypes.json }[typeName];
    if (!type)
      throw new CliError(`--type must be one of [json merge strategic], not ${JSON.stringify(flags.string('type'))}`);
    const patchText = flags.string('patch-file')
      ? await readText(kube.io, flags.string('patch-file'))
      : flags.string('patch');
    if (patchText === '')
      throw new CliError('must specify --patch or --patch-file containing the contents of the patch');
    let body: unknown;
    try {
      // JSON is sent verbatim, so the server reports its errors.
      body = jsonObjectStart.test(patchText) ? patchText : parseYamlValue(patchText, goYamlOptions);
    } catch (error) {
      throw new CliError(`unable to parse ${JSON.stringify(patchText)}: ${messageOf(error)}`);
    }
    const local = flags.bool('local');
    const dryRun = local ? 'client' : dryRunOf(kube, flags);
    // Upstream's output does not mention a dry run.
    const print = await resultPrinter(kube, flags);
    const subresource = flags.string('subresource');
    const { infos, errors } = await fetchInfos(kube, {
      args,
      filenames: filenamesOf(flags),
      recursive: flags.bool('recursive'),
      requireName: true,
      local,
      subresource,
    });
    for (const info of infos) {
      try {
        if (dryRun === 'client') {
          const result = patchLocally(clone(info.object), type, body);
          print(result, deepEqual(result, info.object) ? 'patched (no change)' : 'patched');
          continue;
        }
        const response = await patchObject(kube, info, type, body, {
          dryRun,
          fieldManager: flags.string('field-manager'),
          subresource,
        });
        print(response, deepEqual(response, info.object) ? 'patched (no change)' : 'patched');
      } catch (error) {
        errors.push(
          isReason(error, 'UnsupportedMediaType')
            ? new CliError(`${type} is not supported by ${kindText(info.resource)}: ${error.message}`)
            : error,
        );
      }
    }
    throwAll(errors);
    return 0;
  },
};

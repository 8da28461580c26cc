// kubectl replace: overwrites live objects with manifests or, with --force, recreates them.

import { CliError } from '../../../base/command/errors.ts';
import { bool, text } from '../../../base/command/flags.ts';
import { timeoutSignal } from '../../../base/env/clock.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import { modifiedConfiguration } from '../apply/client-side.ts';
import { deletionOf } from '../apply/prune.ts';
import type { Command } from '../cli/command.ts';
import { isNotFound, sourced, throwAll } from '../cli/errors.ts';
import type { KubeObject } from '../object.ts';
import { dryRunFlag, dryRunOf, printFlags, resultPrinter } from '../print/printer.ts';
import { fileFlags, filenamesOf, subresourceFlag, targetsOfFiles } from '../resource/builder.ts';
import { readText } from '../resource/files.ts';
import {
  createObject,
  deletionFlags,
  fieldManagerFlag,
  fieldValidation,
  lastApplied,
  replaceObject,
  validateFlag,
} from '../resource/helper.ts';
import { watchObject } from '../resource/watching.ts';
import { pathOf } from '../rest/discovery.ts';

const defaultDeletionTimeoutMs = 300_000;

/**
 * Custom resources and some other kinds reject an update without a resourceVersion, so the live one is filled in.
 * Upstream does this for every kind, which can cause a needless conflict.
 */
const overwrite: typeof replaceObject = async (kube, at, object, options) => {
  try {
    return await replaceObject(kube, at, object, options);
  } catch (error) {
    if (!/resourceVersion.*must be specified for an update/.test(messageOf(error))) throw error;
    const { resourceVersion } = (await kube.client.json(pathOf(at.resource, at.namespace, at.name))).metadata;
    const body = object as KubeObject;
    return replaceObject(kube, at, { ...body, metadata: { ...body.metadata, resourceVersion } }, options);
  }
};

export const command: Command = {
  use: 'replace -f FILENAME',
  short: 'Replace a resource by file name or stdin',
  arguments: 'file',
  records: true,
  flags: [
    ...fileFlags('replace'),
    ...printFlags,
    dryRunFlag,
    validateFlag,
    fieldManagerFlag('kubectl-replace'),
    subresourceFlag,
    bool('save-config', 'Keep the configuration in an annotation, for a later apply.'),
    ...deletionFlags,
    text('raw', 'A raw API path to PUT the file to.'),
  ],
  ignoredFlags: { wait: '--force always waits for the deletion' },
  async run({ kube, flags, args, usage }) {
    const filenames = filenamesOf(flags);
    if (args.length > 0) throw usage(`Unexpected args: [${args.join(' ')}]`);
    if (filenames.length === 0) throw new CliError('must specify one of -f and -k');
    const dryRun = dryRunOf(kube, flags);
    if (flags.bool('force')) {
      if (dryRun !== 'none') throw new CliError('--dry-run can not be used when --force is set');
    } else {
      if (flags.int('grace-period') >= 0) throw new CliError('--grace-period must have --force specified');
      if (flags.duration('timeout') !== 0) throw new CliError('--timeout must have --force specified');
    }
    if (flags.string('raw')) {
      const rawBody = await readText(kube.io, filenames[0]!);
      kube.out(await kube.client.text(flags.string('raw'), { method: 'PUT', rawBody }));
      return 0;
    }
    const print = await resultPrinter(kube, flags, dryRun);
    const { targets, errors } = await targetsOfFiles(kube, filenames, flags.bool('recursive'));
    for (const { resource, namespace, object, source } of targets) {
      try {
        const name = object.metadata.name ?? '';
        if (name === '') throw new CliError('resource name may not be empty');
        const savesConfig = flags.bool('save-config') || object.metadata.annotations?.[lastApplied] !== undefined;
        const body = savesConfig ? modifiedConfiguration(object).object : object;
        const options = {
          dryRun,
          fieldManager: flags.string('field-manager'),
          validation: fieldValidation(flags),
          subresource: flags.string('subresource'),
        };
        if (flags.bool('force')) {
          try {
            await kube.client.json(pathOf(resource, namespace, name), { method: 'DELETE', body: deletionOf(flags) });
            const group = resource.group ? `.${resource.group}` : '';
            const location = resource.namespaced ? ` from ${namespace} namespace` : '';
            kube.out(`${resource.kind.toLowerCase()}${group} ${JSON.stringify(name)} deleted${location}\n`);

            const timer = timeoutSignal(kube.io.clock, flags.duration('timeout') || defaultDeletionTimeoutMs);
            const signal = kube.signal ? AbortSignal.any([kube.signal, timer.signal]) : timer.signal;
            for await (const event of watchObject(kube, { resource, namespace, name }, signal))
              if (!event.object) break;
            timer.cancel();
          } catch (error) {
            if (!isNotFound(error)) throw error;
          }
          print(await createObject(kube, resource, namespace, body, options), 'replaced');
          continue;
        }
        if (dryRun === 'client') {
          print(body, 'replaced');
          continue;
        }
        const replaced = await sourced('replacing', source, () =>
          overwrite(kube, { resource, namespace, name }, body, options),
        );
        print(replaced, 'replaced');
      } catch (error) {
        errors.push(error);
      }
    }
    throwAll(errors);
    return 0;
  },
};

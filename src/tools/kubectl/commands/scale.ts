// kubectl scale: through the scale subresource, whatever the kind.

import { CliError } from '../../../base/command/errors.ts';
import { bool, duration, int, text } from '../../../base/command/flags.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import type { Command } from '../cli/command.ts';
import { StatusError, throwAll } from '../cli/errors.ts';
import type { Kube } from '../kube.ts';
import { at, type KubeObject, put } from '../object.ts';
import { dryRunFlag, dryRunOf, printFlags, resultPrinter } from '../print/printer.ts';
import { fetchInfos, fileFlags, filenamesOf, type Info, selectorFlag } from '../resource/builder.ts';
import { patchObject, patchTypes } from '../resource/helper.ts';
import { deadline, watchObject } from '../resource/watching.ts';
import { pathOf } from '../rest/discovery.ts';

/** Waits until the replica count matches the spec. */
async function untilScaled(kube: Kube, info: Info, milliseconds: number): Promise<void> {
  if (milliseconds === 0) return;
  const until = deadline(kube, Math.max(1, milliseconds));
  const wanted = Number(at(await kube.client.json<KubeObject>(scalePathOf(info)), 'spec', 'replicas') ?? 0);
  try {
    for await (const { object } of watchObject(kube, info, until.signal))
      if (!object || Number(at(object, 'status', 'replicas') ?? 0) === wanted) return;
  } finally {
    until.cancel();
  }
  if (until.expired()) throw new CliError(`timed out waiting for ${JSON.stringify(info.name)} to be synced`);
}

const scalePathOf = ({ resource, namespace, name }: Info): string => pathOf(resource, namespace, name, 'scale');

export const command: Command = {
  use: 'scale [--resource-version=version] [--current-replicas=count] --replicas=COUNT (-f FILENAME | TYPE NAME)',
  short: 'Set a new size for a deployment, replica set, or replication controller',
  arguments: 'workload',
  records: true,
  flags: [
    ...fileFlags('scale'),
    ...printFlags,
    dryRunFlag,
    selectorFlag,
    bool('all', 'Select all objects of the type in the namespace.'),
    int('replicas', 'The new desired number of replicas. Required.', { required: true }),
    int('current-replicas', 'Scale only if the current number of replicas matches this value.', { default: '-1' }),
    text('resource-version', 'Update only if the object has this resourceVersion.'),
    duration('timeout', 'How long to wait; zero means do not wait.'),
  ],
  async run({ kube, flags, args }) {
    const replicas = flags.int('replicas');
    if (replicas < 0)
      throw new CliError('The --replicas=COUNT flag is required, and COUNT must be greater than or equal to 0');
    const dryRun = dryRunOf(kube, flags);
    const print = await resultPrinter(kube, flags, dryRun);
    const { infos, errors } = await fetchInfos(kube, {
      args,
      filenames: filenamesOf(flags),
      recursive: flags.bool('recursive'),
      selector: flags.string('selector'),
      all: flags.bool('all'),
      requireName: true,
      fromFiles: dryRun === 'client',
    });
    if (infos.length === 0) {
      throw new CliError(`no objects passed to scale ${errors.map(messageOf).join(', ')}`.trimEnd());
    }
    // The first error ends the loop.
    for (const info of infos) {
      const { resource } = info;
      if (dryRun !== 'client') {
        const current = flags.int('current-replicas');
        const scalePath = scalePathOf(info);
        if (current >= 0 || flags.string('resource-version')) {
          const scale = await kube.client.json<KubeObject>(scalePath);
          const actual = Number(at(scale, 'spec', 'replicas') ?? 0);
          if (current >= 0 && actual !== current)
            throw new CliError(`Expected replicas to be ${current}, was ${actual}`);
          const version = flags.string('resource-version');
          if (version && scale.metadata.resourceVersion !== version) {
            throw new CliError(`Expected resource version to be ${version}, was ${scale.metadata.resourceVersion}`);
          }
        }
        if (!resource.subresources.includes('scale')) {
          throw new StatusError({
            reason: 'NotFound',
            message: 'the server could not find the requested resource',
          });
        }
        await patchObject(
          kube,
          info,
          patchTypes.merge,
          { spec: { replicas } },
          { subresource: 'scale', dryRun, fieldManager: 'kubectl' },
        );
        if (flags.changed('timeout') && dryRun === 'none') await untilScaled(kube, info, flags.duration('timeout'));
      }
      const isBuiltInWorkload = ['', 'apps'].includes(resource.group);
      if (isBuiltInWorkload) put(info.object, ['spec', 'replicas'], replicas);
      print(info.object, 'scaled');
    }
    throwAll(errors);
    return 0;
  },
};

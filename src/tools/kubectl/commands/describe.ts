// kubectl describe: human-readable details of objects, with their Events.

import { CliError } from '../../../base/command/errors.ts';
import { bool, int } from '../../../base/command/flags.ts';
import type { Command } from '../cli/command.ts';
import { isNotFound, throwAll } from '../cli/errors.ts';
import { describeObject } from '../describe/index.ts';
import { DescribeWriter } from '../describe/writer.ts';
import type { Kube } from '../kube.ts';
import type { Info } from '../resource/builder.ts';
import {
  allNamespacesFlag,
  fetchInfos,
  fileFlags,
  filenamesOf,
  listAll,
  resolveTargets,
  selectorFlag,
} from '../resource/builder.ts';

async function findByPrefix(kube: Kube, type: string, prefix: string): Promise<Info[]> {
  const { targets } = await resolveTargets(kube, { args: [type] });
  const found: Info[] = [];
  for (const { resource, namespace } of targets) {
    const { items } = await listAll(kube, resource, namespace);
    for (const object of items) {
      const { name } = object.metadata;
      if (name?.startsWith(prefix)) found.push({ resource, namespace, name, object });
    }
  }
  return found;
}

export const command: Command = {
  use: 'describe (-f FILENAME | TYPE [NAME_PREFIX | -l label] | TYPE/NAME)',
  short: 'Show details of a specific resource or group of resources',
  long: 'Show details of objects: their fields, related objects and events. A name also matches as a prefix.',
  arguments: 'resource',
  flags: [
    ...fileFlags('describe'),
    selectorFlag,
    allNamespacesFlag,
    bool('show-events', 'Show the events of each object.', { default: 'true' }),
    int('chunk-size', 'Request long lists in pages of this size.', { default: '500' }),
  ],
  async run({ kube, flags, args }) {
    const filenames = filenamesOf(flags);
    if (args.length === 0 && filenames.length === 0) {
      throw new CliError(
        'You must specify the type of resource to describe. Use "kubectl api-resources" for a complete list of supported resources.',
      );
    }
    const options = {
      args,
      filenames,
      recursive: flags.bool('recursive'),
      selector: flags.string('selector'),
      chunkSize: flags.int('chunk-size'),
      allNamespaces: flags.bool('all-namespaces'),
    };
    let matchedByPrefix = false;
    let { infos, errors } = await fetchInfos(kube, options);
    const isTypeAndName = args.length === 2 && !args[0]!.includes('/');
    if (errors.some(isNotFound) && isTypeAndName) {
      const matching = await findByPrefix(kube, args[0]!, args[1]!);
      if (matching.length > 0) {
        matchedByPrefix = true;
        infos = matching;
        errors = [];
      }
    }
    if (infos.length === 0 && errors.length === 0) {
      kube.err(
        flags.bool('all-namespaces') ? 'No resources found\n' : `No resources found in ${kube.namespace} namespace.\n`,
      );
      return 0;
    }
    let first = true;
    for (const info of infos) {
      const w = new DescribeWriter();
      try {
        await describeObject(
          { kube, w, now: kube.io.clock.now(), showEvents: flags.bool('show-events') },
          info.resource,
          info.object,
        );
      } catch (error) {
        errors.push(error);
        continue;
      }
      const separator = first ? '' : '\n\n';
      kube.out(matchedByPrefix ? `${w.text()}\n` : separator + w.text());
      first = false;
    }
    throwAll(errors);
    return 0;
  },
};

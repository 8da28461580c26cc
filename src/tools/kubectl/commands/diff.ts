// kubectl diff: what apply would change, as a unified diff. Exit code 1 when there is a difference.

import { CliError, PlainError } from '../../../base/command/errors.ts';
import { array, bool, int } from '../../../base/command/flags.ts';
import { systemRandom } from '../../../base/env/system-random.ts';
import { patchFor } from '../apply/client-side.ts';
import { pruneCandidates, prunedKinds } from '../apply/prune.ts';
import type { Command, CommandContext } from '../cli/command.ts';
import { isNotFound, renderError, throwAll } from '../cli/errors.ts';
import type { KubeObject } from '../object.ts';
import { diffSide } from '../print/diff-side.ts';
import { unifiedDiff } from '../print/unified-diff.ts';
import { fileFlags, filenamesOf, selectorFlag, targetsOfFiles } from '../resource/builder.ts';
import { applyManagerOf, createObject, fieldManagerFlag, patchObject, patchTypes } from '../resource/helper.ts';
import { pathOf, type Resource } from '../rest/discovery.ts';

/** Bounds the random number that ends the name of a temporary directory. */
const randomSuffixLimit = 2 ** 32;

export const command: Command = {
  use: 'diff -f FILENAME',
  short: 'Diff the live version against a would-be applied version',
  arguments: 'file',
  flags: [
    ...fileFlags('diff'),
    selectorFlag,
    fieldManagerFlag('kubectl-client-side-apply'),
    int('concurrency', 'How many objects to compare at once.', { default: '1' }),
    bool('prune', 'Also show what apply --prune would delete.'),
    array('prune-allowlist', 'Kinds that --prune may delete.'),
    bool('server-side', 'Compare with the result of a server-side apply.'),
    bool('force-conflicts', 'Take ownership of fields that conflict with other field managers.'),
    bool('show-secrets', 'Do not mask the values of Secrets.'),
    bool('show-managed-fields', 'Keep the managedFields.'),
  ],
  ignoredFlags: { concurrency: 'objects are compared sequentially' },
  // Exit code 1 means a difference, so errors use 2.
  run: (context) =>
    compare(context).catch((error: unknown) => {
      throw new PlainError(renderError(error).text, 2);
    }),
};

async function compare(context: CommandContext): Promise<number> {
  const { kube, flags, args, usage } = context;
  if (args.length > 0) throw usage(`Unexpected args: [${args.join(' ')}]`);
  const filenames = filenamesOf(flags);
  if (filenames.length === 0) throw new CliError('must specify one of -f and -k');
  const { targets, errors } = await targetsOfFiles(kube, filenames, flags.bool('recursive'), flags.string('selector'));

  throwAll(errors);
  const folder = (name: string) => `/tmp/${name}-${Math.floor(systemRandom.next() * randomSuffixLimit)}`;
  const liveFolder = folder('LIVE');
  const mergedFolder = folder('MERGED');
  const time = new Date(kube.io.clock.now()).toISOString().replace('T', ' ').replace('Z', '000000 +0000');
  const differences: [file: string, text: string][] = [];
  const show = { managedFields: flags.bool('show-managed-fields'), secrets: flags.bool('show-secrets') };
  const compareOne = (
    resource: Resource,
    namespace: string,
    live: KubeObject | undefined,
    merged: KubeObject | undefined,
  ) => {
    const name = (merged ?? live)?.metadata.name ?? '';
    const type = [resource.group, resource.version, resource.kind].filter((part) => part !== '');
    const file = [...type, namespace, name].join('.');
    const text = unifiedDiff(
      diffSide('before', live, merged, show),
      diffSide('after', merged, live, show),
      `${liveFolder}/${file}\t${time}`,
      `${mergedFolder}/${file}\t${time}`,
    );
    if (text === '') return;
    differences.push([file, `diff -u -N ${liveFolder}/${file} ${mergedFolder}/${file}\n${text}`]);
  };
  const applied: KubeObject[] = [];
  for (const target of targets) {
    const { resource, namespace, object } = target;
    const name = object.metadata.name ?? '';
    const live = await kube.client.json<KubeObject>(pathOf(resource, namespace, name)).catch((error: unknown) => {
      if (isNotFound(error)) return undefined;
      throw error;
    });
    const options = { dryRun: 'server' as const, fieldManager: applyManagerOf(flags) };
    let merged: KubeObject;
    if (flags.bool('server-side'))
      merged = await patchObject(kube, { resource, namespace, name }, patchTypes.apply, object, {
        ...options,
        force: flags.bool('force-conflicts'),
      });
    else if (!live) merged = await createObject(kube, resource, namespace, object, options);
    else {
      const patch = await patchFor(kube, target, live, { annotate: false });
      merged = patch ? await patchObject(kube, { resource, namespace, name }, patch.type, patch.body, options) : live;
    }
    if (live) applied.push(live);
    compareOne(resource, namespace, live, merged);
  }
  if (flags.bool('prune')) {
    const namespaces = targets.filter(({ resource }) => resource.namespaced).map(({ namespace }) => namespace);
    const done = { applied, kinds: await prunedKinds(context), namespaces };
    for await (const { resource, namespace, object } of pruneCandidates(context, done))
      compareOne(resource, namespace, object, undefined);
  }
  // Sorted, because upstream diffs two directories.
  for (const [, text] of differences.sort(([a], [b]) => (a < b ? -1 : 1))) kube.out(text);
  return differences.length > 0 ? 1 : 0;
}

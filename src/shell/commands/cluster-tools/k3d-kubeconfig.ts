// k3d kubeconfig: prints the page's kubeconfig, or merges it into a file.

import { bool, flagList, text } from '../../../base/command/flags.ts';
import { toYaml } from '../../../base/lib/encoding/yaml.ts';
import { kubeconfigAsFile, openKubeconfig } from '../../../tools/kubectl/kubeconfig-file.ts';
import { filesIn } from '../../filesystem.ts';
import type { Call, ToolCommand } from './cli.ts';

const print = ({ run }: Call) => toYaml(kubeconfigAsFile(run.io.config.value)).trimEnd();

async function merge(call: Call): Promise<string> {
  const { flags, args } = call;
  const { io, state } = call.run;
  const toDefault = flags.bool('kubeconfig-merge-default');
  if (toDefault && flags.changed('output'))
    throw new Error("Cannot use both '--output' and '--kubeconfig-merge-default' at the same time");
  const path = toDefault
    ? state.environment()['KUBECONFIG'] || `${state.home}/.kube/config`
    : flags.string('output') || `${state.home}/.config/k3d/kubeconfig-${args[0] ?? 'k3s-default'}.yaml`;
  if (path === '-') return print(call);
  const source = structuredClone(io.config.value);
  const { store, save } = await openKubeconfig(path, filesIn(state, io.files), io.config);
  for (const list of ['clusters', 'contexts', 'users'] as const) {
    const entries: { name: string }[] = store.value[list];
    entries.push(...source[list].filter(({ name }) => !entries.some((entry) => entry.name === name)));
  }
  if (flags.bool('kubeconfig-switch-context')) store.value.currentContext = source.currentContext;
  store.changed?.(store.value);
  await save();
  return path;
}

export const kubeconfig: ToolCommand = {
  use: 'kubeconfig',
  short: "Print or save the cluster's kubeconfig",
  commands: [
    { use: 'get [NAME]', aliases: ['print', 'show'], short: 'Print it', flags: flagList('a|all'), action: print },
    {
      use: 'merge [NAME]',
      aliases: ['write'],
      short: 'Add it to a file, and print the path',
      flags: [
        text('output', 'The file, or - for standard output', { short: 'o' }),
        bool('kubeconfig-merge-default', 'Add it to $KUBECONFIG or ~/.kube/config', { short: 'd' }),
        bool('kubeconfig-switch-context', 'Make its context the current one', { short: 's', default: 'true' }),
        ...flagList('a|all u|update'),
      ],
      action: merge,
    },
  ],
};

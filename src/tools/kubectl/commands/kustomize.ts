// kubectl kustomize: prints what a kustomization builds. The `-k` flag of other commands runs the same build.

import { CliError } from '../../../base/command/errors.ts';
import { array, bool, text } from '../../../base/command/flags.ts';
import { toYaml } from '../../../base/lib/encoding/yaml.ts';
import type { Command } from '../cli/command.ts';
import { buildKustomization } from '../kustomize/build.ts';
import { idOf, namespaceOf } from '../kustomize/item.ts';
import { asJson, type KubeObject } from '../object.ts';

/** The files that `--output DIRECTORY` writes. Names start with the namespace if there are several. */
function separateFiles(objects: KubeObject[]): [string, KubeObject][] {
  const namespaces = new Set(objects.map((object) => namespaceOf(idOf(object))).filter(Boolean));
  return objects.map((object) => {
    const id = idOf(object);
    const parts = [namespaces.size > 1 && namespaceOf(id), id.group, id.version, id.kind, id.name];
    return [`${parts.filter(Boolean).join('_').replaceAll('/', '_').toLowerCase()}.yaml`, object];
  });
}

export const command: Command = {
  use: 'kustomize DIR [flags]',
  short: 'Build a kustomization target from a directory or URL',
  long: 'Print the objects that the kustomization.yaml of a folder builds: its resources and bases with prefixes, labels, images, patches and generated ConfigMaps and Secrets.',

  arguments: 'file',
  flags: [
    text('output', 'Write to this file, or one file per object to this directory.', { short: 'o' }),
    text('load-restrictor', "LoadRestrictionsNone allows files outside a kustomization's directory.", {
      default: 'LoadRestrictionsRootOnly',
    }),
    text('reorder', 'legacy or none', {
      default: 'legacy',
      deprecated: "use the new 'sortOptions' field in kustomization.yaml instead.",
    }),
  ],
  async run({ kube, flags, args }) {
    if (args.length > 1) throw new CliError('specify one path to kustomization.yaml');
    const choice = (name: string, ...values: string[]) => {
      if (values.includes(flags.string(name))) return flags.string(name);
      throw new CliError(`illegal flag value --${name} ${flags.string(name)}; legal values: [${values.join(' ')}]`);
    };
    const restrictor = choice('load-restrictor', 'LoadRestrictionsRootOnly', 'LoadRestrictionsNone');
    const reorder = choice('reorder', 'legacy', 'none');
    const objects = await buildKustomization(kube.io, args[0] ?? '.', {
      rootOnly: restrictor !== 'LoadRestrictionsNone',
      order: reorder === 'none' ? 'fifo' : 'legacy',
    });
    const printed = objects.map((object) => toYaml(asJson(object))).join('---\n');
    const { files } = kube.io;
    const path = flags.string('output');
    if (!path) kube.out(printed);
    else if (!files.write) throw new CliError('this terminal has no writable file system');
    else if (!(await files.list(path))) await files.write(path, printed);
    else
      for (const [name, object] of separateFiles(objects)) await files.write(`${path}/${name}`, toYaml(asJson(object)));
    return 0;
  },
};

const extensionFlags = [
  bool('as-current-user', 'Run function containers as the current user.'),
  bool('enable-alpha-plugins', 'Enable plugins.'),
  bool('enable-helm', 'Render helmCharts.'),
  array('env', 'Environment variables for functions.', { short: 'e' }),
  array('helm-api-versions', 'The API versions that charts see.'),
  text('helm-command', 'The Helm executable.', { default: 'helm' }),
  bool('helm-debug', "Print Helm's debug output."),
  text('helm-kube-version', 'The Kubernetes version that charts see.'),
  array('mount', 'Volumes for function containers.'),
  bool('network', 'Give functions network access.'),
  text('network-name', 'The Docker network for functions.', { default: 'bridge' }),
];

/** Also accepts the flags for plugins and Helm, with a warning: scripts often pass them for every kustomization. */
export const withExtensionFlags: Command = {
  ...command,
  flags: [...command.flags!, ...extensionFlags],
  ignoredFlags: Object.fromEntries(
    extensionFlags.map(({ name }) => [name, 'plugins and helmCharts are not supported']),
  ),
};

// The standalone `kustomize`. It builds with the same code as `kubectl kustomize`.

import { command as build } from '../../../tools/kubectl/commands/kustomize.ts';
import { kustomizeVersion } from '../../../tools/kubectl/commands/version.ts';
import { type CommandTree, treeCommand } from '../command-tree.ts';
import { create, edit } from './edit.ts';

const tree: CommandTree = {
  root: {
    use: 'kustomize',
    short: "Customize Kubernetes manifests. This is Drydock's own implementation of Kustomize",
    commands: [
      {
        ...build,
        use: 'build [DIR]',
        short: 'Print the objects of a kustomization',
        examples: ['kustomize build overlays/production | kubectl apply -f -'],
      },
      create,
      edit,
      {
        use: 'version',
        short: 'Print the version',
        async run({ kube }) {
          kube.out(`${kustomizeVersion}\n`);
        },
      },
    ],
  },
  manual: 'reference/differences.md#kustomize',
  errorPrefix: 'Error',
  unsupported: [
    [/^(edit .+|--labels|--annotations)$/, 'Edit kustomization.yaml instead'],
    [/^--(enable-helm|helm-[\w-]+)$/, "Render the chart with 'helm template' and add the result as a resource"],
    [/^(fn|--enable-(alpha-plugins|exec))$/, 'Plugins and functions cannot run here'],
    [/^(cfg|completion|localize|--recursive)$/, 'The --help of each command lists what it supports'],
  ],
};

export const kustomize = treeCommand(tree);

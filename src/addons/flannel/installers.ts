import type { Installer } from '../installer.ts';

export const installers: Installer[] = [
  {
    name: 'Flannel',
    // The add-on needs disableDefaultCNI, which a scenario cannot set.
    effect: 'The built-in pod network is used. There are no Flannel pods and no VXLAN overlay.',
    urls: /\/kube-flannel\.ya?ml$|^github\.com\/flannel-io\/flannel\/.*\/kustomization\/kube-flannel\b/,
    charts: ['flannel-io.github.io/flannel/flannel'],
    addon: 'flannel',
  },
];

import { assets, type Installer, oneOf } from '../installer.ts';

export const installers: Installer[] = [
  {
    name: 'Flannel',
    // The add-on needs disableDefaultCNI, which a scenario cannot set.
    effect: 'The built-in pod network is used. There are no Flannel pods and no VXLAN overlay.',
    urls: oneOf(
      `github.com/(flannel-io|coreos)/flannel/(${assets}|*/Documentation(/kustomization/kube-flannel)?)/kube-flannel.yml`,
      'github.com/flannel-io/flannel/(*/)?Documentation/kustomization/kube-flannel',
    ),
    charts: ['flannel-io.github.io/flannel/flannel'],
    addon: 'flannel',
    onBareMachines: {
      effect: "Drydock's add-on is installed instead of the manifest, with this cluster's pod CIDR.",
      script: 'addons enable flannel',
    },
  },
];

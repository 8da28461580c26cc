import { type Installer, oneOf } from '../installer.ts';

const deploy = 'github.com/kubernetes/ingress-nginx/(*/)?deploy/static';
const providers = 'cloud|baremetal|kind|aws(/nlb-with-tls-termination)?|do|exoscale|oracle|scw';

export const installers: Installer[] = [
  {
    name: 'ingress-nginx',
    effect:
      'The add-on ingress-nginx is enabled: ingress-nginx-controller in the namespace ingress-nginx, with a LoadBalancer Service and no admission webhook.',
    urls: oneOf(
      `${deploy}/provider/(${providers})(/1.\\d+)?(/deploy.yaml)?`,
      `${deploy}/(mandatory|provider/(cloud-generic|baremetal/service-nodeport)).yaml`,
      'kind.sigs.k8s.io/examples/ingress/deploy-ingress-nginx.yaml',
    ),
    charts: ['kubernetes.github.io/ingress-nginx/ingress-nginx'],
    addon: 'ingress-nginx',
    script: 'addons enable ingress-nginx',
  },
];

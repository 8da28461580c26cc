import type { Installer } from '../installer.ts';

export const installers: Installer[] = [
  {
    name: 'ingress-nginx',
    effect:
      'The add-on ingress-nginx is enabled: ingress-nginx-controller in the namespace ingress-nginx, with a LoadBalancer Service and no admission webhook.',
    urls: /^(github\.com\/kubernetes\/ingress-nginx\/(.*\/)?deploy\/|kind\.sigs\.k8s\.io\/examples\/ingress\/deploy-ingress-nginx)(?!grafana|prometheus)/,
    charts: ['kubernetes.github.io/ingress-nginx/ingress-nginx'],
    addon: 'ingress-nginx',
    script: 'addons enable ingress-nginx',
  },
];
